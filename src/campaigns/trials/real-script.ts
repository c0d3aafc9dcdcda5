/**
 * Repeats a script on real nodes to check whether its bug is fixed. There, a script may fail only some of the time, so
 * it must pass several times.
 */
import { pluralize } from '../../core/format.ts';
import type { RunReport } from '../../report/run-report.ts';
import { type RunPlan, scriptIn } from '../../run/plan/plan.ts';
import type { FailureRate } from '../../run/plan/script.ts';

/** The accepted probability of reporting a bug as fixed although it is still there. */
const maxMissProbability = 0.01;
/** Caps the number of runs, in case a user has edited the script's recorded failure rate to a tiny value. */
const maxRuns = 500;

/**
 * Returns how many runs in a row must pass, so that an unfixed bug would stay hidden with a probability below 1%. The
 * failure rate is known only from a few runs, so this uses Laplace's rule of succession: after f failures in n runs,
 * the next run fails with probability (f+1)/(n+2).
 */
export function countRunsToRuleOut({ runs, failures }: FailureRate = { runs: 1, failures: 1 }): number {
  let passes = 0;
  for (let miss = 1; miss >= maxMissProbability && passes < maxRuns; passes++)
    miss *= 1 - (failures + 1) / (runs + passes + 2);
  return passes;
}

export interface Repetitions<Run> {
  /** The run that failed, or else one that was inconclusive, or else the last one. */
  readonly shown: Run;
  /** A message for the user that says how often the script passed. Undefined unless every run passed. */
  readonly account: string | undefined;
}

/** Runs a plan's script until it fails, is inconclusive, or has passed often enough to rule out its failure. */
export async function repeatUntilFailure<Run extends { readonly report: RunReport }>(
  plan: RunPlan,
  runOnce: () => Promise<Run>,
): Promise<Repetitions<Run>> {
  const rate = scriptIn(plan)?.rate;
  const needed = countRunsToRuleOut(rate);
  let shown = await runOnce();
  // The loop need not check for Ctrl-C. After Ctrl-C, `runOnce` throws or returns an inconclusive run, which ends the
  // loop.
  for (let runs = 1; runs < needed && shown.report.outcome.exitCode === 0; runs++) shown = await runOnce();
  const hasPassed = shown.report.outcome.exitCode === 0;
  return { shown, account: hasPassed ? describePasses(needed, rate !== undefined && needed < maxRuns) : undefined };
}

const describePasses = (runs: number, isRuledOut: boolean): string =>
  `The script passed ${pluralize(runs, 'time')} on real nodes. ${isRuledOut ? 'At its recorded rate, the bug would stay hidden that long with a probability below 1%.' : 'That does not prove a fix, because the script may fail only rarely.'}`;
