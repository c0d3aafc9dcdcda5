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
  /** Called for every event of a process, in order. Optional: for generators that react to events. */
  update?(event: GeneratorEvent): Generator;
}

export type GeneratorStep =
  | { readonly kind: 'call'; readonly process: ProcessId; readonly call: Call; readonly rest: Generator }
  /**
   * There is no call before `until` (`event`: before the next event). The generator is asked again then, or earlier.
   */
  | { readonly kind: 'wait'; readonly until: Instant | 'event'; readonly rest: Generator }
  | { readonly kind: 'done' };

export interface GeneratorContext {
  readonly now: Instant;
  /** The idle threads, each with its current process. Never empty. */
  readonly free: readonly Thread[];
  /** All threads. Their number never changes; their processes do. Both lists are only valid during the call. */
  readonly threads: readonly Thread[];
  readonly random: Random;
  /** Whether the call is wanted right now, whatever the rate. Default: it is not. */
  readonly isUrgent?: true;
}

/**
 * A slot that runs one process at a time. A process that ended in `info` is replaced by the process with the number +
 * concurrency. The home of process p is node p mod n, so a thread keeps its home if the concurrency is a multiple of
 * the node count.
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
