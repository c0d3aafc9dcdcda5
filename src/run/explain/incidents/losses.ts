/**
 * Decides which lost writes disappeared together, and when. The history shows only that a write disappeared between the
 * last time that its data was seen and the first read that missed it. That can be most of the run, because a workload
 * reads its old keys only at the end.
 */
import { type Operation, effectsOf, operationsByKey } from 'knossos-ts';
import type { Interval, Wipe } from '../../../report/incident.ts';
import type { LoggedFault } from '../../judge/fault-log.ts';
import { hasWritten } from '../../judge/fault-reports.ts';
import { valueId } from '../../judge/value-id.ts';
import { type MissedWrite, valueWritten, valuesRead } from './stale-reads.ts';

/** A write that no later read shows. It disappeared within the interval, and `read` is the first read that missed it. */
export interface LostWrite extends MissedWrite, Interval {
  /** Set if the data had been stable: it had outlasted `settleTime` without any fault. */
  readonly wasStable?: true;
  /** Set if the write was lost together with stable data, and has the interval of that loss. */
  readonly isWithStable?: true;
}

/**
 * Data counts as stable once it has existed for this many nanoseconds while no fault was active. A healthy cluster
 * replicates a write in much less time, so lag is an unlikely explanation for the loss of such data.
 */
const settleTime = 2e9;

/**
 * Marks the stable writes, and narrows the intervals of the writes that were probably lost with them. Stable writes
 * with overlapping intervals count as one loss, within the intersection of those intervals. Any other write joins that
 * loss if its own interval includes all faults of that intersection. The latest writes of a deposed primary thus stay apart.
 */
export function narrowLosses(
  lost: readonly LostWrite[],
  faults: readonly LoggedFault[],
  isFromDeposed: (write: Operation) => boolean,
): readonly LostWrite[] {
  const calm = listCalmPeriods(faults);
  const marked = lost.map((one): LostWrite => {
    const since = one.write.completedAt;
    const until = Math.min(one.read.invokedAt, Math.max(one.from, since + settleTime));
    const lasts = ({ from, to }: Interval): boolean => Math.min(to, until) - Math.max(from, since) >= settleTime;
    return calm.some(lasts) && !isFromDeposed(one.write) ? { ...one, wasStable: true } : one;
  });
  const common: { from: number; readonly to: number }[] = [];
  for (const { from, to } of marked.filter(({ wasStable }) => wasStable).toSorted((one, other) => one.to - other.to)) {
    const last = common.at(-1);
    if (last !== undefined && from <= last.to) last.from = Math.max(last.from, from);
    else common.push({ from, to });
  }
  const losses = common.map((loss) => ({
    ...loss,
    lastFaultAt: faults.findLast(({ begunAt }) => begunAt <= loss.to)?.begunAt ?? 0,
  }));
  return marked.map((one) => {
    const shared = losses.findLast(
      ({ from, lastFaultAt }) => one.from <= from && one.to >= Math.max(from, lastFaultAt),
    );
    return shared === undefined
      ? one
      : { ...one, from: shared.from, to: Math.min(one.to, shared.to), isWithStable: true };
  });
}

/** Returns the periods of at least `settleTime` in which none of the faults, which are sorted by start, was active. */
function listCalmPeriods(faults: readonly LoggedFault[]): readonly Interval[] {
  let from = 0;
  return [...faults, { begunAt: Infinity, endedAt: null }].flatMap(({ begunAt: to, endedAt }) => {
    const period = { from, to };
    from = Math.max(from, endedAt ?? Infinity);
    return period.to - period.from >= settleTime ? period : [];
  });
}

/**
 * Returns the wipe that `loss` was part of, if any. `operations` are those of its replication group, and `lost` has all
 * lost writes of the run. After a wipe, no key shows or ends with a value from before it. Most keys must also have been found
 * empty, because a key that is overwritten before it is read shows nothing either way.
 */
export function findWipe(
  loss: Interval,
  lost: readonly LostWrite[],
  operations: readonly Operation[],
): Wipe | undefined {
  const harmed = new Set(lost.map(({ write }) => valueId(write.key)));
  let [keys, emptyKeys] = [0, 0];
  for (const own of operationsByKey(operations)) {
    const old = new Set(own.filter((one) => hasWritten(one) && one.completedAt <= loss.from).map(valueWritten));
    old.delete(valueId(null));
    const showsOld = (one: Operation): boolean => valuesRead(one).some((value) => old.has(value));
    const later = own.filter(({ type, completedAt }) => type === 'ok' && completedAt >= loss.from);
    if (later.some((one) => (one.completedAt >= loss.to || one === later.at(-1)) && showsOld(one))) return undefined;
    const isEmpty = (one: Operation): boolean =>
      effectsOf(one).readOnly && (one.output === null || (Array.isArray(one.output) && !showsOld(one)));
    // A key that is newer than the last evidence of the data counts only if it ended empty.
    const wasEmptied = harmed.has(valueId(own[0]?.key ?? null)) && later.slice(old.size > 0 ? 0 : -1).some(isEmpty);
    keys += Number(old.size > 0 || wasEmptied);
    emptyKeys += Number(wasEmptied);
  }
  return emptyKeys >= 2 && 2 * emptyKeys > keys ? { keys, emptyKeys } : undefined;
}
