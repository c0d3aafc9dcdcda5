/** Measures what clients saw during each fault and after it: the recovery time and the data loss. */
import type { Operation } from 'knossos-ts';
import { findFirstIndex } from '../../core/binary-search.ts';
import type { FaultImpact } from '../../report/run-report.ts';
import type { MissedWrites } from '../explain/incidents/missed-writes.ts';
import type { MarkEvent } from '../results/marks.ts';
import type { LoggedFault } from './fault-log.ts';
import { countServed, isUpdate } from './fault-reports.ts';
import { type Span, Spans } from './spans.ts';

export interface ImpactInput {
  /** The faults, with the ends that the timeline shows. */
  readonly faults: readonly LoggedFault[];
  readonly operations: readonly Operation[];
  readonly marks: readonly MarkEvent[];
  /** Null if the workload's reads cannot be traced to writes. */
  readonly missed: MissedWrites | null;
}

/**
 * Returns the impact of each fault. The measured period starts with the fault, and continues past its end until another
 * fault starts.
 */
export function measureImpacts({ faults, operations, marks, missed }: ImpactInput): readonly FaultImpact[] {
  const final = marks.find(({ mark }) => mark.mark === 'phase' && mark.phase === 'final') ?? marks.at(-1);
  const updates = operations.filter((one) => one.called < (final?.index ?? Infinity) && isUpdate(one));
  const succeeded = updates.filter((one) => one.type === 'ok');
  const written = Float64Array.from(succeeded, ({ completedAt }) => completedAt).toSorted();
  // Measure gaps between writes until the last attempted write ended. Stopping at its invocation would cut an outage
  // short, because blocked clients make no further calls.
  const lastTry = updates.reduce((last, { completedAt }) => Math.max(last, Math.min(completedAt, final?.at ?? 0)), 0);
  const takeovers = findTakeovers(marks);
  const takeoverTimes = takeovers?.map(({ at }) => at) ?? [];
  const stale = missed?.stale.map(({ read }) => read.invokedAt);
  const lostIn = missed && countLosses(missed.lost, faults);
  const servedIn = countServed(faults, operations);
  return faults.map((fault) => {
    const { begunAt: from, endedAt } = fault;
    const next = findFirstIndex(faults.length, (at) => (faults[at] as LoggedFault).begunAt > (endedAt ?? Infinity));
    const to = faults[next]?.begunAt ?? Infinity;
    const { reads, writes } = servedIn({ from, to: endedAt ?? Infinity });
    return {
      until: faults[next]?.begunAt ?? null,
      served: { reads, writes },
      newLeaders:
        takeovers?.slice(countBefore(takeoverTimes, from), countBefore(takeoverTimes, to)).map(({ node }) => node) ??
        null,
      writeGap: lastTry <= from ? null : findLongestGap(written, from, Math.min(to, lastTry + 1)),
      lostWrites: lostIn && lostIn(fault, to),
      staleReads: stale === undefined ? null : countBefore(stale, to) - countBefore(stale, from),
    };
  });
}

/**
 * Returns a function that counts the losses whose interval overlaps a fault. A loss that overlaps no fault counts for
 * the faults whose measured period, which lasts until `until`, includes its end.
 */
function countLosses(
  lost: readonly Span[],
  faults: readonly LoggedFault[],
): (fault: LoggedFault, until: number) => number {
  const spans = new Spans(faults.map(({ begunAt, endedAt }) => ({ from: begunAt, to: endedAt ?? Infinity })));
  const unexplained = lost.filter(({ from, to }) => !spans.has(to, from));
  const [starts, ends, others] = [sortEdges(lost, 'from'), sortEdges(lost, 'to'), sortEdges(unexplained, 'to')];
  return ({ begunAt, endedAt }, until) =>
    countBefore(starts, endedAt ?? Infinity) -
    countBefore(ends, begunAt + 1) +
    countBefore(others, until) -
    countBefore(others, begunAt + 1);
}

const sortEdges = (some: readonly Span[], edge: keyof Span): Float64Array =>
  Float64Array.from(some, (one) => one[edge]).toSorted();

/** Returns the time and the new leader of each leader change. Returns null if no leader was ever seen. */
function findTakeovers(marks: readonly MarkEvent[]): readonly { readonly at: number; readonly node: string }[] | null {
  const leaders = new Map<string | undefined, string>();
  const takeovers = marks.flatMap(({ at, mark }) => {
    if (mark.mark !== 'leader') return [];
    const previous = leaders.get(mark.group) ?? mark.node;
    leaders.set(mark.group, mark.node);
    return previous === mark.node ? [] : { at, node: mark.node };
  });
  return leaders.size === 0 ? null : takeovers;
}

const countBefore = (sorted: ArrayLike<number>, time: number): number =>
  findFirstIndex(sorted.length, (index) => (sorted[index] as number) >= time);

function findLongestGap(written: Float64Array, from: number, to: number): FaultImpact['writeGap'] {
  let [longest, last] = [0, from];
  for (const at of written.subarray(countBefore(written, from), countBefore(written, to)))
    [longest, last] = [Math.max(longest, at - last), at];
  return to - last > longest ? { length: to - last, hasEnded: false } : { length: longest, hasEnded: true };
}
