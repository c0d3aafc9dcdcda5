/**
 * The interface that a system's client implements. Each process runs one client state machine, which, like a node's
 * state machine, has no side effects.
 */
import type { NodeId, ProcessId } from '../core/ids.ts';
import type { Json } from '../core/json.ts';
import type { EndedAttempt, Repetition } from '../core/observed/observations.ts';
import type { Random } from '../core/random.ts';
import type { Duration, Now } from '../core/time.ts';
import type { Outcome } from './outcomes.ts';
import type { RequestBody, ResponseBody } from './wire.ts';
import type { SystemOptions } from './protocol.ts';

/** A call made by a workload: a function, a key and an input value. */
export interface Call {
  readonly f: string;
  /** The key to operate on. A `txn` uses `noKey`, because each of its parts has its own key. */
  readonly key: string;
  readonly value: Json;
  /** For an idempotent function: whether and when to repeat the call although no attempt fails. Default: at random. */
  readonly repeat?: PlannedRepeat | undefined;
}

export const plannedRepeats = ['never', 'at the same time', 'after its reply'] as const;

export type PlannedRepeat = (typeof plannedRepeats)[number];

/** Identifies an attempt by the `msg_id` of its request. A process never reuses an id. */
export type Attempt = number;

export type ClientInput =
  | { readonly kind: 'invoke'; readonly call: Call }
  | { readonly kind: 'reply'; readonly attempt: Attempt; readonly body: ResponseBody }
  /**
   * The request failed. `before` means that no byte of it reached the node's socket; `after` means that it may have
   * arrived.
   */
  | {
      readonly kind: 'undeliverable';
      readonly attempt: Attempt;
      readonly when: 'before' | 'after';
      readonly why: string;
    }
  | { readonly kind: 'timer'; readonly timer: string };

export interface ClientContext {
  readonly process: ProcessId;
  /** The node that this process contacts first for each operation. */
  readonly home: NodeId;
  readonly nodes: readonly NodeId[];
  /** The random stream of this process. */
  readonly random: Random;
  readonly options: SystemOptions;
  /** Timeout of one attempt. The next attempt may go to another node. */
  readonly attemptTimeout: Duration;
  /** Timeout of the whole operation. */
  readonly operationTimeout: Duration;
  /** Returns how far the clock faults so far may have moved any node's wall clock ahead. */
  readonly clockLead?: (() => Duration) | undefined;
  /**
   * Called each time the workload `commands` has polled the nodes' dumps. `object` names a key or table that still
   * differs, or is undefined if none does.
   */
  readonly showDifference?: ((object: string | undefined) => void) | undefined;
}

export interface ClientEffects {
  request(attempt: Attempt, node: NodeId, body: RequestBody): void;
  /** Ends the operation in progress. Called exactly once per invoke. `node` is the node that answered, if any. */
  complete(outcome: Outcome, node?: NodeId): void;
  setTimer(timer: string, after: Duration): void;
  clearTimer(timer: string): void;
  /**
   * The effects for a client that sends one call several times with the same id, to test that the call is idempotent.
   */
  readonly repeats?: {
    /**
     * Records that the call was sent again. `within` is how long the receiver remembers the id to deduplicate calls.
     */
    sent(when: Repetition, node: NodeId, within: Duration): void;
    /** Records how an attempt has ended, because the history has only one outcome for all attempts. */
    ended(attempt: EndedAttempt): void;
    /**
     * Records the operation's outcome in the history while other attempts may still follow. The client gets no new call
     * until it calls `complete`, and the outcome that it passes to `complete` is ignored.
     */
    acknowledge(outcome: Outcome, node: NodeId): void;
    /** Declares that no attempt of the call can take effect anymore. */
    settle(): void;
  };
}

/**
 * A client state machine. It runs at most one operation at a time and ignores replies to attempts of earlier
 * operations.
 */
export interface ClientMachine {
  step(now: Now, input: ClientInput, effects: ClientEffects): void;
}
