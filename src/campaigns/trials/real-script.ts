/**
 * Repeats a script on real nodes to check whether its bug is fixed. There, a script may fail only some of the time, so
 * it must pass several times.
 */
import { pluralize } from '../../core/format.ts';
import { type RunPlan, scriptIn } from '../../run/plan/plan.ts';
import type { FailureRate } from '../../run/plan/script.ts';
import type { Trial } from '../trial.ts';
import { findRace } from './race-script.ts';
import { countRunsToRuleOut, repeat } from './repeats.ts';

/** Caps the number of runs, in case a user has edited the script's recorded failure rate to a tiny value. */
const maxRuns = 500;
/** The rate of a script that is known only to have failed once. */
const unmeasured: FailureRate = { runs: 1, failures: 1 };

/** Returns how often a script must pass. A race needs only one run, because that run repeats it. */
export const countNeededPasses = (plan: RunPlan): number =>
  findRace(plan) === undefined ? countRunsToRuleOut(scriptIn(plan)?.rate ?? unmeasured, maxRuns) : 1;

export interface Repetitions {
  /** The run that failed, or else one that was inconclusive, or else the last one. */
  readonly shown: Trial;
  /** A message for the user that says how often the script passed. Undefined unless every run passed. */
  readonly account: string | undefined;
}

/**
 * Runs a plan's script until it fails, is inconclusive, or has passed often enough to rule out its failure. After Ctrl-C,
 * `runOnce` must throw or return an inconclusive run.
 */
export async function repeatUntilFailure(plan: RunPlan, runOnce: () => Promise<Trial>): Promise<Repetitions> {
  const needed = countNeededPasses(plan);
  const { counts, last } = await repeat(runOnce, ({ passed }, runs) => passed < runs || passed === needed);
  const hasPassed = counts.passed === needed && findRace(plan) === undefined;
  const isRuledOut = scriptIn(plan)?.rate !== undefined && needed < maxRuns;
  return { shown: last as Trial, account: hasPassed ? describePasses(needed, isRuledOut) : undefined };
}

const describePasses = (runs: number, isRuledOut: boolean): string =>
  `The script passed ${pluralize(runs, 'time')} on real nodes. ${isRuledOut ? 'At its recorded rate, the bug would stay hidden that long with a probability below 1%.' : 'That does not prove a fix, because the script may fail only rarely.'}`;
