/** Finds the longest periods of a run in which the clients made calls, and none succeeded. */
import { type HistoryEvent, type Operation, effectsOf } from 'knossos-ts';
import type { Outage, RunReport } from '../../report/run-report.ts';
import type { MarkEvent } from '../results/marks.ts';
import { findCommonError } from './operation-errors.ts';

/** Whether the operation tried to change data. A rejected cas is neither a success nor a failure of a write. */
export const isUpdate = (operation: Operation): boolean =>
  !effectsOf(operation).readOnly && !(operation.type === 'ok' && effectsOf(operation).refused);

export function measureOutages(
  operations: readonly Operation[],
  marks: readonly MarkEvent[],
  events: readonly HistoryEvent[],
): RunReport['outages'] {
  const finalAt = marks.find(({ mark }) => mark.mark === 'phase' && mark.phase === 'final')?.at ?? Infinity;
  const [all, writes] = [operations, operations.filter(isUpdate)].map((some) => findLongest(some, finalAt, events));
  return all && { all, ...(writes && { writes }) };
}

/** A store counts as failing once no call has succeeded for this many nanoseconds. */
const minFailing = 1e9;

/** `operations` must be sorted by invocation. `finalAt` is the start of the final reads. */
function findLongest(
  operations: readonly Operation[],
  finalAt: number,
  events: readonly HistoryEvent[],
): Outage | undefined {
  const end = events.at(-1)?.time ?? 0;
  const successes = Float64Array.from(operations, ({ type, completedAt }) =>
    type === 'ok' ? completedAt : Infinity,
  ).toSorted();
  let longest: Pick<Outage, 'from' | 'to' | 'hasEnded'> | undefined;
  // `busyUntil` is the latest completion among the first `started` operations, and `mainUntil` the latest among those
  // of them that precede the final reads.
  let [last, started, busyUntil, mainUntil] = [-Infinity, 0, -Infinity, -Infinity];
  for (let index = 0; ; index++) {
    const next = successes[index] ?? Infinity;
    const from = busyUntil > last ? last : (operations[started]?.invokedAt ?? end);
    for (; started < operations.length && (operations[started] as Operation).invokedAt <= next; started++) {
      const { invokedAt, completedAt } = operations[started] as Operation;
      busyUntil = Math.max(busyUntil, completedAt);
      if (invokedAt < finalAt) mainUntil = Math.max(mainUntil, completedAt);
    }
    // The clients are idle before the final reads. That time counts only if the store failed both before and after it.
    const spansIdleTime = next === Infinity || Math.min(mainUntil - from, next - finalAt) > minFailing;
    const to = Math.min(next, spansIdleTime ? busyUntil : mainUntil, end);
    if (to - from > (longest === undefined ? 0 : longest.to - longest.from))
      longest = { from, to, hasEnded: next < Infinity };
    // The final reads are retried only where they failed, so a gap between them says nothing about the other nodes.
    if (next >= finalAt || next === Infinity) break;
    last = next;
  }
  if (longest === undefined) return undefined;
  const { from, to } = longest;
  const failed = operations.filter(({ type, invokedAt }) => type !== 'ok' && invokedAt >= from && invokedAt < to);
  const error = findCommonError(failed, events)?.text;
  return { ...longest, failed: failed.length, ...(error !== undefined && { error }) };
}
