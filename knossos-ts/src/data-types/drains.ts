/**
 * Splits drains into dequeues. A drain empties a queue one value at a time, and several clients may drain the same
 * queue concurrently, so a drain is not atomic. Each drain becomes one dequeue per value, plus a final dequeue that
 * finds the queue empty. These dequeues run sequentially within the duration of the drain.
 */
import { groupBy } from '../grouping.ts';
import type { Operation, Value } from '../history/operation.ts';
import { isList, valueKey, type ValueKey } from '../history/value.ts';
import { Rejection, type DataType } from './data-type.ts';
import { malformed } from './malformed.ts';

/** Returns the values that a drain took, or undefined for other functions. Throws if the result is malformed. */
export function drained(operation: Operation): readonly Value[] | undefined {
  const { f, type, output } = operation;
  if (f !== 'drain') return undefined;
  if (type !== 'ok') return [];
  if (isList(output) && !output.includes(null)) return output;
  throw malformed(operation, 'the result of a drain', 'a list of values other than null', output);
}

/**
 * Replaces each drain with its dequeues, and returns the operations in invocation order. The dequeues of operation 7
 * get the ids 7.1, 7.2 and so on. `initially` is the number of initial values.
 */
export function withoutDrains(operations: readonly Operation[], initially: number): readonly Operation[] {
  if (!operations.some(({ f }) => f === 'drain')) return operations;
  const bound = operations.filter(({ type }) => type !== 'fail');
  // An indeterminate drain may have taken every value that no other operation took, so count those values.
  const taken = bound.reduce((sum, one) => sum + (drained(one)?.length ?? Number(hasValue(one))), 0);
  const left = Math.max(initially + bound.filter(({ f }) => f === 'enqueue').length - taken, 0);
  const split = operations.flatMap((operation): readonly Operation[] => {
    const values = drained(operation);
    if (values === undefined) return [operation];
    const seen = operation.type === 'ok' ? [...values, null] : Array<null>(left).fill(null);
    const { called, returned } = operation;
    const isAlone =
      called < returned &&
      bound.every((other) => other === operation || other.returned < called || other.called > returned);
    return operation.type === 'fail' ? [] : dequeuesOf(operation, seen, isAlone);
  });
  return split.toSorted((one, other) => one.called - other.called);
}

const hasValue = ({ f, type, output }: Operation): boolean => f === 'dequeue' && type === 'ok' && output !== null;

function dequeuesOf(drain: Operation, seen: readonly Value[], isAlone: boolean): readonly Operation[] {
  const { id, type, called, returned } = drain;
  const scale = 10 ** String(seen.length).length;
  const turn = (returned - called) / seen.length;
  return seen.map((output, index) => ({
    ...drain,
    id: id + (index + 1) / scale,
    f: 'dequeue',
    // `input` records the order of the drain's dequeues. That is unnecessary if no other operation overlaps the drain,
    // because their history positions then define the order.
    input: type === 'ok' && !isAlone ? { drain: id, place: index } : null,
    output,
    ...(isAlone && type === 'ok' ? { called: called + index * turn, returned: called + (index + 0.5) * turn } : {}),
  }));
}

interface DrainStep {
  readonly drain: number;
  readonly place: number;
}

const drainStep = ({ f, type, input }: Operation): DrainStep | undefined =>
  f === 'dequeue' && type === 'ok' && typeof input === 'object' && input !== null && 'drain' in input
    ? (input as unknown as DrainStep)
    : undefined;

/** Returns the ordered dequeues of each drain that overlaps another operation. */
function drainsIn(operations: readonly Operation[]): readonly (readonly Operation[])[] {
  return [...groupBy(operations, (operation) => drainStep(operation)?.drain).values()];
}

const isInDrainOrder = (dequeues: readonly Operation[]): boolean =>
  dequeues.map((one) => drainStep(one)?.place ?? 0).every((place, at, all) => place >= (all[at - 1] ?? 0));

interface DrainState<S> {
  readonly contents: S;
  /** For each drain, the index of its last applied dequeue. */
  readonly progress: ReadonlyMap<number, number>;
}

/**
 * Wraps a queue so that the dequeues of each concurrent drain stay in order. Returns undefined if no drain overlaps
 * another operation.
 */
export function withDrainOrder<S>(
  queue: DataType<S>,
  operations: readonly Operation[],
): DataType<DrainState<S>> | undefined {
  if (!operations.some((operation) => drainStep(operation) !== undefined)) return undefined;
  const { name, words } = queue;
  return {
    name,
    init: { contents: queue.init, progress: new Map() },
    step: ({ contents, progress }, operation) => {
      const turn = drainStep(operation);
      const next = queue.step(contents, operation);
      if (next instanceof Rejection) return next;
      if (turn === undefined) return { contents: next, progress };
      if ((progress.get(turn.drain) ?? -1) > turn.place) {
        return new Rejection(() => 'the same drain has already taken a later value here');
      }
      return { contents: next, progress: new Map(progress).set(turn.drain, turn.place) };
    },
    key: ({ contents, progress }) =>
      `${queue.key(contents)} ${[...progress].toSorted(([one], [other]) => one - other).join(' ')}`,
    readOnly: (operation) => drainStep(operation) === undefined && (queue.readOnly?.(operation) ?? false),
    total: ({ f }) => f === 'enqueue',
    describe: ({ contents }) => queue.describe(contents),
    relevant: (some) => queue.relevant?.(some) ?? some,
    guess: (some) => drainOrder(some, drainsIn(some), (moved) => queue.guess?.(moved)),
    accepts: (order) => drainsIn(order).every(isInDrainOrder) && queue.accepts?.(order) === true,
    ...(words === undefined ? {} : { words }),
  };
}

type Guess = (operations: readonly Operation[]) => readonly Operation[] | undefined;

/**
 * Guesses an order for concurrent drains. At each step, the guess picks the drain whose next value was enqueued first.
 * This satisfies both the FIFO order and the order within each drain, if any order does.
 *
 * `drains` holds the dequeues of each drain, in order. `guess` is the queue's own guess, which orders the other
 * operations.
 */
function drainOrder(
  operations: readonly Operation[],
  drains: readonly (readonly Operation[])[],
  guess: Guess,
): readonly Operation[] | undefined {
  const all = drains.flat();
  const start = Math.max(...drains.map(([first]) => first?.called ?? -Infinity));
  const end = Math.min(...drains.map(([first]) => first?.returned ?? Infinity));
  if (start >= end) return undefined;
  const turn = (end - start) / all.length;
  const originals = new Map<Operation, Operation>();
  const scheduled = new Map<Operation, Operation>();
  for (const [index, operation] of inSequence(operations, drains).entries()) {
    const called = start + index * turn;
    const moved = { ...operation, called, returned: called + turn / 2 };
    originals.set(moved, operation);
    scheduled.set(operation, moved);
  }
  const order = guess(operations.map((operation) => scheduled.get(operation) ?? operation));
  return order?.map((operation) => originals.get(operation) ?? operation);
}

function inSequence(operations: readonly Operation[], drains: readonly (readonly Operation[])[]): readonly Operation[] {
  const enqueued = new Map<ValueKey, number>();
  for (const { f, input, called } of operations) if (f === 'enqueue') enqueued.set(valueKey(input), called);
  // A dequeue that finds the queue empty ranks last, after the dequeues of all remaining values.
  const rankOf = (one: Operation | undefined): number =>
    one === undefined || one.output === null ? Infinity : (enqueued.get(valueKey(one.output)) ?? -Infinity);
  const left = drains.map((drain) => drain.toReversed());
  const ranks = drains.map(([first]) => rankOf(first));
  const sequence: Operation[] = [];
  for (;;) {
    const first = ranks.indexOf(Math.min(...ranks));
    if (ranks[first] === Infinity) break;
    const drain = left[first] ?? [];
    sequence.push(...drain.splice(-1));
    ranks[first] = rankOf(drain.at(-1));
  }
  return [...sequence, ...left.flatMap((drain) => drain.toReversed())];
}
