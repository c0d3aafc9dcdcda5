/** Finds when a stall started. The harness detects a stall only at a deadline, often long after the first symptom. */
import type { Operation } from 'knossos-ts';
import { groupBy } from '../../../core/group-by.ts';
import type { Interval } from '../../../report/incident.ts';
import { listGaps } from '../../facts/outages.ts';
import { valueId } from '../../facts/value-id.ts';

export interface Stall {
  /** Names the stalled operations: `write`, or `read on key k1`. */
  readonly name: string;
  /** When the stalled operations last succeeded, in nanoseconds. */
  readonly lastSuccess: number;
  /** When the first stalled operation became overdue, that is, had taken longer than a typical success. */
  readonly onset: number;
}

/**
 * Returns the earliest stall among the operations of one function, or of one function on one key. `phase` is the period
 * in which the harness waited for progress. Returns null if every kind of operation succeeded in that period.
 */
export function findStall(all: readonly Operation[], phase: Interval): Stall | null {
  const operations = all.filter(({ invokedAt }) => invokedAt <= phase.to);
  const latencies = Float64Array.from(
    operations.filter(({ type }) => type === 'ok'),
    ({ invokedAt, completedAt }) => completedAt - invokedAt,
  ).toSorted();
  const typical = latencies[latencies.length >> 1] ?? 0;
  // Workloads stop using old keys, so a key counts as stalled only if it was tried during the phase.
  const tried = [...groupBy(operations, ({ f, key }) => `${f} ${valueId(key)}`).values()].filter(
    (group) => (group.at(-1)?.invokedAt ?? 0) >= phase.from,
  );
  const byFunction = [...groupBy(operations, ({ f }) => f).values()];
  const stalls = [...byFunction, ...tried].flatMap((group, index): Stall[] => {
    const gap = [...listGaps(group)].find(({ until }) => until > phase.to);
    if (gap === undefined || gap.since >= phase.from) return [];
    const { since, lastInvoked } = gap;
    const first = group.find(({ invokedAt }) => invokedAt > lastInvoked);
    if (first === undefined) return [];
    const onset = Math.min(phase.to, Math.max(since, first.invokedAt + typical));
    const { f, key } = first;
    const name = index < byFunction.length ? f : `${f} on key ${typeof key === 'string' ? key : valueId(key)}`;
    return [{ name, lastSuccess: since === -Infinity ? first.invokedAt : since, onset }];
  });
  return stalls.reduce<Stall | null>((best, one) => (best === null || one.onset < best.onset ? one : best), null);
}
