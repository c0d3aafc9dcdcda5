/**
 * Rejects values that Clojure's printer did not write completely. The printer writes an object as its class and
 * address, so equal objects look different. It also writes `...` and `#` for data beyond `*print-length*` and
 * `*print-level*`, so different values look equal. Either could cause a false positive.
 */
import { lineError } from '../../history/history-error.ts';
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { isList } from '../../history/value.ts';

/** A cheap test for whether the text may contain an incompletely printed value. */
export const mayBeIncomplete = (text: string): boolean => text.includes('#') || text.includes('...');

/**
 * Checks the key and value of a client event. Nemesis values are never compared, so they are exempt.
 * @throws HistoryError with the line.
 */
export function rejectUnprinted({ process, key, value }: HistoryEvent, line: number): void {
  const problem = process === 'nemesis' ? undefined : (findProblem(value) ?? findProblem(key));
  if (problem !== undefined) throw lineError(line, problem);
}

const objectMessage =
  'expected a value, found the class and address of an object; record its content, for example (vec x) or (str x)';
const truncatedMessage = 'found a truncated value; print the history with *print-length* and *print-level* set to nil';

function findProblem(value: Value): string | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if (isList(value)) return findFirstProblem(value);
  for (const name in value) {
    if (name === '#object' || name === '#function' || name === '#unreadable') return objectMessage;
    if (name === '...' || (name === '#symbol' && (value[name] === '...' || value[name] === '#')))
      return truncatedMessage;
  }
  return findFirstProblem(Object.values(value));
}

function findFirstProblem(values: readonly Value[]): string | undefined {
  for (const value of values) {
    const problem = findProblem(value);
    if (problem !== undefined) return problem;
  }
  return undefined;
}
