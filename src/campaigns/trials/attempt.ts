/**
 * Runs attempts to reproduce a known failure, without saving them. An attempt can be recorded as a script, so that it
 * can be repeated and saved later.
 */
import type { Environment } from '../../environments/environment.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { RunPlan, Test } from '../../run/plan/plan.ts';
import type { Script, ScriptAdapter } from '../../run/plan/script.ts';
import { run } from '../../run/run.ts';
import { markFailed } from '../../run/script/recorded-failure.ts';
import { ScriptRecorder } from '../../run/script/recorder.ts';
import { scriptedPlan } from './edits.ts';
import { unsaved } from './trial.ts';

export interface Attempt {
  /** The plan with the script that repeats the attempt. */
  readonly plan: RunPlan;
  readonly report: RunReport;
}

export interface AttemptSettings {
  readonly environment: Environment;
  readonly signal: AbortSignal;
}

export async function runUnsaved(
  test: Test,
  { environment, signal }: AttemptSettings,
  recorder?: ScriptRecorder,
): Promise<RunReport> {
  return (await run({ ...unsaved, test, environment, recorder, signal })).report;
}

/**
 * Runs the test, and records it as a new script. That script is reported in place of the original one, so it inherits
 * the original's conditions for a pass, such as `needsSuccess`, even if this run did not fail.
 */
export async function recordAttempt(
  test: Test,
  settings: AttemptSettings,
  { recipe, needsSuccess }: Script,
  adapter?: ScriptAdapter,
): Promise<Attempt> {
  const { plan } = test;
  const recorder = new ScriptRecorder(test.plan, adapter);
  const report = await runUnsaved(test, settings, recorder);
  const script = { ...markFailed(recorder.script(), plan, recorder.roles), recipe, needsSuccess };
  return {
    plan: { ...scriptedPlan(plan, { ...plan, script }), stopsEarly: plan.stopsEarly },
    report,
  };
}
