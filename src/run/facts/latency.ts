/** Measures the latency of each function from a run's history. */
import { type HistoryEvent, pairOperations } from 'knossos-ts';
import { groupBy } from '../../core/group-by.ts';
import { quantile } from '../../core/quantile.ts';
import { type Duration, nanoseconds } from '../../core/time.ts';
import { mainPhaseStart, marksOf } from '../history/marks.ts';

export interface Latency {
  readonly median: Duration;
  readonly p99: Duration;
  /** The fraction of the calls that succeeded. Latency is measured only for those calls. */
  readonly okFraction: number;
}

/**
 * Returns the latency of the successful calls of `f`, or null if there was none. Calls within `warmUp` after the start
 * of the main phase do not count.
 */
export function measureLatency(events: readonly HistoryEvent[], f: string, warmUp: Duration): Latency | null {
  const from = (mainPhaseStart(marksOf(events)) ?? 0) + warmUp;
  const calls = pairOperations(events).filter((one) => one.f === f && one.invokedAt >= from);
  const sorted = calls
    .filter(({ type }) => type === 'ok')
    .map(({ invokedAt, completedAt }) => completedAt - invokedAt)
    .toSorted((one, other) => one - other);
  const median = quantile(sorted, 0.5);
  const p99 = quantile(sorted, 0.99);
  if (median === null || p99 === null) return null;
  return { median: nanoseconds(median), p99: nanoseconds(p99), okFraction: sorted.length / calls.length };
}

/** The number of successful calls needed to measure a function. With fewer, one election could delay every call. */
const minSuccesses = 4;

/**
 * Finds the minimum latency of each function, and returns the largest minimum. Returns 0 if too few calls succeeded.
 */
export function measureBestLatency(histories: readonly (readonly HistoryEvent[])[]): Duration {
  const successes = histories.flatMap((events) => pairOperations(events)).filter(({ type }) => type === 'ok');
  const fastest = [...groupBy(successes, ({ f }) => f).values()]
    .filter(({ length }) => length >= minSuccesses)
    .map((calls) => Math.min(...calls.map(({ invokedAt, completedAt }) => completedAt - invokedAt)));
  return nanoseconds(Math.max(0, ...fastest));
}
