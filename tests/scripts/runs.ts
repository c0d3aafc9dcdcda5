/** Runs simulations in memory, and records them as scripts. */
import { scriptedPlan } from '../../src/campaigns/trials/edits.ts';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { defaultCheckLimits } from '../../src/run/judge/models/model-reports.ts';
import { type PlanRequest, expand, resolve } from '../../src/run/plan/expand.ts';
import { type RunPlan, type Test, paceIn } from '../../src/run/plan/plan.ts';
import { run } from '../../src/run/run.ts';
import { ScriptRecorder } from '../../src/run/script/recorder.ts';
import type { Script } from '../../src/run/plan/script.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { judgeTrial } from '../../src/campaigns/trial.ts';
import type { FailureId } from '../../src/report/failure-id.ts';

export interface ObservedRun {
  readonly report: RunReport;
  /** The steps of nodes and clients, without the timers and probes of the harness. */
  readonly steps: readonly string[];
  /** The invocations and completions of the history. */
  readonly operations: readonly string[];
  /** The recorder of the run's script. It is empty unless the run was recorded. */
  readonly recorder: ScriptRecorder;
}

export const planTest = (request: PlanRequest): Test => expand(request, { ...simulation(), reason: '' }, catalogue);

/** Returns the plan with a script in place of its fault pattern. */
export const withScript = (plan: RunPlan, script: Script): RunPlan => ({
  ...plan,
  pattern: { kind: 'script', script, pace: paceIn(plan) },
});

/** Returns the test that runs a script with the system and options of `plan`. */
export const scriptedTest = ({ plan }: Test, script: Script): Test =>
  resolve(scriptedPlan(plan, { nodes: plan.nodes, concurrency: plan.concurrency, script }), catalogue);

export async function observeRun(test: Test, isRecorded = true): Promise<ObservedRun> {
  const steps: string[] = [];
  const environment = simulation({
    observe: (at, who, kind, input) => {
      if (who !== 'control' && !input.includes('harness/probe')) steps.push(`${at} ${who} ${kind} ${input}`);
    },
  });
  const recorder = new ScriptRecorder(test.plan);
  const { report, history } = await run({
    test,
    environment,
    resultsFolder: null,
    version: '',
    program: 'harness',
    limits: { ...defaultCheckLimits, workers: 0, onlyClaims: true },
    recorder: isRecorded ? recorder : undefined,
    signal: new AbortController().signal,
  });
  const operations = history.flatMap(({ time, process, type, f, key, value }) =>
    typeof process === 'number' ? JSON.stringify([time, process, type, f, key, value]) : [],
  );
  return { report, steps, operations, recorder };
}

export const showsFailure = (report: RunReport, expects: FailureId): boolean =>
  judgeTrial(report, { expects }).verdict === 'recurred';
