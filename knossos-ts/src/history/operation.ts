/**
 * The events and operations of a history, as defined by Jepsen: a process invokes an operation, which later completes
 * as `ok`, `fail` (it definitely did not happen) or `info` (it may have happened, then or at any later time, or never).
 */
export type Value = null | boolean | number | bigint | string | readonly Value[] | { readonly [name: string]: Value };

export type EventType = 'invoke' | 'ok' | 'fail' | 'info';

/**
 * One line of a history. Times are nanoseconds since the start of the run. Checkers rely on the order of events, and
 * use times only to detect consecutive events with the same time (see `TieRule`).
 */
export interface HistoryEvent {
  readonly index: number;
  readonly time: number;
  readonly process: number | 'nemesis';
  readonly type: EventType;
  readonly f: string;
  /** The key of the object, as in jepsen.independent. Null for nemesis events and in histories of a single object. */
  readonly key: Value;
  /**
   * The input of an invocation, or the result of an ok completion. For a cas, the input is `[from, to]` and the result
   * is a `CasResult`.
   */
  readonly value: Value;
  readonly error?: { readonly code: number | null; readonly text: string };
  /** The node that replied, if known. */
  readonly node?: string;
  /**
   * Jepsen's `:final? true`. It marks an invocation made after all faults were healed and the test waited for
   * convergence.
   */
  readonly final?: true;
}

/** The result of a cas. `current` is missing if the store does not return it. */
export type CasResult = { readonly swapped: true } | { readonly swapped: false; readonly current?: Value };

/** An invocation with its completion. An operation that never completed is `info`. */
export interface Operation {
  /** The index of its invocation in the history, which identifies the operation. */
  readonly id: number;
  readonly process: number;
  readonly f: string;
  readonly key: Value;
  readonly input: Value;
  readonly type: 'ok' | 'fail' | 'info';
  /** The result of an ok operation; null otherwise. */
  readonly output: Value;
  /**
   * The positions of the call and the return in the event order. Only these positions determine real-time order. If
   * events with the same time count as concurrent, `returned` is the position of the last event that has the same time
   * as the completion. For an info operation, `returned` is Infinity.
   */
  readonly called: number;
  readonly returned: number;
  /**
   * Times in nanoseconds, for display only. For an info operation, `completedAt` is the time at which the client gave
   * up, or Infinity if it never did.
   */
  readonly invokedAt: number;
  readonly completedAt: number;
  readonly node?: string;
}
