/** The options and final reads of the workloads that replace each key after a number of operations. */
import type { FinalReadsPlan } from '../src/generators/final-reads.ts';
import type { OptionValues } from '../src/generators/workload.ts';
import type { OptionDefinition } from '../src/protocol/option-definition.ts';

export const rotationOptions = (noun: string, maxOperations: number = 1000): readonly OptionDefinition[] => [
  { name: 'keys', summary: `Number of ${noun}s in use at a time.`, fallback: 5, range: [1, 1000] },
  {
    name: 'operations-per-key',
    summary: `Number of operations on a ${noun} before it is replaced. Larger values make checking slower.`,
    fallback: 100,
    range: [2, maxOperations],
  },
];

/** Plans to read the most recent keys, and a sample of the older ones, on every node. */
export function recentKeys(values: OptionValues): FinalReadsPlan {
  const keys = Number(values['keys']);
  return { newest: 2 * keys, sample: keys, repeats: 10 };
}
