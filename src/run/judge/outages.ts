/** Finds the longest periods of a run in which the clients made calls, and none succeeded. */
import { type HistoryEvent, type Operation } from 'knossos-ts';
import type { Interval } from '../../report/incident.ts';
import type { Outage, Outages, RunReport } from '../../report/run-report.ts';
import type { MarkEvent } from '../results/marks.ts';
import { isUpdate } from './fault-reports.ts';
import { findCommonError } from './operation-errors.ts';

export function measureOutages(
  operations: readonly Operation[],
  marks: readonly MarkEvent[],
  events: readonly HistoryEvent[],
): RunReport['outages'] {
  const finalAt = marks.find(({ mark }) => mark.mark === 'phase' && mark.phase === 'final')?.at ?? Infinity;
  const [all, writes] = [operations, operations.filter(isUpdate)].map((some) => findGaps(some, finalAt, events));
  const pick = (which: keyof Gaps): Outages => ({
    ...(all?.[which] && { all: all[which] }),
    ...(writes?.[which] && { writes: writes[which] }),
  });
  return { ...pick('longest'), ...((all?.open ?? writes?.open) && { open: pick('open') }) };
}

interface Gaps {
  readonly longest: Outage | undefined;
  /** The gap after the last success. */
  readonly open: Outage | undefined;
}

/**
 * If a gap has fewer than `minCalls` calls, it starts after the clients' last pause of more than `maxIdle` nanoseconds.
 */
const [minCalls, maxIdle] = [3, 5e8];

/** A store counts as failing once no call has succeeded for this many nanoseconds. */
const minFailing = 1e9;

/** `operations` must be sorted by invocation. `finalAt` is the start of the final reads. */
function findGaps(operations: readonly Operation[], finalAt: number, events: readonly HistoryEvent[]): Gaps {
  const end = events.at(-1)?.time ?? 0;
  const successes = Float64Array.from(operations, ({ type, completedAt }) =>
    type === 'ok' ? completedAt : Infinity,
  ).toSorted();
  const describe = ({ from, to }: Interval, hasEnded: boolean): Outage | undefined => {
    const failed = operations.filter(({ type, invokedAt }) => type !== 'ok' && invokedAt >= from && invokedAt < to);
    const error = findCommonError(failed, events)?.text;
    return to > from ? { from, to, hasEnded, failed: failed.length, ...(error !== undefined && { error }) } : undefined;
  };
  let longest = { from: 0, to: 0 };
  // With the first `started` operations, the clients were busy from `busySince` to `busyUntil`. `mainUntil` is the latest
  // completion before the final reads.
  let [last, started, busySince, busyUntil, mainUntil] = [-Infinity, 0, 0, -Infinity, -Infinity];
  for (let index = 0; ; index++) {
    const [next, first, pendingUntil] = [successes[index] ?? Infinity, started, busyUntil];
    for (; started < operations.length && (operations[started] as Operation).invokedAt <= next; started++) {
      const { invokedAt, completedAt } = operations[started] as Operation;
      if (invokedAt - busyUntil > maxIdle) busySince = invokedAt;
      busyUntil = Math.max(busyUntil, completedAt);
      if (invokedAt < finalAt) mainUntil = Math.max(mainUntil, completedAt);
    }
    const start = pendingUntil > last ? last : (operations[first]?.invokedAt ?? end);
    const from = started - first < minCalls ? Math.max(start, busySince) : start;
    // The clients are idle before the final reads. That time counts only if the store failed both before and after it.
    const spansIdleTime = next === Infinity || Math.min(mainUntil - from, next - finalAt) > minFailing;
    const gap = { from, to: Math.min(next, spansIdleTime ? busyUntil : mainUntil, end) };
    if (gap.to - from > longest.to - longest.from) longest = gap;
    // The final reads are retried only where they failed, so a gap between them says nothing about the other nodes.
    if (next >= finalAt || next === Infinity) {
      const open = next === Infinity ? describe(gap, false) : undefined;
      return { longest: longest === gap && open !== undefined ? open : describe(longest, true), open };
    }
    last = next;
  }
}
