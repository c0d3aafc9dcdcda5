/**
 * Computes when each value may have entered and left a queue.
 *
 * A value that no dequeue returned may have been removed by an indeterminate dequeue. Such values are matched to the
 * indeterminate dequeues in order: the value that entered first goes to the dequeue that was called first. This lets
 * the oldest values leave as early as possible, so if any matching explains the history, this matching does.
 */
import type { Operation, Value } from '../history/operation.ts';

/** A value that was enqueued once. `enqueue` is undefined for an initial value. */
export interface Inflow {
  readonly value: Value;
  readonly enqueue: Operation | undefined;
  /** The dequeue that returned the value. */
  readonly dequeue: Operation | undefined;
}

/** A value, with the intervals in which it entered and left the queue. */
export interface Passage {
  readonly value: Value;
  readonly enqueue: Operation | undefined;
  /**
   * The dequeue that returned the value. If there is none, the indeterminate dequeue that is assumed to have removed
   * the value. Undefined if there is neither.
   */
  readonly dequeue: Operation | undefined;
  /** The index of this value in `Passages.untaken`, or -1 if a dequeue returned the value. */
  readonly rank: number;
  /** The value enters the queue after position `inCalled` and no later than `inReturned`. */
  readonly inCalled: number;
  readonly inReturned: number;
  /**
   * The value leaves the queue after position `outCalled` and no later than `outReturned`. Both are Infinity if the
   * value never leaves.
   */
  readonly outCalled: number;
  readonly outReturned: number;
}

export interface Passages {
  /** The passages of all values, sorted by `inReturned`. */
  readonly all: readonly Passage[];
  /** The values that no dequeue returned. */
  readonly untaken: readonly Passage[];
}

/**
 * Computes when each value entered and left the queue. `inflows` must list the initial values in queue order. It must
 * omit indeterminate enqueues whose value was never dequeued, because those may not have happened. `takers` are the
 * indeterminate dequeues.
 */
export function passagesOf(inflows: readonly Inflow[], takers: readonly Operation[]): Passages {
  const byCall = takers.toSorted((one, other) => one.called - other.called);
  const there = inflows.filter(({ enqueue }) => enqueue === undefined).length;
  let early = 0;
  const drafts = inflows.map((inflow) => {
    const start = inflow.enqueue === undefined ? early++ - there : undefined;
    const inReturned = start ?? Math.min(inflow.enqueue?.returned ?? Infinity, inflow.dequeue?.returned ?? Infinity);
    return { inflow, inCalled: start ?? inflow.enqueue?.called ?? 0, inReturned };
  });
  let rank = 0;
  const all = drafts
    .toSorted((one, other) => one.inReturned - other.inReturned)
    .map(({ inflow, inCalled, inReturned }): Passage => {
      const { value, enqueue } = inflow;
      const index = inflow.dequeue === undefined ? rank++ : -1;
      const dequeue = inflow.dequeue ?? byCall[index];
      const outCalled = dequeue === undefined ? Infinity : Math.max(dequeue.called, inCalled);
      const outReturned = dequeue?.returned ?? Infinity;
      return { value, enqueue, dequeue, rank: index, inCalled, inReturned, outCalled, outReturned };
    });
  return { all, untaken: all.filter((passage) => passage.rank >= 0) };
}

/** Finds the moments at which the queue may have been empty. Calls to `from` must use ascending positions. */
export class EmptyMoments {
  readonly #all: readonly Passage[];
  #next = 0;
  /** The queue cannot be empty before this position, because it still holds one of the values examined so far. */
  #until = -Infinity;

  constructor({ all }: Passages) {
    this.#all = all;
  }

  /**
   * Returns the first position at or after `position` at which the queue may be empty, or Infinity if there is none.
   */
  from(position: number): number {
    let moment = position;
    for (;;) {
      for (; (this.#all[this.#next]?.inReturned ?? Infinity) < moment; this.#next++) {
        this.#until = Math.max(this.#until, (this.#all[this.#next] as Passage).outCalled);
      }
      if (this.#until <= moment || moment === Infinity) return moment;
      moment = this.#until;
    }
  }
}
