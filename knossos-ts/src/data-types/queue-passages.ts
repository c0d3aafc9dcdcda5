/**
 * Computes when each value may have entered and left a queue.
 *
 * An indeterminate dequeue may have taken any value that no other dequeue returned. It never returns, so a dequeue that
 * was called earlier can explain more. Likewise, a value that entered the queue earlier must leave earlier, so that a
 * later value can leave or the queue can be empty. The unreturned values are therefore matched to the indeterminate
 * dequeues in order. If any assignment explains the history, this one does.
 */
import type { Operation, Value } from '../history/operation.ts';

/** A value that was enqueued once. `enqueue` is undefined for an initial value. */
export interface Inflow {
  readonly value: Value;
  readonly enqueue: Operation | undefined;
  /** The dequeue that returned the value. */
  readonly dequeue: Operation | undefined;
}

export interface Passage {
  readonly value: Value;
  readonly enqueue: Operation | undefined;
  /** The dequeue that returned the value, or else the indeterminate dequeue assigned to it, if one is left. */
  readonly dequeue: Operation | undefined;
  /** The index among the values that no dequeue returned; -1 for the others. */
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
  /** Ordered by `inReturned`. */
  readonly all: readonly Passage[];
  /** The values that no dequeue returned. */
  readonly untaken: readonly Passage[];
}

/**
 * `inflows` must list the initial values in queue order, and must omit indeterminate enqueues whose value no dequeue
 * returned, since those need not have happened. `takers` are the indeterminate dequeues.
 */
export function passagesOf(inflows: readonly Inflow[], takers: readonly Operation[]): Passages {
  const byCall = takers.toSorted((one, other) => one.called - other.called);
  const there = inflows.filter(({ enqueue }) => enqueue === undefined).length;
  let early = 0;
  const drafts = inflows.map((inflow) => {
    const start = inflow.enqueue === undefined ? early++ - there : undefined;
    const inReturned = start ?? Math.min(inflow.enqueue?.returned ?? Infinity, inflow.dequeue?.returned ?? Infinity);
    return { ...inflow, inCalled: start ?? inflow.enqueue?.called ?? 0, inReturned };
  });
  let rank = 0;
  const all = drafts
    .toSorted((one, other) => one.inReturned - other.inReturned)
    .map((draft): Passage => {
      const index = draft.dequeue === undefined ? rank++ : -1;
      const dequeue = draft.dequeue ?? byCall[index];
      const outCalled = dequeue === undefined ? Infinity : Math.max(dequeue.called, draft.inCalled);
      return { ...draft, dequeue, rank: index, outCalled, outReturned: dequeue?.returned ?? Infinity };
    });
  return { all, untaken: all.filter((passage) => passage.rank >= 0) };
}

/** Finds the moments at which the queue may have been empty. Query it with ascending positions. */
export class EmptyMoments {
  readonly #all: readonly Passage[];
  #next = 0;
  /** The position until which at least one of the values so far is certainly in the queue. */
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
