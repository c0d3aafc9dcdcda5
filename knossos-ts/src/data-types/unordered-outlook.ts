/**
 * Lookahead pruning for unordered queues. Values that no dequeue returned are interchangeable, because the result of an
 * indeterminate dequeue is never observed. If each value is enqueued once, such a dequeue cannot have taken a value
 * that another dequeue returned. Only the possible contents that retain the most returned values are therefore kept;
 * the others are dead ends.
 */
import type { Operation, Value } from '../history/operation.ts';
import { valueKey, type ValueKey } from '../history/value.ts';
import { byValue, contentsKey, type Contents } from './fifo-queue.ts';
import type { Lookahead } from './data-type.ts';

export function unorderedLookahead(
  operations: readonly Operation[],
  initial: Contents,
): Lookahead<readonly Contents[]> {
  const taken = new Set<ValueKey>();
  for (const { f, type, output } of operations) if (f === 'dequeue' && type === 'ok') taken.add(valueKey(output));
  const isTaken = (value: Value): boolean => taken.has(valueKey(value));
  const values = [...initial, ...operations.filter(({ f }) => f === 'enqueue').map(({ input }) => input)];
  const isUnique = new Set(values.map(valueKey)).size === values.length;
  const [untaken = null] = values.filter((value) => !isTaken(value));
  const alike = (count: number): Contents => Array.from({ length: count }, () => untaken);
  /** Replaces all unreturned values with one representative. The result stays sorted, as the data type requires. */
  const simple = (contents: Contents): Contents => {
    const seen = contents.filter(isTaken);
    const above = seen.findIndex((value) => byValue(value, untaken) > 0);
    const index = above < 0 ? seen.length : above;
    return [...seen.slice(0, index), ...alike(contents.length - seen.length), ...seen.slice(index)];
  };
  const withoutUntaken = (contents: Contents): Contents => {
    const index = contents.findIndex((value) => !isTaken(value));
    // If every value is returned by a known dequeue, taking any of them is a dead end.
    return contents.toSpliced(Math.max(index, 0), 1);
  };
  return {
    alike: ({ f, input }) => (f === 'enqueue' && !isTaken(input) ? 'unobserved enqueue' : undefined),
    after: (state, { f, type }) =>
      isUnique && f === 'dequeue' && type !== 'ok' ? state.map(withoutUntaken) : undefined,
    simplest: (state) => {
      const all = state.map(simple);
      const maxTaken = isUnique ? Math.max(...all.map((contents) => contents.filter(isTaken).length)) : 0;
      const best = all.filter((contents) => contents.filter(isTaken).length >= maxTaken);
      return [...new Map(best.map((contents) => [contentsKey(contents), contents])).values()];
    },
  };
}
