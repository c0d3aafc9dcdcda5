/**
 * Final reads that are repeated until they show every acknowledged update, or until a timeout. A store that is not
 * linearizable may need this time for its replicas to converge. An update that is still missing after the timeout
 * counts as lost.
 */
import { groupBy } from '../core/group-by.ts';
import type { Json } from '../core/json.ts';
import { type Duration, type Instant, milliseconds, nanoseconds, plus, seconds, since } from '../core/time.ts';
import type { Call } from '../protocol/client.ts';
import { type FinalReadsPlan, finalReads, readEverywhere } from './final-reads.ts';
import type { Generator, GeneratorContext, GeneratorEvent, GeneratorStep } from './generator.ts';

/** How long to keep repeating reads by default. Shorter than the harness's timeout for the final phase. */
export const defaultSettleTimeout: Duration = seconds(25);
/** The initial backoff between passes. It doubles after each pass. */
const initialBackoff = milliseconds(100);
const maxBackoff = seconds(2);

/**
 * The shortest pause between two polls after waiting for this long. It is 0 for the first half minute. It then grows with
 * the wait, so that waiting ten times as long takes only 36 more polls.
 */
export const longWaitPause = (waited: number): number => (waited < seconds(30) ? 0 : Math.round(waited / 15));

export interface SettledReadsPlan extends FinalReadsPlan, Pick<RepeatPlan, 'timeout'> {
  readonly f: string;
  /**
   * Whether the result of a read reflects all of `calls`, which are the successful updates of the key that was read.
   */
  readonly shows: (read: Json, calls: readonly Call[]) => boolean;
}

export const settledReads = (plan: SettledReadsPlan): Generator =>
  repeatReads({
    f: plan.f,
    timeout: plan.timeout,
    firstPass: finalReads(plan),
    expect(completions) {
      const updates = completions.filter(({ call, outcome }) => call.f !== plan.f && outcome.type === 'ok');
      const byKey = groupBy(
        updates.map(({ call }) => call),
        ({ key }) => key,
      );
      return (read, key) => plan.shows(read, byKey.get(key) ?? []);
    },
  });

export type Completion = Extract<GeneratorEvent, { kind: 'complete' }>;

/** Whether the result of a read of `key` is final, so that the read need not be repeated. */
export type IsSettled = (read: Json, key: string) => boolean;

interface RepeatPlan {
  readonly f: string;
  /** Default: `defaultSettleTimeout`. */
  readonly timeout?: Duration | undefined;
  /** The first pass of reads. Any wait before its first read counts toward the timeout. */
  readonly firstPass: Generator;
  /**
   * Returns the predicate that judges the reads of a pass. Called before each pass with all completions so far, newest
   * first.
   */
  readonly expect: (completions: readonly Completion[]) => IsSettled;
}

/**
 * Runs the first pass of reads. Then rereads, at every node, each key whose read failed or missed an update, until no
 * such key is left.
 */
export const repeatReads = (plan: RepeatPlan): Generator =>
  new SettledReads({
    plan,
    done: null,
    reads: plan.firstPass,
    startedAt: null,
    backoff: initialBackoff,
    resumeAt: null,
    isSettled: null,
    unsettled: new Set(),
  });

/** An immutable linked list, so that adding a completion takes constant time. */
export interface Completions {
  readonly event: Completion;
  readonly before: Completions | null;
}

interface State {
  readonly plan: RepeatPlan;
  readonly done: Completions | null;
  /** The reads of the current pass. */
  readonly reads: Generator;
  /** When the first pass started. Null in the main phase. */
  readonly startedAt: Instant | null;
  readonly backoff: Duration;
  /** When the next pass starts. Null during a pass. */
  readonly resumeAt: Instant | null;
  /** Judges the reads of the current pass. Null in the main phase. */
  readonly isSettled: IsSettled | null;
  /** The keys for which a read in this pass failed or missed an update. */
  readonly unsettled: ReadonlySet<string>;
}

class SettledReads implements Generator {
  readonly #state: State;

  constructor(state: State) {
    this.#state = state;
  }

  next(context: GeneratorContext): GeneratorStep {
    const { done, startedAt, resumeAt, unsettled, plan } = this.#state;
    if (startedAt === null)
      return this.#with({ startedAt: context.now, isSettled: plan.expect(toArray(done)) }).next(context);
    if (resumeAt !== null) {
      if (context.now < resumeAt) return { kind: 'wait', until: resumeAt, rest: this };
      const calls = [...unsettled].map((key): Call => ({ f: plan.f, key, value: null }));
      const reads = readEverywhere(calls, 0);
      const isSettled = plan.expect(toArray(done));
      return this.#with({ resumeAt: null, unsettled: new Set(), reads, isSettled }).next(context);
    }
    const step = this.#state.reads.next(context);
    if (step.kind !== 'done') return { ...step, rest: this.#with({ reads: step.rest }) };
    const waited = since(startedAt, context.now);
    const { timeout = defaultSettleTimeout } = plan;
    if (unsettled.size === 0 || waited >= timeout) return step;
    const pause = nanoseconds(Math.max(this.#state.backoff, Math.min(longWaitPause(waited), timeout - waited)));
    const backoff = nanoseconds(Math.min(2 * this.#state.backoff, maxBackoff));
    return this.#with({ backoff, resumeAt: plus(context.now, pause) }).next(context);
  }

  update(event: GeneratorEvent): Generator {
    const { plan, done, reads, isSettled, unsettled } = this.#state;
    const next = reads.update?.(event) ?? reads;
    if (event.kind !== 'complete') return next === reads ? this : this.#with({ reads: next });
    const { call, outcome } = event;
    // Retry after a failed read too. Otherwise an earlier stale read would count as the node's last read of the key.
    const mustRepeat =
      isSettled !== null && call.f === plan.f && (outcome.type !== 'ok' || !isSettled(outcome.value, call.key));
    return this.#with({
      reads: next,
      done: { event, before: done },
      unsettled: mustRepeat ? new Set(unsettled).add(call.key) : unsettled,
    });
  }

  #with(change: Partial<State>): SettledReads {
    return new SettledReads({ ...this.#state, ...change });
  }
}

function toArray(last: Completions | null): readonly Completion[] {
  const events: Completion[] = [];
  for (let done = last; done !== null; done = done.before) events.push(done.event);
  return events;
}
