/**
 * Decides how serious a loss of writes was: whether the data had been stable (see `settleTime`), and whether every key
 * was lost at once, which is called a wipe. The history shows only that a write disappeared between the last time that
 * its data was seen and the first read that missed it. That interval can span most of the run, because a workload reads
 * its old keys only at the end.
 */
import { type Operation, effectsOf, operationsByKey } from 'knossos-ts';
import { findFirstIndex } from '../../core/binary-search.ts';
import type { Interval, Wipe } from '../../report/incident.ts';
import type { LoggedFault } from './fault-log.ts';
import { hasWritten } from './writes.ts';
import { valueId } from './value-id.ts';
import { type MissedWrite, valueWritten, valuesRead } from './stale-reads.ts';

/**
 * A write that no later read shows. It disappeared within the interval, and `read` is the first read that missed it.
 */
export interface LostWrite extends MissedWrite, Interval {
  /** Set if the data had survived a fault-free period of `settleTime` before it was lost. */
  readonly wasStable?: true;
  /** Set if the write was lost in a wipe. The interval is then that of the wipe. */
  readonly wipe?: Wipe;
  /** In a wipe, the first read that missed any of its writes. */
  readonly firstMiss?: Operation;
}

/** Whether the loss hit stable data (see `settleTime`), or was part of a wipe that lost all keys at once. */
export const isSevere = (loss: LostWrite | undefined): boolean => loss?.wasStable === true || loss?.wipe !== undefined;

/** What is known about the replication group that lost the writes. */
export interface LossContext {
  readonly operations: readonly Operation[];
  /** Sorted by start. */
  readonly faults: readonly LoggedFault[];
  readonly isFromDeposed: (write: Operation) => boolean;
}

/**
 * Data counts as stable once it has existed for this many nanoseconds while no fault was active. A healthy cluster
 * replicates a write in much less time, so lag is an unlikely explanation for the loss of such data.
 */
const settleTime = 2e9;

/** Each check for a wipe reads the whole history, so only the first few losses get one. */
const maxWipeChecks = 20;

/**
 * Sets `wasStable` and `wipe` on the lost writes. A wipe is the loss of all keys at once. Each write disappeared within
 * a known interval, so a wipe is found in three steps:
 * 1. Find where the intervals of the stable writes overlap. If no write is stable, use all lost writes.
 * 2. Date the wipe to the last fault that starts in the overlap. Without such a fault, use the start of the overlap.
 * 3. Assign a write to the wipe if the write's interval includes that time. This excludes a deposed primary's last
 *    writes, which were lost earlier.
 */
export function assessLosses(lost: readonly LostWrite[], context: LossContext): readonly LostWrite[] {
  const { faults, isFromDeposed } = context;
  const calm = listCalmPeriods(faults);
  const marked = lost.map((one): LostWrite => {
    const since = one.write.completedAt;
    const period = calm[findFirstIndex(calm.length, (index) => (calm[index] as Interval).to >= since + settleTime)];
    const settledAt = Math.max(since, period?.from ?? Infinity) + settleTime;
    return settledAt <= one.from && !isFromDeposed(one.write) ? { ...one, wasStable: true } : one;
  });
  const stable = marked.filter(({ wasStable }) => wasStable);
  const wiped = new Map<LostWrite, LostWrite>();
  for (const loss of intersect(stable.length > 0 ? stable : marked).slice(0, maxWipeChecks)) {
    const latest = Math.max(loss.from, faults.findLast(({ begunAt }) => begunAt <= loss.to)?.begunAt ?? 0);
    const overlapping = marked.filter(({ from, to }) => from <= loss.to && to >= loss.from);
    const wipe = findWipe(loss, latest, overlapping, context.operations);
    if (wipe === undefined) continue;
    const members = overlapping.filter(({ from, to }) => from <= latest && to >= latest);
    const from = members.reduce((last, one) => Math.max(last, one.from), loss.from);
    const { to, read } = members.reduce((first, one) => (one.to < first.to ? one : first));
    for (const one of members) wiped.set(one, { ...one, from, to, wipe, firstMiss: read });
  }
  return marked.map((one) => wiped.get(one) ?? one);
}

/** Divides intervals into as few overlapping sets as possible, and returns the intersection of each set. */
function intersect(intervals: readonly Interval[]): readonly Interval[] {
  const common: { from: number; readonly to: number }[] = [];
  for (const { from, to } of intervals.toSorted((one, other) => one.to - other.to)) {
    const last = common.at(-1);
    if (last !== undefined && from <= last.to) last.from = Math.max(last.from, from);
    else common.push({ from, to });
  }
  return common;
}

/** Returns the periods of at least `settleTime` in which no fault was active. */
function listCalmPeriods(faults: readonly LoggedFault[]): readonly Interval[] {
  let from = 0;
  return [...faults, { begunAt: Infinity, endedAt: null }].flatMap(({ begunAt: to, endedAt }) => {
    const period = { from, to };
    from = Math.max(from, endedAt ?? Infinity);
    return period.to - period.from >= settleTime ? period : [];
  });
}

/**
 * Detects a wipe: the loss of all keys at once, within the interval `loss`. `latest` is the start of the last fault in
 * that interval. Both conditions must hold:
 * - No value from before `latest` survives the interval.
 * - Most keys were found empty. An overwritten key is no evidence, because its old value would be gone anyway.
 */
function findWipe(
  loss: Interval,
  latest: number,
  lost: readonly LostWrite[],
  operations: readonly Operation[],
): Wipe | undefined {
  const harmed = new Set(lost.map(({ write }) => valueId(write.key)));
  let keys = 0;
  let emptyKeys = 0;
  for (const own of harmed.size < 2 ? [] : operationsByKey(operations)) {
    const old = new Set(own.filter((one) => hasWritten(one) && one.completedAt <= latest).map(valueWritten));
    old.delete(valueId(null));
    if (old.size === 0) continue;
    const showsOld = (one: Operation): boolean => valuesRead(one).some((value) => old.has(value));
    const later = own.filter(({ type, completedAt }) => type === 'ok' && completedAt >= loss.from);
    if (later.some((one) => (one.completedAt >= loss.to || one === later.at(-1)) && showsOld(one))) return undefined;
    const isEmpty = (one: Operation): boolean =>
      effectsOf(one).readOnly && (one.output === null || (Array.isArray(one.output) && !showsOld(one)));
    const isHarmed = harmed.has(valueId(own[0]?.key ?? null));
    const wasEmpty = later.some(isEmpty);
    // Skip an empty key that has no write in `lost`. A delete or an earlier loss emptied it.
    if (isHarmed || !wasEmpty) keys++;
    if (isHarmed && wasEmpty) emptyKeys++;
  }
  return emptyKeys >= 2 && 2 * emptyKeys > keys ? { keys, emptyKeys } : undefined;
}
