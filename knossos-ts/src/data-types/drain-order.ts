/**
 * Guesses an order for concurrent drains. In a FIFO queue, the next step belongs to the drain whose next value was
 * enqueued first. This respects both the queue's order and each drain's order whenever that is possible. The other
 * operations are ordered by the queue's own guess.
 */
import type { Operation } from '../history/operation.ts';
import { valueKey, type ValueKey } from '../history/value.ts';

type Guess = (operations: readonly Operation[]) => readonly Operation[] | undefined;

/** `drains` holds the dequeues of each drain, in order. `guess` orders queue operations without regard to drains. */
export function drainOrder(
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
  // A dequeue that finds the queue empty comes after those that take the remaining values.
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
