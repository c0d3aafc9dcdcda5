/**
 * Lookahead pruning for FIFO queues. Without it, a search tries all orders of concurrent enqueues, and notices an
 * impossible order only when the values are dequeued, if ever.
 */
import type { Operation, Value } from '../history/operation.ts';
import { valueKey, type ValueKey } from '../history/value.ts';
import type { Lookahead } from './data-type.ts';

type Contents = readonly Value[];

/**
 * Values that no dequeue returned are interchangeable: only an indeterminate dequeue can take them, and its result is
 * never observed. Each such dequeue removes at most one of these values. The next one stays in the queue forever, and
 * so does everything behind it, so those values are never observed either.
 *
 * If each value is enqueued once, a value cannot have been dequeued strictly before a value ahead of it in the queue.
 * Only the newest value needs checking, because the others were checked when they were added.
 */
export function queueLookahead(operations: readonly Operation[], initial: Contents): Lookahead<Contents> {
  const dequeues = new Map<ValueKey, Operation>();
  const takers: Operation[] = [];
  for (const operation of operations) {
    if (operation.f !== 'dequeue') continue;
    if (operation.type === 'ok') dequeues.set(valueKey(operation.output), operation);
    else takers.push(operation);
  }
  const isTaken = (value: Value): boolean => dequeues.has(valueKey(value));
  const lookahead: Lookahead<Contents> = {
    alike: ({ f, input }) => (f === 'enqueue' && !isTaken(input) ? 'unobserved enqueue' : undefined),
    simplest: (contents) => {
      let untaken = 0;
      const end = contents.findIndex((value) => !isTaken(value) && ++untaken > takers.length);
      return end === -1 ? contents : contents.slice(0, end + 1);
    },
  };
  if (!isUnique(operations, initial)) return lookahead;
  const isViable = (contents: Contents): boolean => {
    const out = dequeues.get(valueKey(contents.at(-1) ?? null));
    if (contents.length === 0 || out === undefined) return true;
    let untaken = 0;
    for (const value of contents) {
      const other = dequeues.get(valueKey(value));
      if (other === undefined) untaken++;
      else if (other.called > out.returned) return false;
    }
    return untaken === 0 || takers.filter(({ called }) => called <= out.returned).length >= untaken;
  };
  return { ...lookahead, isViable };
}

function isUnique(operations: readonly Operation[], initial: Contents): boolean {
  const enqueued = operations.filter(({ f }) => f === 'enqueue').map(({ input }) => input);
  const all = [...initial, ...enqueued];
  return new Set(all.map(valueKey)).size === all.length;
}
