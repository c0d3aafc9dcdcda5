/** The timing of `--schedule`: which faults fit into a run, and how long its main phase must last for them. */
import { type Duration, type Instant, inSeconds, instant, nanoseconds } from '../../core/time.ts';
import { type ScriptedFault, openEnd } from '../schedule/scripted-scheduler.ts';
import { type PlannedSchedule, type RunPlan, scheduleIn } from './plan.ts';
import type { Fault } from '../../environments/faults.ts';
import { faultsIn } from './script.ts';

type Timed = Pick<RunPlan, 'pattern' | 'timeLimit'>;

/** Returns all faults, sorted by start time, on the clock of a run whose main phase starts at `mainAt`. */
export function scheduledFaults(schedule: PlannedSchedule | undefined, mainAt: Instant): readonly ScriptedFault[] {
  const origin = schedule?.timesFrom === 'main-phase' ? mainAt : 0;
  const onClock = (time: Instant): Instant => (time === openEnd ? time : instant(origin + time));
  return (schedule?.faults ?? [])
    .map((fault) => ({ ...fault, at: onClock(fault.at), until: onClock(fault.until) }))
    .toSorted((one, other) => one.at - other.at);
}

/** The faults that start before the time limit. */
export const injectedFaults = (plan: Timed, mainAt: Instant): readonly ScriptedFault[] =>
  scheduledFaults(scheduleIn(plan), mainAt).filter(({ at }) => at < mainAt + plan.timeLimit);

/** The time limit, extended until every injected fault has reached its scheduled end. */
export const mainPhaseLength = (plan: Timed, mainAt: Instant): Duration =>
  injectedFaults(plan, mainAt).reduce(
    (length, { until }) => (until === openEnd ? length : nanoseconds(Math.max(length, until - mainAt))),
    plan.timeLimit,
  );

/** The minimum length in seconds of a fault that has no scheduled end. Applies only if the user sets no time limit. */
const minOpenFault = 5;

/** The time limit, in whole seconds, that covers every fault. */
export const timeLimitFor = ({ faults }: PlannedSchedule): number =>
  faults.reduce((limit, { at, until }) => {
    const start = Math.floor(inSeconds(nanoseconds(at)));
    const end = until === openEnd ? start + minOpenFault : Math.ceil(inSeconds(nanoseconds(until)));
    return Math.max(limit, start + 1, end);
  }, 0);

/** The faults of the plan's script or schedule. */
export const listFaults = (plan: RunPlan): readonly Fault[] =>
  (plan.pattern.kind === 'script' ? faultsIn(plan.pattern.script) : (scheduleIn(plan)?.faults ?? [])).map(
    ({ fault }) => fault,
  );

export const isStartFault = (fault: Fault): boolean =>
  fault.kind === 'disk' && fault.trouble.type === 'call' && fault.trouble.atStart === true;

/** The faults that take effect during the first start of the nodes. */
export const listStartFaults = (plan: RunPlan): readonly Fault[] => listFaults(plan).filter(isStartFault);
