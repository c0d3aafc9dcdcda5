/** Measures what clients saw during each fault and after it: the outage of writes and the data loss. */
import { findFirstIndex } from '../../core/binary-search.ts';
import type { FaultImpact } from '../../report/run-report.ts';
import type { MissedWrites } from './missed-writes.ts';
import type { MissedWrite } from './stale-reads.ts';
import type { MarkEvent } from '../history/marks.ts';
import type { LoggedFault } from './fault-log.ts';
import { GroupHistory } from './group-history.ts';
import { type Gap, type Service, findLongest } from './outages.ts';
import { type Span, Spans } from './spans.ts';

export interface ImpactInput {
  /** The faults. Each `endedAt` is the time at which the fault stopped affecting its last node. */
  readonly faults: readonly LoggedFault[];
  readonly marks: readonly MarkEvent[];
  /** The stale reads and lost writes. Null if the workload's reads cannot be traced to writes. */
  readonly missed: MissedWrites | null;
  readonly services: readonly Service[];
}

/**
 * Returns the impact of each fault. The measured period starts with the fault, and continues past its end until another
 * fault starts.
 */
export function measureImpacts({ faults, marks, missed, services }: ImpactInput): readonly FaultImpact[] {
  const shards = new GroupHistory(marks);
  const isDivided = services.some(({ group }) => group !== undefined);
  const parts = services
    .filter(({ group, onlyWrites }) => onlyWrites && isDivided === (group !== undefined))
    .map(({ group, gaps }) => {
      const isOwn = ({ read, write }: MissedWrite): boolean =>
        !isDivided || shards.groupServing([read, write]) === group;
      const lostIn = countLosses(missed?.lost.filter(isOwn) ?? [], shards.faultsAround(group, faults));
      return { group, gaps, lostIn, stale: missed?.stale.filter(isOwn).map(({ read }) => read.invokedAt) ?? [] };
    });
  const takeovers = findTakeovers(marks);
  const takeoverTimes = takeovers?.map(({ at }) => at) ?? [];
  return faults.map((fault) => {
    const { begunAt: from, endedAt } = fault;
    const next = findFirstIndex(faults.length, (at) => (faults[at] as LoggedFault).begunAt > (endedAt ?? Infinity));
    const to = faults[next]?.begunAt ?? Infinity;
    const hit = shards.groupsHit(fault) ?? [];
    const isHit = ({ group }: { readonly group: string | undefined }): boolean =>
      group === undefined || hit.length === 0 || hit.includes(group);
    // Some groups, such as the configuration servers, hold no keys, but every shard may depend on them. If the fault
    // hit such a group, measure all shards.
    const own = hit.every((name) => parts.some(({ group }) => group === name)) ? parts.filter(isHit) : parts;
    const losses = own.map(({ group = '', lostIn }) => ({ group, count: lostIn(fault, to) }));
    const lostByGroup = losses.filter(({ count }) => count > 0);
    const gap = findLongest(own.flatMap(({ gaps }) => clipGaps(gaps, { from, to })));
    return {
      until: faults[next]?.begunAt ?? null,
      ...(isDivided && { groups: losses.map(({ group }) => group) }),
      newLeaders:
        takeovers
          ?.slice(countBefore(takeoverTimes, from), countBefore(takeoverTimes, to))
          .filter(isHit)
          .map(({ node }) => node) ?? null,
      writeGap: gap === undefined ? null : { length: gap.to - gap.from, hasEnded: gap.to === gap.until },
      lostWrites: missed && losses.reduce((sum, { count }) => sum + count, 0),
      ...(own.length > 1 && lostByGroup.length > 0 && { lostByGroup }),
      staleReads: missed && own.reduce((sum, { stale }) => sum + countBefore(stale, to) - countBefore(stale, from), 0),
    };
  });
}

/** Returns the parts of the gaps that lie within a period. */
const clipGaps = (gaps: readonly Gap[], { from, to }: Span): readonly Gap[] =>
  gaps
    .slice(
      findFirstIndex(gaps.length, (index) => (gaps[index] as Gap).to > from),
      findFirstIndex(gaps.length, (index) => (gaps[index] as Gap).from >= to),
    )
    .map((gap) => ({ ...gap, from: Math.max(gap.from, from), to: Math.min(gap.to, to) }));

/**
 * Returns a function that counts the lost writes of a fault. Each entry of `lost` is the interval in which a write was
 * lost. An interval counts in either case:
 * - It overlaps the fault.
 * - It overlaps no fault at all, and ends between this fault's start and `until`.
 */
function countLosses(
  lost: readonly Span[],
  faults: readonly LoggedFault[],
): (fault: LoggedFault, until: number) => number {
  const spans = new Spans(faults.map(({ begunAt, endedAt }) => ({ from: begunAt, to: endedAt ?? Infinity })));
  const unexplained = lost.filter(({ from, to }) => !spans.has(to, from));
  const starts = sortEdges(lost, 'from');
  const ends = sortEdges(lost, 'to');
  const others = sortEdges(unexplained, 'to');
  return ({ begunAt, endedAt }, until) =>
    countBefore(starts, endedAt ?? Infinity) -
    countBefore(ends, begunAt + 1) +
    countBefore(others, until) -
    countBefore(others, begunAt + 1);
}

const sortEdges = (some: readonly Span[], edge: keyof Span): Float64Array =>
  Float64Array.from(some, (one) => one[edge]).toSorted();

interface Takeover {
  readonly at: number;
  readonly node: string;
  readonly group: string | undefined;
}

/** Returns the leader changes. Returns null if no leader was ever seen. */
function findTakeovers(marks: readonly MarkEvent[]): readonly Takeover[] | null {
  const leaders = new Map<string | undefined, string>();
  const takeovers = marks.flatMap(({ at, mark }) => {
    if (mark.mark !== 'leader') return [];
    const previous = leaders.get(mark.group) ?? mark.node;
    leaders.set(mark.group, mark.node);
    return previous === mark.node ? [] : { at, node: mark.node, group: mark.group };
  });
  return leaders.size === 0 ? null : takeovers;
}

const countBefore = (sorted: ArrayLike<number>, time: number): number =>
  findFirstIndex(sorted.length, (index) => (sorted[index] as number) >= time);
