/** Finds the parts of an incident's window in which nothing relevant happened, so that a drawing can skip them. */
import type { Interval, RoleChange } from '../../../report/incident.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import type { Symptom } from './symptoms.ts';

/**
 * Moves the start of a window back to the earliest time at which one of `faults` ended. The drawing of an incident
 * extends its window in the same way.
 */
export const sinceFaults = ({ from, to }: Interval, faults: readonly LoggedFault[]): Interval => ({
  from: Math.min(from, ...faults.map(({ endedAt }) => endedAt ?? Infinity)),
  to,
});

export const pointInTime = (time: number): Interval => ({ from: time, to: time });

/**
 * Returns the intervals that a drawing must show: the operations in the evidence, the start and end of each fault, and
 * role changes.
 */
export function busyIntervals(
  { evidence, at, onset }: Symptom,
  faults: readonly LoggedFault[],
  roles: readonly RoleChange[],
): readonly Interval[] {
  const operations = 'operations' in evidence ? evidence.operations : [];
  return [
    ...operations.map(({ invokedAt, completedAt, type }) => ({
      from: invokedAt,
      to: type === 'info' ? invokedAt : completedAt,
    })),
    ...faults.flatMap(({ begunAt, endedAt }) => [begunAt, ...(endedAt === null ? [] : [endedAt])].map(pointInTime)),
    ...roles.map((change) => pointInTime(change.at)),
    pointInTime(onset),
    pointInTime(typeof at === 'number' ? at : at.completedAt),
  ];
}

/** The minimum length of an idle interval, as a fraction of the window. */
const minIdleFraction = 0.15;
/** The fraction of an idle interval that stays visible at each end. */
const idleMargin = 0.1;

/**
 * Returns the idle intervals of a window, which drawings can skip. `busy` lists the intervals that must stay visible; a
 * point in time has `from === to`.
 */
export function findIdleIntervals(window: Interval, busy: readonly Interval[]): readonly Interval[] {
  const quiet: Interval[] = [];
  let since = window.from;
  const end = { from: window.to, to: window.to };
  for (const { from, to } of [...busy, end].toSorted((one, other) => one.from - other.from)) {
    const until = Math.min(from, window.to);
    const length = until - since;
    if (length > minIdleFraction * (window.to - window.from))
      quiet.push({ from: since + idleMargin * length, to: until - idleMargin * length });
    since = Math.max(since, Math.min(to, window.to));
  }
  return quiet;
}
