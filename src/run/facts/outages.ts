/**
 * Finds the periods in which clients made calls, and none succeeded. The report's outages, the table of faults, the
 * coverage check and the onset of a stall all take these periods from `listGaps`. They differ only in the calls that
 * they select, and in the lengths that matter to them.
 */
import type { HistoryEvent, Operation } from 'knossos-ts';
import { findFirstIndex } from '../../core/binary-search.ts';
import type { Interval } from '../../report/incident.ts';
import { isSameOutage, lengthOf, weightOf } from '../../report/outages.ts';
import type { LongestOutages, Outage, RunOutages } from '../../report/run-report.ts';
import { type MarkEvent, findFinalPhase } from '../history/marks.ts';
import { findCommonError } from './operation-errors.ts';
import { hasChangedData, isWrite } from './writes.ts';

/**
 * The time between two consecutive successes, in nanoseconds. `from` and `to` exclude any time at the start or end of
 * the gap during which the clients were idle. The interval is empty if the clients made no call.
 */
export interface Gap extends Interval {
  /** When the previous success completed, or -Infinity. */
  readonly since: number;
  /** When the next success completed, or Infinity. */
  readonly until: number;
  /** The latest invocation among the calls that had succeeded by `since`, or -Infinity. */
  readonly lastInvoked: number;
}

export interface GapOptions {
  /** The start of the final reads. No gap starts after it. */
  readonly finalAt?: number;
  /** The end of the history. */
  readonly end?: number;
  /** Whether the calls are those of one replication group. */
  readonly isGroup?: boolean;
}

/**
 * A gap with fewer than `minCalls` calls is trimmed to start after the clients' last pause. Only pauses longer than
 * `maxIdle` nanoseconds count.
 */
const minCalls = 3;
const maxIdle = 5e8;

/** A store counts as failing once no call has succeeded for this many nanoseconds. */
const minFailing = 1e9;

/**
 * A replication group may recover unnoticed while the workload uses only the keys of other groups. A group's gap is
 * therefore split at each long pause in its calls. A pause is long if it exceeds both limits:
 * - `min` nanoseconds;
 * - the average time between calls, multiplied by `intervals`.
 */
const groupPause = { min: 2e9, intervals: 10 };

/** Yields the gaps in order. `operations` must be sorted by invocation. */
export function* listGaps(operations: readonly Operation[], options: GapOptions = {}): Generator<Gap> {
  const { finalAt = Infinity, end = Infinity, isGroup = false } = options;
  const successes = operations
    .filter(({ type }) => type === 'ok')
    .toSorted((one, other) => one.completedAt - other.completedAt);
  const interval = ((operations.at(-1)?.invokedAt ?? 0) - (operations[0]?.invokedAt ?? 0)) / operations.length;
  const maxPause = isGroup ? Math.max(groupPause.min, groupPause.intervals * interval) : Infinity;
  // `started` counts the operations scanned so far. Their latest busy period lasts from `busySince` to `busyUntil`.
  // `mainUntil` is the latest completion of an operation invoked before the final reads.
  let since = -Infinity;
  let lastInvoked = -Infinity;
  let started = 0;
  let busySince = 0;
  let busyUntil = -Infinity;
  let mainUntil = -Infinity;
  for (let index = 0; ; index++) {
    const until = successes[index]?.completedAt ?? Infinity;
    let first = started;
    let start = busyUntil > since ? since : (operations[started]?.invokedAt ?? end);
    for (; started < operations.length && (operations[started] as Operation).invokedAt <= until; started++) {
      const { invokedAt, completedAt } = operations[started] as Operation;
      if (invokedAt - busyUntil > maxPause && invokedAt < finalAt && until < Infinity) {
        if (busyUntil > start) yield { from: start, to: busyUntil, since, until, lastInvoked };
        first = started;
        start = invokedAt;
      }
      if (invokedAt - busyUntil > maxIdle) busySince = invokedAt;
      busyUntil = Math.max(busyUntil, completedAt);
      if (invokedAt < finalAt) mainUntil = Math.max(mainUntil, completedAt);
    }
    const from = started - first < minCalls ? Math.max(start, busySince) : start;
    // The clients pause before the final reads. Include that pause only if the store was failing on both sides of it.
    const spansIdleTime = until === Infinity || Math.min(mainUntil - from, until - finalAt) > minFailing;
    yield { from, to: Math.min(until, spansIdleTime ? busyUntil : mainUntil, end), since, until, lastInvoked };
    // Stop at the first success of the final phase. Only failed reads are retried, so a later gap does not mean that
    // the whole cluster was down.
    if (until >= finalAt) return;
    since = until;
    lastInvoked = Math.max(lastInvoked, (successes[index] as Operation).invokedAt);
  }
}

/** Returns the calls that were invoked in an interval. `operations` must be sorted by invocation. */
export function callsIn(operations: readonly Operation[], { from, to }: Interval): readonly Operation[] {
  const indexAt = (time: number): number =>
    findFirstIndex(operations.length, (index) => (operations[index] as Operation).invokedAt >= time);
  return operations.slice(indexAt(from), indexAt(to));
}

/**
 * A few calls in a row can fail by chance, for example if they all reach followers. A gap shows an outage only if it
 * has `minFailures` failures, or `minHanging` calls that each took at least `minLatency` nanoseconds. Clients that hang
 * make too few calls to reach `minFailures`.
 */
export const evidence = { minFailures: 20, minHanging: 3, minLatency: 1e9 } as const;

export const haveHung = (calls: readonly Operation[]): boolean =>
  calls.filter(({ invokedAt, completedAt }) => completedAt - invokedAt >= evidence.minLatency).length >=
  evidence.minHanging;

/** The calls of the whole cluster or of one replication group, and the gaps between their successes. */
export interface Service {
  readonly group: string | undefined;
  readonly onlyWrites: boolean;
  readonly operations: readonly Operation[];
  /** The gaps that are not empty, in order. */
  readonly gaps: readonly Gap[];
}

/** Finds the gaps of the whole cluster and of each of `groups`, once for all calls and once for writes only. */
export function measureServices(
  operations: readonly Operation[],
  groups: ReadonlyMap<string, readonly Operation[]>,
  marks: readonly MarkEvent[],
  end: number,
): readonly Service[] {
  const finalAt = findFinalPhase(marks)?.at ?? Infinity;
  return [[undefined, operations] as const, ...groups].flatMap(([group, own]) => {
    const findGaps = (some: readonly Operation[]): readonly Gap[] =>
      [...listGaps(some, { finalAt, end, isGroup: group !== undefined })].filter(({ from, to }) => to > from);
    const total = findGaps(own);
    const writes = withoutRejectionsAmidFailures(own.filter(isWrite));
    return [
      { group, onlyWrites: false, operations: own, gaps: total },
      { group, onlyWrites: true, operations: writes, gaps: fromLastSuccess(findGaps(writes), total) },
    ];
  });
}

const countUpTo = (sorted: ArrayLike<number>, at: number): number =>
  findFirstIndex(sorted.length, (index) => (sorted[index] as number) > at);

/**
 * A rejected write, such as a cas that found another value, is a success. But a store that cannot write may still
 * reject writes, as a read-only replica does. This function therefore removes each rejection that completed between two
 * failed writes, unless a write has changed data between those. `writes` must be sorted by invocation.
 */
function withoutRejectionsAmidFailures(writes: readonly Operation[]): readonly Operation[] {
  const changes = Float64Array.from(writes.filter(hasChangedData), ({ completedAt }) => completedAt).toSorted();
  const failures = writes.flatMap(({ type, invokedAt }) => (type === 'ok' ? [] : invokedAt));
  return writes.filter((write) => {
    if (write.type !== 'ok' || hasChangedData(write)) return true;
    const next = countUpTo(failures, write.completedAt);
    const before = failures[next - 1];
    const after = failures[next];
    return before === undefined || after === undefined || countUpTo(changes, before) < countUpTo(changes, after);
  });
}

/**
 * `listGaps` starts a gap with its first call, but writes are only some of the calls. This function moves the start of
 * each gap back to the previous successful write, unless the clients had paused their writes for longer than `maxIdle`.
 * Time in which the clients were blocked in reads is not such a pause. The longest `total` gap before the first write
 * therefore counts too, if it is longer than the time from its end to that write.
 */
function fromLastSuccess(gaps: readonly Gap[], total: readonly Gap[]): readonly Gap[] {
  const indexAt = (time: number): number => findFirstIndex(total.length, (index) => (total[index] as Gap).from >= time);
  return gaps.map((gap, index) => {
    const earliest = Math.max(gap.since, gaps[index - 1]?.to ?? -Infinity);
    const blocked = findLongest(total.slice(indexAt(earliest), indexAt(gap.from)));
    const from = blocked !== undefined && lengthOf(blocked) > gap.from - blocked.to ? blocked.from : gap.from;
    return { ...gap, from: from - gap.since < maxIdle ? gap.since : from };
  });
}

const maxListed = 30;

/**
 * Returns the outages for the report. The callback `assess` adds the state of the majority to an outage. Its argument
 * `until` is the time of the next success.
 */
export function reportOutages(
  services: readonly Service[],
  events: readonly HistoryEvent[],
  assess: (outage: Outage, until: number) => Outage,
): RunOutages {
  const describe = ({ operations, group, onlyWrites }: Service, { from, to, until }: Gap): Outage => {
    const failed = callsIn(operations, { from, to }).filter(({ type }) => type !== 'ok');
    const error = findCommonError(failed, events)?.text;
    const scope = { ...(group !== undefined && { group }), ...(onlyWrites && { onlyWrites }) };
    return { from, to, hasEnded: until < Infinity, failed: failed.length, ...(error && { error }), ...scope };
  };
  const pick = (group: string | undefined, choose: (gaps: readonly Gap[]) => Gap | undefined): LongestOutages =>
    Object.fromEntries(
      services.flatMap((service) => {
        const gap = service.group === group ? choose(service.gaps) : undefined;
        return gap ? [[service.onlyWrites ? 'writes' : 'all', assess(describe(service, gap), gap.until)]] : [];
      }),
    );
  const summarize = (group: string | undefined): LongestOutages => {
    const open = pick(group, (gaps) => gaps.findLast(({ until }) => until === Infinity));
    return { ...pick(group, findLongest), ...((open.all ?? open.writes) && { open }) };
  };
  const evident = services.flatMap((service) =>
    service.gaps
      .filter((gap) => lengthOf(gap) >= minFailing)
      .map((gap) => ({ outage: describe(service, gap), until: gap.until }))
      .filter(({ outage }) => outage.failed >= evidence.minFailures || haveHung(callsIn(service.operations, outage))),
  );
  const list: Outage[] = [];
  for (const { outage, until } of evident.toSorted((one, other) => weightOf(other.outage) - weightOf(one.outage)))
    if (list.length < maxListed && !list.some((one) => isSameOutage(one, outage))) list.push(assess(outage, until));
  const byGroup = [...new Set(services.flatMap(({ group }) => group ?? []))].map((group) => ({
    group,
    ...summarize(group),
  }));
  return { ...summarize(undefined), ...(byGroup.length > 0 && { byGroup }), ...(list.length > 0 && { list }) };
}

/** Returns the period at the end of the run in which no operation succeeded, in the cluster or in one group. */
export const findOpenOutage = (outages: RunOutages = {}): Outage | undefined =>
  [outages, ...(outages.byGroup ?? [])]
    .flatMap(({ open }) => open?.all ?? [])
    .toSorted((one, other) => weightOf(other) - weightOf(one))[0];

/** Returns the first of the longest intervals. */
export const findLongest = <One extends Interval>(intervals: readonly One[]): One | undefined =>
  intervals.reduce<One | undefined>((best, one) => (best && lengthOf(best) >= lengthOf(one) ? best : one), undefined);
