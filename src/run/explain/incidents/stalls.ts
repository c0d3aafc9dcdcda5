/** Finds when a stall started. The harness detects a stall only at a deadline, often long after the first symptom. */
import type { Operation } from 'knossos-ts';
import { groupBy } from '../../../core/group-by.ts';
import { nameFunction } from '../../../core/store-commands.ts';
import type { Interval } from '../../../report/incident.ts';
import { callsIn, listGaps } from '../../facts/outages.ts';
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
 *
 * If all operations have stalled, the stall starts at the last success, unless some had evidently stalled before it.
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
  const findStart = (group: readonly Operation[]): Omit<Stall, 'name'> | undefined => {
    const gap = [...listGaps(group)].find(({ until }) => until > phase.to);
    if (gap === undefined || gap.since >= phase.from) return undefined;
    const { since, lastInvoked } = gap;
    const first = group.find(({ invokedAt }) => invokedAt > lastInvoked);
    if (first === undefined) return undefined;
    const onset = Math.min(phase.to, Math.max(since, first.invokedAt + typical));
    return { lastSuccess: since === -Infinity ? first.invokedAt : since, onset };
  };
  const total = findStart(operations);
  const stalls = [...byFunction, ...tried].flatMap((group, index): Stall[] => {
    const own = findStart(group);
    if (own === undefined) return [];
    const { f, key } = group[0];
    const name =
      index < byFunction.length ? nameFunction(f) : `${f} on key ${typeof key === 'string' ? key : valueId(key)}`;
    const isOwn =
      total === undefined || hasStalledIn({ from: own.lastSuccess, to: total.lastSuccess }, group, operations);
    return [{ name, ...(isOwn ? own : total) }];
  });
  return stalls.reduce<Stall | null>((best, one) => (best === null || one.onset < best.onset ? one : best), null);
}

/** A series of failed calls shows a stall if it is less likely than this to occur by chance. */
const maxChance = 0.001;

/**
 * Whether the calls of `group` failed too often in the interval for chance, given how often the other calls failed. A
 * few calls on one key often fail in a row, for example during an earlier fault or because they reach followers.
 */
function hasStalledIn(interval: Interval, group: readonly Operation[], all: readonly Operation[]): boolean {
  const own = new Set(callsIn(group, interval));
  const others = callsIn(all, interval).filter((one) => !own.has(one));
  const failed = others.filter(({ type }) => type !== 'ok').length;
  return others.length > 0 && (failed / others.length) ** own.size < maxChance;
}
