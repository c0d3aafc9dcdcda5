/** Replays the script of a failure without saving the run, to find out whether it still fails. */
import { summarizeRun } from '../../../reports/rows/summary.ts';
import { invariant } from '../../core/errors.ts';
import { simulation } from '../../environments/simulation/simulation.ts';
import type { RunSummary } from '../../report/run-summary.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { type RunPlan, scriptIn } from '../../run/plan/plan.ts';
import { resolveScript } from '../../run/plan/script-plan.ts';
import { run } from '../../run/run.ts';
import { hasFailedBefore } from '../../run/script/recorded-failure.ts';
import { chooseShown, searchNearby } from './nearby-schedules.ts';
import { trialLimits } from './trial.ts';

export interface ScriptReplay {
  /** The plan of the run that `row` describes: the script itself, or a nearby schedule. */
  readonly plan: RunPlan;
  readonly row: RunSummary;
}

export async function replayScript(
  plan: RunPlan,
  file: string,
  catalogue: Catalogue,
  signal: AbortSignal,
): Promise<ScriptReplay> {
  const [script, environment, start] = [scriptIn(plan), simulation(), performance.now()];
  invariant(script !== undefined, () => `${file} has no script`);
  const test = resolveScript(plan, script, catalogue, file);
  const unsaved = { environment, resultsFolder: null, version: '', program: '', limits: trialLimits, signal };
  const { report: exact } = await run({ ...unsaved, test });
  const mustSearch = hasFailedBefore(plan) && exact.outcome.exitCode !== 1;
  const shown = chooseShown(exact, mustSearch ? await searchNearby(test, script, environment, signal) : null);
  const report = shown === null ? exact : (await run({ ...unsaved, test: { ...test, plan: shown.plan } })).report;
  return {
    plan: shown?.plan ?? test.plan,
    row: { ...summarizeRun(report, null), seconds: (performance.now() - start) / 1000 },
  };
}
