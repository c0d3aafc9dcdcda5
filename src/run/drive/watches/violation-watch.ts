/**
 * Checks each key while the run is in progress, so that the run can stop at the first violation. This is sound because
 * later events cannot undo a violation. Expensive checks time out here and are left to the final analysis.
 */
import { HistoryError, type HistoryEvent, checkSync, consistencyModels } from 'knossos-ts';
import { traitsOf } from '../../../core/environment-traits.ts';
import { type Duration, type Instant, seconds, since } from '../../../core/time.ts';
import type { Guarantee } from '../../../protocol/guarantees.ts';
import { listModels } from '../../../report/reasons.ts';
import { isEnforceable, keyType, uncoveredBy } from '../../plan/checkable-claims.ts';
import { type Test, claimsOf } from '../../plan/plan.ts';
import { checkTransactionModels } from '../../judge/models/transactions.ts';

/** A key that has been idle for this long is checked, even if it has only a few new events. */
const checkAfterIdle = seconds(1);
/** A key that has been idle for this long is evicted. Its events are reloaded from the history if it is used again. */
const evictAfterIdle = seconds(60);
/** The minimum number of events before a key that is still active is checked. */
const minEvents = 16;
/**
 * Time limits in milliseconds, for one key and for all keys that are due at once. Simulations get generous limits,
 * because they must be reproducible and do not run in real time.
 */
const realTimeLimits = { perKey: 50, together: 30 };
const simulationLimits = { perKey: 2_000, together: Infinity };

interface Watched {
  readonly events: HistoryEvent[];
  /** The number of events that have been checked. */
  judged: number;
  changedAt: Instant;
}

type Judge = (events: readonly HistoryEvent[], limit: number) => boolean;

export class ViolationWatch {
  /** Null if the run does not stop early, or if no claim can be checked before the run ends. */
  readonly #judge: Judge | null;
  readonly #limits: typeof realTimeLimits;
  /** The keys that have unchecked events. */
  readonly #open = new Map<HistoryEvent['key'], Watched>();
  readonly #all = new Map<HistoryEvent['key'], Watched>();
  /** The fully checked keys, in the order in which they were checked. */
  readonly #judged = new Map<HistoryEvent['key'], Watched>();
  /** The history indexes of the events of each evicted key. */
  readonly #evicted = new Map<HistoryEvent['key'], Int32Array>();
  readonly #history: () => readonly HistoryEvent[];
  #isViolated = false;

  /** `history` returns all events recorded so far. */
  constructor(test: Test, history: () => readonly HistoryEvent[]) {
    this.#history = history;
    this.#judge = test.plan.stopsEarly === true ? createJudge(test) : null;
    this.#limits = traitsOf(test.plan.environment).hasVirtualTime ? simulationLimits : realTimeLimits;
  }

  /** Records a client event. */
  note(event: HistoryEvent, now: Instant): void {
    if (this.#judge === null) return;
    const { key } = event;
    const watched = this.#all.get(key) ?? this.#reload(key, now);
    watched.events.push(event);
    watched.changedAt = now;
    this.#all.set(key, watched);
    this.#open.set(key, watched);
    this.#judged.delete(key);
  }

  /** Checks the keys that are due and returns whether a violation has been found. Call this periodically. */
  isViolated(now: Instant): boolean {
    const startedAt = performance.now();
    for (const [key, watched] of this.#open) {
      if (this.#isViolated || performance.now() - startedAt > this.#limits.together) break;
      if (!isDue(watched, since(watched.changedAt, now))) continue;
      watched.judged = watched.events.length;
      this.#open.delete(key);
      this.#judged.set(key, watched);
      this.#isViolated = this.#judge?.(watched.events, this.#limits.perKey) === true;
    }
    this.#evict(now);
    return this.#isViolated;
  }

  #evict(now: Instant): void {
    for (const [key, { events, changedAt }] of this.#judged) {
      if (since(changedAt, now) < evictAfterIdle) return;
      this.#judged.delete(key);
      this.#all.delete(key);
      this.#evicted.set(
        key,
        Int32Array.from(events, ({ index }) => index),
      );
    }
  }

  #reload(key: HistoryEvent['key'], now: Instant): Watched {
    const indexes = this.#evicted.get(key);
    if (indexes === undefined) return { events: [], judged: 0, changedAt: now };
    this.#evicted.delete(key);
    const history = this.#history();
    const events = Array.from(indexes, (index) => history[index] as HistoryEvent);
    return { events, judged: events.length, changedAt: now };
  }
}

/**
 * An active key is checked again only when its number of events has doubled, so the total number of events checked
 * stays linear.
 */
const isDue = ({ events, judged }: Watched, idle: Duration): boolean =>
  events.length >= Math.max(minEvents, 2 * judged) || idle >= checkAfterIdle;

/** Returns the claimed models that can be checked during the run, one key at a time. */
function listWatched(test: Test): readonly Guarantee[] {
  const { workload } = test;
  const claimed = claimsOf(test).flatMap((claim) => (uncoveredBy(claim, test).length === 0 ? claim.model : []));
  if (claimed.includes('linearizable') && keyType(workload) !== undefined) return ['linearizable'];
  return [...checkTransactionModels(claimed, workload, [], 1).keys()];
}

/** Returns a remark on the claims whose violation does not end a run with `--stop-early`. */
export function stopEarlyRemarks(test: Test): readonly string[] {
  if (test.plan.stopsEarly !== true) return [];
  const watched = listWatched(test);
  // A violation of a weaker model also violates linearizability, so it stops the run too.
  const implied: readonly Guarantee[] = watched.includes('linearizable') ? consistencyModels : watched;
  const unwatched = claimsOf(test).filter((claim) => isEnforceable(claim, test) && !implied.includes(claim.model));
  const models = listModels([...new Set(unwatched.map(({ model }) => model))]);
  return unwatched.length === 0
    ? []
    : [`--stop-early cannot watch ${models}, which harness checks only after the run.`];
}

function createJudge(test: Test): Judge | null {
  const { workload } = test;
  const claimed = listWatched(test);
  const model = keyType(workload);
  if (claimed.length === 0) return null;
  if (claimed.includes('linearizable') && model !== undefined)
    return (events, limit) =>
      findsViolation(
        () => checkSync(events, { model, ties: 'ordered', budget: { milliseconds: limit } }).verdict.valid,
      );
  return (events, limit) =>
    findsViolation(
      () =>
        ![...checkTransactionModels(claimed, workload, events, limit).values()].some(({ valid }) => valid === false),
    );
}

/** Whether the check finds a violation. A malformed history is ignored here; the final analysis reports it. */
function findsViolation(judge: () => boolean | 'unknown'): boolean {
  try {
    return judge() === false;
  } catch (error) {
    if (error instanceof HistoryError) return false;
    throw error;
  }
}
