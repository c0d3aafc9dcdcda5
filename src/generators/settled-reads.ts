/**
 * Final reads that are repeated until they show every acknowledged update, or until a timeout. A store with weaker
 * guarantees than linearizability may need this time for its replicas to converge. An update that is still missing
 * afterwards counts as lost.
 */
import type { Json } from '../core/json.ts';
import { type Duration, type Instant, milliseconds, nanoseconds, plus, seconds, since } from '../core/time.ts';
import type { Call } from '../protocol/client.ts';
import { type FinalReadsPlan, finalReads, readEverywhere } from './final-reads.ts';
import type { Generator, GeneratorContext, GeneratorEvent, GeneratorStep } from './generator.ts';

/** How long to keep repeating reads. Shorter than the harness's timeout for the final phase. */
const timeout = seconds(25);
/** The initial backoff between passes. It doubles after each pass. */
const initialBackoff = milliseconds(100);
const maxBackoff = seconds(2);

export interface SettledReadsPlan extends FinalReadsPlan {
  readonly f: string;
  /** Whether the result of a read reflects all of `calls`, the successful updates of its key. */
  readonly shows: (read: Json, calls: readonly Call[]) => boolean;
}

export const settledReads = (plan: SettledReadsPlan): Generator =>
  new SettledReads({
    plan,
    done: null,
    reads: finalReads(plan),
    startedAt: null,
    backoff: initialBackoff,
    resumeAt: null,
    expected: null,
    unsettled: new Set(),
  });

/** An immutable linked list, so that adding a call takes constant time. */
interface CallList {
  readonly call: Call;
  readonly before: CallList | null;
}

interface State {
  readonly plan: SettledReadsPlan;
  /** The successful calls of the main phase. */
  readonly done: CallList | null;
  /** The reads of the current pass. */
  readonly reads: Generator;
  /** When the first pass started. Null in the main phase. */
  readonly startedAt: Instant | null;
  readonly backoff: Duration;
  /** When the next pass starts. Null during a pass. */
  readonly resumeAt: Instant | null;
  /** The successful calls by key. Null in the main phase. */
  readonly expected: ReadonlyMap<string, readonly Call[]> | null;
  /** The keys for which a read in this pass failed or missed an update. */
  readonly unsettled: ReadonlySet<string>;
}

class SettledReads implements Generator {
  readonly #state: State;

  constructor(state: State) {
    this.#state = state;
  }

  next(context: GeneratorContext): GeneratorStep {
    const { done, startedAt, resumeAt, unsettled, plan, expected } = this.#state;
    if (startedAt === null || expected === null)
      return this.#with({ startedAt: context.now, expected: callsByKey(done) }).next(context);
    if (resumeAt !== null) {
      if (context.now < resumeAt) return { kind: 'wait', until: resumeAt, rest: this };
      const calls = [...unsettled].map((key): Call => ({ f: plan.f, key, value: null }));
      return this.#with({ resumeAt: null, unsettled: new Set(), reads: readEverywhere(calls, 0) }).next(context);
    }
    const step = this.#state.reads.next(context);
    if (step.kind !== 'done') return { ...step, rest: this.#with({ reads: step.rest }) };
    if (unsettled.size === 0 || since(startedAt, context.now) >= timeout) return step;
    const backoff = nanoseconds(Math.min(2 * this.#state.backoff, maxBackoff));
    return this.#with({ backoff, resumeAt: plus(context.now, this.#state.backoff) }).next(context);
  }

  update(event: GeneratorEvent): Generator {
    const { plan, done, reads, expected, unsettled } = this.#state;
    const next = reads.update?.(event) ?? reads;
    if (event.kind === 'complete' && event.outcome.type === 'ok') {
      const { call, outcome } = event;
      if (expected === null && call.f !== plan.f) return this.#with({ reads: next, done: { call, before: done } });
      if (expected !== null && call.f === plan.f && !plan.shows(outcome.value, expected.get(call.key) ?? []))
        return this.#with({ reads: next, unsettled: new Set(unsettled).add(call.key) });
    }
    // Retry after a failed read too. Otherwise an earlier stale read would count as that node's last one.
    if (event.kind === 'complete' && event.outcome.type !== 'ok' && expected !== null && event.call.f === plan.f)
      return this.#with({ reads: next, unsettled: new Set(unsettled).add(event.call.key) });
    return next === reads ? this : this.#with({ reads: next });
  }

  #with(change: Partial<State>): SettledReads {
    return new SettledReads({ ...this.#state, ...change });
  }
}

function callsByKey(last: CallList | null): ReadonlyMap<string, readonly Call[]> {
  const calls = new Map<string, Call[]>();
  for (let done = last; done !== null; done = done.before) {
    const known = calls.get(done.call.key);
    if (known === undefined) calls.set(done.call.key, [done.call]);
    else known.push(done.call);
  }
  return calls;
}
