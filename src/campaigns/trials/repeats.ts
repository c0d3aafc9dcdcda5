/**
 * The statistics of repeating a trial. Outside the simulation, and under new seeds, a failure recurs only some of the time.
 * One recurrence then proves that the bug is there, but one pass proves little.
 */
import type { FailureRate } from '../../run/plan/script.ts';
import type { TrialVerdict } from '../trial.ts';

export type VerdictCounts = { readonly [Verdict in TrialVerdict]: number };

export interface Repeated<One> {
  readonly counts: VerdictCounts;
  /** The first trial with each verdict. */
  readonly first: { readonly [Verdict in TrialVerdict]?: One };
  readonly last: One | undefined;
}

/** Runs trials until `isEnough` accepts their counts, or until `next` has no further trial and returns null. */
export async function repeat<One extends { readonly verdict: TrialVerdict }>(
  next: (index: number) => Promise<One | null>,
  isEnough: (counts: VerdictCounts, runs: number) => boolean,
): Promise<Repeated<One>> {
  const counts = { recurred: 0, 'other-failure': 0, passed: 0, undecided: 0 };
  const first: Partial<Record<TrialVerdict, One>> = {};
  let last: One | undefined;
  for (let runs = 0; !isEnough(counts, runs); runs++) {
    const trial = await next(runs);
    if (trial === null) break;
    counts[trial.verdict]++;
    first[trial.verdict] ??= trial;
    last = trial;
  }
  return { counts, first, last };
}

/** Ends `repeat` at the first recurrence, or after `max` trials. */
export const untilRecurred =
  (max: number) =>
  ({ recurred }: VerdictCounts, runs: number): boolean =>
    recurred > 0 || runs >= max;

/** The accepted chance of reporting a bug as fixed although it is still there. */
export const maxMissChance = 0.01;

/**
 * Returns the chance that a failure with this measured rate stays hidden in `passes` trials in a row. The rate rests on few
 * trials, so this uses Laplace's rule of succession: after f failures in n trials, the next fails with the probability
 * (f+1)/(n+2).
 */
export function missChance({ runs, failures }: FailureRate, passes: number): number {
  let chance = 1;
  for (let passed = 0; passed < passes; passed++) chance *= 1 - (failures + 1) / (runs + passed + 2);
  return chance;
}

/** Returns how many trials in a row must pass to rule out a failure with this rate, but at most `max`. */
export function countRunsToRuleOut(rate: FailureRate, max: number): number {
  let passes = 1;
  while (passes < max && missChance(rate, passes) >= maxMissChance) passes++;
  return passes;
}

/** This is stricter than the usual 0.05, because testing the same fault repeatedly raises the chance of a false positive. */
const significanceLevel = 0.02;

/**
 * Whether the trials show that a failure needs a fault, by Fisher's exact test. With the fault, the failure had this rate.
 * Without it, `passes` trials passed and none failed.
 */
export function isSignificant({ failures, runs }: FailureRate, passes: number): boolean {
  let probability = 1;
  for (let index = 0; index < failures; index++) probability *= (runs - index) / (runs + passes - index);
  return probability <= significanceLevel;
}
