/** Replays the script of a failure without saving the run, to find out whether it still fails. */
import { summarizeRun } from '../../../reports/rows/summary.ts';
import { traitsOf } from '../../core/environment-traits.ts';
import { invariant } from '../../core/errors.ts';
import { simulation } from '../../environments/simulation/simulation.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { RunSummary } from '../../report/run-summary.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { type RunPlan, scriptIn } from '../../run/plan/plan.ts';
import { resolveScript } from '../../run/plan/script-plan.ts';
import { hasFailedBefore } from '../../run/script/recorded-failure.ts';
import { reopenEnvironment } from '../reopen-environment.ts';
import { runUnsaved } from './attempt.ts';
import { repeatUntilFailure } from './real-script.ts';
import { retryScript } from './retries.ts';
import { findRace } from './race-script.ts';

export interface ScriptReplay {
  /** The plan of the run that `row` describes: the script itself, or another attempt. */
  readonly plan: RunPlan;
  readonly row: RunSummary;
  /** A message that says which further runs were tried. Set only if the script's first run did not fail. */
  readonly account?: string | undefined;
}

export async function replayScript(
  plan: RunPlan,
  file: string,
  catalogue: Catalogue,
  signal: AbortSignal,
  pull?: string,
): Promise<ScriptReplay> {
  const script = scriptIn(plan);
  const start = performance.now();
  invariant(script !== undefined, () => `${file} has no script`);
  const test = resolveScript(plan, script, catalogue, file);
  const toRow = (report: RunReport): RunSummary => ({
    ...summarizeRun(report, null),
    seconds: (performance.now() - start) / 1000,
  });
  if (!traitsOf(plan.environment).isDeterministic) {
    const real = await reopenEnvironment({ plan, catalogue }, { pull }, { emit: () => {} }, signal);
    const { shown, account } = await repeatUntilFailure(plan, () =>
      runUnsaved(test, { environment: real.environment, signal }),
    );
    return { plan: test.plan, account, row: toRow(shown.report) };
  }
  const settings = { environment: simulation(), catalogue, signal };
  const { report: exact } = await runUnsaved(test, settings);
  const mustRetry = hasFailedBefore(plan) && findRace(plan) === undefined && exact.outcome.exitCode !== 1;
  const { shown, account } = mustRetry ? await retryScript(test, script, exact, settings) : {};
  // A run with a new seed (see recipes.ts) may be inconclusive only because it is too short for the coverage goals of a
  // normal run. A script has fewer goals, so run the recorded script of that seed and use its verdict.
  const report =
    shown?.report.outcome.exitCode === 2
      ? (await runUnsaved({ ...test, plan: shown.plan }, settings)).report
      : (shown?.report ?? exact);
  return { plan: shown?.plan ?? test.plan, account, row: toRow(report) };
}
