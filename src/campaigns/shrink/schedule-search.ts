/**
 * Shrinks the fault schedule of a run on real nodes. Such runs are slow and not deterministic, so the search starts
 * with the few faults nearest before the failure and adds more until the failure recurs. It then removes faults and idle
 * time, as in delta debugging (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", 2002).
 *
 * One failure is enough to accept a smaller schedule, but one pass proves little. A fault counts as needed only if the
 * runs with and without it differ by more than chance would explain, according to Fisher's exact test.
 */
import { seconds } from '../../core/time.ts';
import type { ScriptedFault } from '../../run/schedule/scripted-scheduler.ts';
import {
  type RecordedSchedule,
  cutAfter,
  nearestFirst,
  shortenIdleTime,
  withoutFaults,
} from '../saved-runs/fault-schedule.ts';
import type { TrialVerdict } from '../trial.ts';
import { isSignificant } from '../trials/repeats.ts';
import type { FailureRate } from '../../run/plan/script.ts';

export type ScheduleTrial<Run> =
  /** `failedAt` is in nanoseconds since the start of the main phase. */
  | { readonly verdict: 'recurred'; readonly failedAt: number; readonly run: Run }
  /** `skipped` means that the schedule was not run to its end, because time ran out or the search was interrupted. */
  | { readonly verdict: Exclude<TrialVerdict, 'recurred'> | 'skipped' };

/** Why a schedule is run. */
export type Purpose =
  | { readonly kind: 'reproduce' | 'shorten' | 'repeat' }
  | { readonly kind: 'remove'; readonly faults: readonly ScriptedFault[] };

export type RunSchedule<Run> = (schedule: RecordedSchedule, purpose: Purpose) => Promise<ScheduleTrial<Run>>;

export interface ShrunkSchedule<Run> {
  readonly schedule: RecordedSchedule;
  /** The first run in which this schedule failed. */
  readonly run: Run;
  /**
   * How often the failure recurred. The first failing run is not counted, because it was selected for failing and would
   * bias the rate.
   */
  readonly recurrence: FailureRate;
  /**
   * For each fault of the schedule: how many runs passed without that fault, and whether this is statistically
   * significant.
   */
  readonly faults: readonly { readonly passesWithout: number; readonly isNeeded: boolean }[];
  /** False if time ran out. */
  readonly isFinished: boolean;
}

interface Failing<Run> {
  readonly schedule: RecordedSchedule;
  readonly failedAt: number;
  readonly run: Run;
}

/** Returns null if the failure never recurred. The search ends when `runSchedule` skips the remaining schedules. */
export async function shrinkSchedule<Run>(
  original: RecordedSchedule,
  failedAt: number,
  runSchedule: RunSchedule<Run>,
): Promise<ShrunkSchedule<Run> | null> {
  let failing = await reproduce(original, failedAt, runSchedule);
  if (failing === null) return null;
  for (;;) {
    const result: Failing<Run> | ShrunkSchedule<Run> = await reduce(failing, runSchedule);
    if ('recurrence' in result) return result;
    failing = result;
  }
}

/**
 * Tries to reproduce the failure with ever larger parts of the original schedule. Repeats that sequence until a run
 * fails.
 */
async function reproduce<Run>(
  original: RecordedSchedule,
  failedAt: number,
  runSchedule: RunSchedule<Run>,
): Promise<Failing<Run> | null> {
  const cut = cutAfter(original, failedAt);
  const nearest = nearestFirst(cut.faults, failedAt);
  let candidates: RecordedSchedule[] = [];
  for (let count = 1; count < nearest.length; count *= 2)
    candidates.push(shortenIdleTime(withoutFaults(cut, nearest.slice(count))));
  for (const whole of [shortenIdleTime(cut), cut, original]) {
    const previous = candidates.at(-1);
    if (previous === undefined || isSmaller(previous, whole)) candidates.push(whole);
  }
  while (candidates.length > 0) {
    const batch = candidates;
    for (const schedule of batch) {
      const trial = await runSchedule(schedule, { kind: 'reproduce' });
      if (trial.verdict === 'recurred') return { ...trial, schedule };
      if (trial.verdict === 'skipped') candidates = candidates.filter((other) => other !== schedule);
    }
  }
  return null;
}

/** Saving less time than this is not worth a run. */
const minSaving = seconds(1);

const isSmaller = (one: RecordedSchedule, other: RecordedSchedule): boolean =>
  one.faults.length < other.faults.length ||
  (other.liveness && !one.liveness) ||
  one.timeLimit <= other.timeLimit - minSaving;

/**
 * The maximum number of attempts to shorten the schedule in time. It is low because shortening, unlike removing a
 * fault, reveals nothing about the cause.
 */
const maxShortenings = 2;

/** Returns a smaller failing schedule, or the final result if none was found. */
async function reduce<Run>(
  failing: Failing<Run>,
  runSchedule: RunSchedule<Run>,
): Promise<Failing<Run> | ShrunkSchedule<Run>> {
  const { schedule, failedAt, run } = failing;
  const suspects = nearestFirst(schedule.faults, failedAt).toReversed();
  const passes = new Map<ScriptedFault, number>();
  const recurrence = { failures: 0, runs: 0 };
  const isNeeded = (fault: ScriptedFault): boolean => isSignificant(recurrence, passes.get(fault) ?? 0);
  const conclude = (isFinished: boolean): ShrunkSchedule<Run> => {
    const faults = schedule.faults.map((fault) => ({
      passesWithout: passes.get(fault) ?? 0,
      isNeeded: isNeeded(fault),
    }));
    return { schedule, run, recurrence, faults, isFinished };
  };
  const shorter = shortenIdleTime(cutAfter(schedule, failedAt));
  for (let iteration = 0; ; iteration++) {
    const open = suspects.filter((fault) => !isNeeded(fault));
    const removals = [...(iteration === 0 ? groupsOf(suspects) : []), ...open.map((fault) => [fault])];
    const steps = removals.map((faults): Step => [withoutFaults(schedule, faults), { kind: 'remove', faults }]);
    if (iteration < maxShortenings && isSmaller(shorter, schedule)) steps.unshift([shorter, { kind: 'shorten' }]);
    if (steps.length === 0) return conclude(true);
    if (open.length > 0) steps.push([schedule, { kind: 'repeat' }]);
    for (const [candidate, purpose] of steps) {
      const trial = await runSchedule(candidate, purpose);
      if (trial.verdict === 'skipped') return conclude(false);
      if (trial.verdict === 'undecided' || trial.verdict === 'other-failure') continue;
      if (purpose.kind === 'repeat') {
        recurrence.runs++;
        if (trial.verdict === 'recurred') recurrence.failures++;
      } else if (trial.verdict === 'recurred') return { ...trial, schedule: candidate };
      else if (purpose.kind === 'remove' && purpose.faults.length === 1)
        for (const fault of purpose.faults) passes.set(fault, (passes.get(fault) ?? 0) + 1);
    }
  }
}

type Step = readonly [RecordedSchedule, Purpose];

/** Splits the faults into halves, quarters and so on, and returns the groups with more than one fault. */
function groupsOf(faults: readonly ScriptedFault[]): readonly (readonly ScriptedFault[])[] {
  const groups: (readonly ScriptedFault[])[] = [];
  for (let size = Math.floor(faults.length / 2); size > 1; size = Math.floor(size / 2))
    for (let from = 0; from < faults.length - 1; from += size) groups.push(faults.slice(from, from + size));
  return groups;
}
