/** Describes what the supervisor knows about a server that has died or is silent. */
import { quoteLine } from '../../crash-excerpt.ts';
import type { ProcessDiagnosis } from '../../supervisor/supervised-process.ts';

const maxWaits = 5;
const maxNames = 3;

/** Returns a line for each kind of fact that is known. */
export function describeDiagnosis(diagnosis: ProcessDiagnosis): readonly string[] {
  const { threads, declinedCalls, hiddenPaths, missingPaths } = diagnosis;
  const waits = [...new Set(threads.map(({ wait }) => wait))]
    .toSorted((one, other) => Number(one.startsWith('in ')) - Number(other.startsWith('in ')))
    .map((wait) => {
      const names = threads.filter((one) => one.wait === wait).map(({ name }) => name);
      return `${names.length} ${wait} (${shorten([...new Set(names)], maxNames).join(', ')})`;
    });
  const lists = [
    ['Its threads', shorten(waits, maxWaits)],
    ['Last calls that the simulation declined', declinedCalls],
    ['Last paths that the simulation does not provide', hiddenPaths],
    ['Last missing paths', missingPaths],
  ] as const;
  return lists.flatMap(([label, items]) => (items.length === 0 ? [] : `${label}: ${items.map(quoteLine).join(', ')}`));
}

const shorten = (items: readonly string[], max: number): readonly string[] =>
  items.length > max ? [...items.slice(0, max), '…'] : items;
