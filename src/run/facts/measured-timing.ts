/** Extracts a store's measured timing from the history of a run. */
import { traitsOf } from '../../core/environment-traits.ts';
import { type Duration, inSeconds } from '../../core/time.ts';
import type { Timing } from '../../protocol/store-timing.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { MarkEvent, MarkOf } from '../history/marks.ts';
import type { Test } from '../plan/plan.ts';
import { givenTiming, isSlow, withTiming } from '../plan/timing.ts';

export const findMark = (marks: readonly MarkEvent[]): MarkOf<'timing'> | undefined =>
  marks.findLast(({ mark }) => mark.mark === 'timing')?.mark as MarkOf<'timing'> | undefined;

/** Returns the times that were given or measured. */
export function findTiming(test: Test, marks: readonly MarkEvent[]): Timing {
  const found = findMark(marks);
  if (found === undefined) return givenTiming(test);
  const { mark: _mark, timeLimit: _timeLimit, ...timing } = found;
  return timing;
}

/**
 * Copies the run's measured timing into the test, so that a rerun does not measure it again. A simulated test is
 * returned unchanged, because an exact rerun needs the same plan.
 */
export function asMeasured(test: Test, marks: readonly MarkEvent[]): Test {
  const found = findMark(marks);
  const timing = findTiming(test, marks);
  if (found === undefined || traitsOf(test.plan.environment).isDeterministic) return test;
  const plan = withTiming(test, timing);
  return isSlow(test, plan.timing ?? {}) ? { ...test, plan: { ...plan, timeLimit: found.timeLimit } } : test;
}

export function reportTiming(test: Test, marks: readonly MarkEvent[]): Pick<RunReport, 'timing'> {
  if (findMark(marks) === undefined) return {};
  const times = Object.entries(findTiming(test, marks)) as [string, Duration | null][];
  return { timing: Object.fromEntries(times.map(([name, time]) => [name, time === null ? null : inSeconds(time)])) };
}
