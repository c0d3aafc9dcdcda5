/**
 * A queue whose dequeue may return any queued value. It is unknown which value an indeterminate dequeue removed, so the
 * state is the set of all possible contents (the subset construction of Rabin & Scott 1959). Without indeterminate
 * dequeues, that set has a single element.
 */
import { findFirstIndex } from '../binary-search.ts';
import type { Operation, Value } from '../history/operation.ts';
import { sameValue, showValue, valueKey, type ValueKey } from '../history/value.ts';
import { Rejection, TooLarge, type DataType, type Lookahead } from './data-type.ts';
import { withDrainOrder, withoutDrains } from './drains.ts';
import {
  byValue,
  contentsKey,
  contentsOf,
  enqueued,
  foundEmpty,
  queueReader,
  queueWords,
  showContents,
  withoutUntaken,
  type Contents,
} from './fifo-queue.ts';
import { isQueueOrder, queueOrder } from './queue-order.ts';

/** All contents that the queue may have. Each entry is a sorted list of values. */
export type Possibilities = readonly Contents[];

/** `initial` is null or the list of initial values. */
export const unorderedQueue = (initial: Value): DataType<Possibilities> => ({
  name: 'unordered-queue',
  init: [contentsOf(initial).toSorted(byValue)],
  step,
  key: (state) => state.map(contentsKey).join(';'),
  reader: queueReader,
  unfolded: (operations) => withoutDrains(operations, contentsOf(initial).length),
  narrowed: (operations) => withDrainOrder(unorderedQueue(initial), operations) as DataType<unknown> | undefined,
  readOnly: foundEmpty,
  total: ({ f }) => f === 'enqueue',
  relevant,
  guess: (operations) => queueOrder(operations, contentsOf(initial), false),
  accepts: (order) => isQueueOrder(order, contentsOf(initial), false),
  outlook: (operations) => unorderedLookahead(operations, contentsOf(initial)),
  describe: (state) => state.map(showContents).join(', or '),
  words: queueWords,
});

/**
 * Drops the operations that cannot affect the verdict. Indeterminate dequeues matter only if some dequeue found the
 * queue empty.
 */
function relevant(operations: readonly Operation[]): readonly Operation[] {
  const some = withoutUntaken(operations);
  if (some.some(foundEmpty)) return some;
  return some.filter(({ f, type }) => f !== 'dequeue' || type === 'ok');
}

function step(state: Possibilities, operation: Operation): Possibilities | Rejection {
  const value = enqueued(operation);
  if (value !== undefined) return distinct(state.map((contents) => withValue(contents, value)));
  if (operation.type !== 'ok') {
    checkWorkLimit(state);
    return distinct(state.flatMap((contents) => (contents.length === 0 ? [contents] : withoutEach(contents))));
  }
  if (foundEmpty(operation)) {
    if (state.some(({ length }) => length === 0)) return [[]];
    return new Rejection(() => `the queue holds ${showContents(state[0] ?? [])} here, and the dequeue found it empty`);
  }
  const left = state.flatMap((contents) => {
    const index = contents.findIndex((one) => sameValue(one, operation.output));
    return index === -1 ? [] : [contents.toSpliced(index, 1)];
  });
  if (left.length > 0) return distinct(left);
  const shown = showValue(operation.output);
  return new Rejection(() =>
    state.every(({ length }) => length === 0)
      ? `the queue is empty here, and the dequeue returned ${shown}`
      : `${shown} is not in the queue here, which holds ${showContents(state[0] ?? [])}`,
  );
}

/** Inserts the value in sorted order. */
function withValue(contents: Contents, value: Value): Contents {
  const index = findFirstIndex(contents.length, (at) => byValue(contents[at] as Value, value) > 0);
  return contents.toSpliced(index, 0, value);
}

/**
 * The work limit for an indeterminate dequeue. Work is the number of possible contents times the square of the queue
 * length. This limit corresponds to a fraction of a second and about 100 MB.
 */
const maxWork = 2 ** 22;

function checkWorkLimit(state: Possibilities): void {
  const [{ length } = []] = state;
  if (state.length * length * length <= maxWork) return;
  throw new TooLarge(
    `indeterminate dequeues or drains may have taken any of ${length} values, which leaves too many possible contents to check; --model total-queue checks only for lost and invented values, and has no such limit`,
  );
}

/** Returns every way to remove one value. Equal values are adjacent, so duplicates are skipped. */
const withoutEach = (contents: Contents): Contents[] =>
  contents.flatMap((value, index) =>
    index > 0 && sameValue(value, contents[index - 1] as Value) ? [] : [contents.toSpliced(index, 1)],
  );

function distinct(all: readonly Contents[]): Possibilities {
  if (all.length < 2) return all;
  const byContents = new Map(all.map((contents) => [contentsKey(contents), contents]));
  return [...byContents].toSorted(([one], [other]) => (one < other ? -1 : 1)).map(([, contents]) => contents);
}

/**
 * Returns the rules that prune the search for an unordered queue.
 *
 * Values that no dequeue returned are interchangeable, because the result of an indeterminate dequeue is never
 * observed. If each value is enqueued once, an indeterminate dequeue cannot have removed a value that another dequeue
 * returned. Possible contents that have lost such a value are dead ends, so only the contents with the most returned
 * values are kept.
 */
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
  /**
   * Replaces each value that no dequeue returned with the same representative value. The result stays sorted, as the
   * data type requires.
   */
  const simple = (contents: Contents): Contents => {
    const seen = contents.filter(isTaken);
    const above = seen.findIndex((value) => byValue(value, untaken) > 0);
    const index = above < 0 ? seen.length : above;
    return [...seen.slice(0, index), ...alike(contents.length - seen.length), ...seen.slice(index)];
  };
  const takeUnreturned = (contents: Contents): Contents => {
    const index = contents.findIndex((value) => !isTaken(value));
    // If other dequeues return all the queued values, removing any of them leads to a dead end. The choice then does
    // not matter, so remove the first value.
    return contents.toSpliced(Math.max(index, 0), 1);
  };
  return {
    alike: ({ f, input }) => (f === 'enqueue' && !isTaken(input) ? 'unobserved enqueue' : undefined),
    after: (state, { f, type }) =>
      isUnique && f === 'dequeue' && type !== 'ok' ? state.map(takeUnreturned) : undefined,
    simplest: (state) => {
      const all = state.map(simple);
      const maxTaken = isUnique ? Math.max(...all.map((contents) => contents.filter(isTaken).length)) : 0;
      const best = all.filter((contents) => contents.filter(isTaken).length >= maxTaken);
      return [...new Map(best.map((contents) => [contentsKey(contents), contents])).values()];
    },
  };
}
