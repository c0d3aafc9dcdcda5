/** Edits that make a fault schedule smaller. A run on real nodes is shrunk by rerunning it with edited schedules. */
import { type Duration, inSeconds, instant, nanoseconds, seconds } from '../../core/time.ts';
import type { RunPlan } from '../../run/plan/plan.ts';
import type { ScriptedFault } from '../../run/schedule/scripted-scheduler.ts';

/** The parts of a plan that shrinking changes. Times count from the start of the main phase. */
export interface RecordedSchedule extends Pick<RunPlan, 'timeLimit' | 'liveness'> {
  /** Sorted by start time. The faults of a liveness phase are not included. */
  readonly faults: readonly ScriptedFault[];
}

/**
 * Returns a plan that injects these faults. Each fault targets the nodes that hold the same roles as its original
 * targets. `file` is the schedule.json that the faults came from.
 */
export function withSchedule(plan: RunPlan, { faults, timeLimit, liveness }: RecordedSchedule, file: string): RunPlan {
  const { shrunk: _shrunk, ...rest } = plan;
  if (faults.length === 0 && !liveness)
    return { ...rest, timeLimit, liveness, nemeses: ['none'], pattern: { kind: 'long' } };
  // Drop the unused nemeses, because a run must inject a fault from every nemesis in its plan. A run with a liveness
  // phase keeps all its nemeses, because they determine the faults of that phase.
  const used = faults.map(({ nemesis, variant }) =>
    plan.nemeses.includes(`${nemesis}:${variant}`) ? `${nemesis}:${variant}` : nemesis,
  );
  const ordered = [...plan.nemeses.filter((name) => liveness || used.includes(name)), ...used];
  const schedule = { file, timesFrom: 'main-phase', matchesRoles: true, faults } as const;
  return { ...rest, timeLimit, liveness, nemeses: [...new Set(ordered)], pattern: { kind: 'schedule', schedule } };
}

export const withoutFaults = (schedule: RecordedSchedule, removed: readonly ScriptedFault[]): RecordedSchedule => ({
  ...schedule,
  faults: schedule.faults.filter((fault) => !removed.includes(fault)),
});

/**
 * How long a run continues past the time of the original failure. The margin is needed because timing varies between
 * runs.
 */
const margin = seconds(2);
/** `shortenIdleTime` cuts each fault-free period to this length, which still lets clients write and nodes recover. */
const maxIdle = seconds(2);

/** Drops the faults that started after the failure, and ends the main phase shortly after it. */
export function cutAfter(schedule: RecordedSchedule, failedAt: number): RecordedSchedule {
  if (failedAt > schedule.timeLimit) return schedule;
  const timeLimit = Math.min(schedule.timeLimit, roundUp(Math.max(0, failedAt) + margin)) as Duration;
  const faults = schedule.faults
    .filter(({ at }) => at <= failedAt)
    .map((fault) => ({ ...fault, until: instant(Math.min(fault.until, timeLimit)) }));
  return { faults, timeLimit, liveness: false };
}

/** Shortens the periods before, between and after the faults. Faults keep their lengths and overlaps. */
export function shortenIdleTime(schedule: RecordedSchedule): RecordedSchedule {
  if (schedule.faults.length === 0) return schedule;
  let saved = 0;
  let busyUntil = 0;
  const faults = schedule.faults.map((fault) => {
    // A fault may be open-ended.
    const until = Math.min(fault.until, schedule.timeLimit);
    saved += Math.max(0, fault.at - busyUntil - maxIdle);
    busyUntil = Math.max(busyUntil, until);
    return { ...fault, at: instant(fault.at - saved), until: instant(Math.max(fault.at, until) - saved) };
  });
  return { ...schedule, faults, timeLimit: roundUp(Math.min(schedule.timeLimit, busyUntil + maxIdle) - saved) };
}

/** Sorts the faults by how recently they were active before the failure, nearest first. */
export function nearestFirst(faults: readonly ScriptedFault[], failedAt: number): readonly ScriptedFault[] {
  const lastActive = ({ at, until }: ScriptedFault): number => (at > failedAt ? -1 : Math.min(until, failedAt));
  return faults.toSorted((one, other) => lastActive(other) - lastActive(one) || other.at - one.at);
}

/** Rounds up to a tenth of a second, so that the repeat command has a short `--time-limit`. */
const roundUp = (time: number): Duration => seconds(Math.ceil(inSeconds(nanoseconds(time)) * 10 - 1e-6) / 10);
