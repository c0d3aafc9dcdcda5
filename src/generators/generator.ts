/**
 * A generator decides which operation comes next. It is immutable: `next` and `update` are pure and return the
 * generator to use from then on, as in Jepsen's jepsen.generator. All randomness comes from the context.
 */
import type { NodeId, ProcessId } from '../core/ids.ts';
import type { Random } from '../core/random.ts';
import type { Instant } from '../core/time.ts';
import type { Call } from '../protocol/client.ts';
import type { Outcome } from '../protocol/outcomes.ts';

export interface Generator {
  next(context: GeneratorContext): GeneratorStep;
  /** Called for every invocation and completion, in order. Only needed by generators that react to events. */
  update?(event: GeneratorEvent): Generator;
}

export type GeneratorStep =
  | { readonly kind: 'call'; readonly process: ProcessId; readonly call: Call; readonly rest: Generator }
  /**
   * No call is ready before the instant `until`. If `until` is `event`, no call is ready before the next event. The
   * generator is polled again at that time or earlier.
   */
  | { readonly kind: 'wait'; readonly until: Instant | 'event'; readonly rest: Generator }
  | { readonly kind: 'done' };

export interface GeneratorContext {
  readonly now: Instant;
  /** The idle threads, each with its current process. Never empty. */
  readonly free: readonly Thread[];
  /**
   * All threads. Their number is fixed, but their processes change. `free` and `threads` are valid only during `next`.
   */
  readonly threads: readonly Thread[];
  readonly random: Random;
  /** Whether a call is needed immediately, regardless of the rate. Default: false. */
  readonly isUrgent?: true;
  /**
   * Increases when a generator should replace its keys, so that no later write hides the loss of an earlier one.
   * Default: 0.
   */
  readonly keyEpoch?: number;
  /** A key that the next call should read, although the generator may have retired it. A generator may ignore this. */
  readonly keyToRead?: string | undefined;
}

/**
 * A slot that runs one process at a time. If an operation of process p ends in `info`, process p + concurrency replaces
 * p. The home of process p is the node that it contacts first: node p mod n. A thread therefore keeps its home if the
 * concurrency is a multiple of the node count.
 */
export interface Thread {
  readonly index: number;
  readonly process: ProcessId;
  readonly home: NodeId;
}

export type GeneratorEvent = {
  readonly at: Instant;
  /** The index of the thread that runs the process, or ran it until this event. */
  readonly thread: number;
  readonly process: ProcessId;
  readonly call: Call;
} & ({ readonly kind: 'invoke' } | { readonly kind: 'complete'; readonly outcome: Outcome });
