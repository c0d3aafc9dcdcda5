/** Measures what clients saw during each fault and after it: the recovery time and the data loss. */
import { type Operation, effectsOf } from 'knossos-ts';
import { findFirstIndex } from '../../core/binary-search.ts';
import type { FaultImpact } from '../../report/run-report.ts';
import type { MissedWrites } from '../explain/incidents/missed-writes.ts';
import type { MarkEvent } from '../results/marks.ts';
import type { LoggedFault } from './fault-log.ts';
import { hasWritten } from './fault-reports.ts';

export interface ImpactInput {
  readonly faults: readonly LoggedFault[];
  readonly operations: readonly Operation[];
  readonly marks: readonly MarkEvent[];
  /** Null if the workload's reads cannot be traced to writes. */
  readonly missed: MissedWrites | null;
}

/** Returns one entry per fault. A fault's period lasts until the first fault that starts after its end. */
export function measureImpacts({ faults, operations, marks, missed }: ImpactInput): readonly FaultImpact[] {
  const written = Float64Array.from(operations.filter(hasWritten), ({ completedAt }) => completedAt).toSorted();
  const finalFrom = marks.find(({ mark }) => mark.mark === 'phase' && mark.phase === 'final')?.index ?? Infinity;
  const lastTry = operations.findLast((one) => one.called < finalFrom && effectsOf(one).attempts.length > 0)?.invokedAt;
  const leaders = marks.flatMap(({ at, mark }) => (mark.mark === 'leader' ? { ...mark, at } : []));
  const takeovers = leaders.filter(
    ({ node, group }, index) =>
      (leaders.findLast((one, at) => at < index && one.group === group)?.node ?? node) !== node,
  );
  const [stale, lost] = [missed?.stale.map(({ read }) => read.invokedAt), missed?.lost.map(({ at }) => at)];
  return faults.map(({ begunAt: from, endedAt }) => {
    const next = findFirstIndex(faults.length, (at) => (faults[at] as LoggedFault).begunAt > (endedAt ?? Infinity));
    const to = faults[next]?.begunAt ?? Infinity;
    const count = (times: readonly number[] | undefined): number | null =>
      times === undefined ? null : countBefore(times, to) - countBefore(times, from);
    return {
      newLeaders:
        leaders.length === 0 ? null : takeovers.flatMap(({ at, node }) => (at >= from && at < to ? node : [])),
      writeGap: lastTry === undefined || lastTry <= from ? null : findLongestGap(written, from, Math.min(to, lastTry)),
      lostWrites: count(lost),
      staleReads: count(stale),
    };
  });
}

const countBefore = (sorted: ArrayLike<number>, time: number): number =>
  findFirstIndex(sorted.length, (index) => (sorted[index] as number) >= time);

function findLongestGap(written: Float64Array, from: number, to: number): FaultImpact['writeGap'] {
  let [longest, last] = [0, from];
  for (const at of written.subarray(countBefore(written, from), countBefore(written, to)))
    [longest, last] = [Math.max(longest, at - last), at];
  return to - last > longest ? { length: to - last, hasEnded: false } : { length: longest, hasEnded: true };
}
