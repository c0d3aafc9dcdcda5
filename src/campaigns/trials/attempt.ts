/**
 * Runs attempts to reproduce a known failure, without saving them. An attempt can be recorded as a script, so that it
 * can be repeated and saved later.
 */
import type { Environment } from '../../environments/environment.ts';
import type { RunPlan, Test } from '../../run/plan/plan.ts';
import type { Script, ScriptAdapter } from '../../run/plan/script.ts';
import { markFailed } from '../../run/script/recorded-failure.ts';
import { ScriptRecorder } from '../../run/script/recorder.ts';
import { scriptedPlan } from './edits.ts';
import { trialLimits } from './candidate.ts';
import { type Expectation, type Trial, runTrial } from '../trial.ts';

export interface Attempt extends Pick<Trial, 'report' | 'verdict'> {
  /** The plan with the script that repeats the attempt. */
  readonly plan: RunPlan;
}

export interface AttemptSettings extends Expectation {
  readonly environment: Environment;
  readonly signal: AbortSignal;
}

export const runUnsaved = (test: Test, settings: AttemptSettings, recorder?: ScriptRecorder): Promise<Trial> =>
  runTrial({ ...settings, limits: trialLimits, test, recorder });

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
  const { report, verdict } = await runUnsaved(test, settings, recorder);
  const script = { ...markFailed(recorder.script(), plan, recorder.roles), recipe, needsSuccess };
  return {
    plan: { ...scriptedPlan(plan, { ...plan, script }), stopsEarly: plan.stopsEarly },
    report,
    verdict,
  };
}
