/**
 * The entry point of a worker thread. It runs the simulated seeds, shrinking trials and scripts that it receives, one
 * at a time.
 */
import { workerData } from 'node:worker_threads';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { simulation } from '../../environments/simulation/simulation.ts';
import { supervisedCpuSeconds } from '../../environments/supervisor/supervised-cpu.ts';
import type { ScriptReplay } from '../trials/replay-script.ts';
import type { Step } from './determinism.ts';
import { type SeedResult, isFailing, seedResult } from '../seed-result.ts';
import { expand } from '../../run/plan/expand.ts';
import { type RunPlan, type Test, requiredNemesisNames } from '../../run/plan/plan.ts';
import { type TrialRequest, type TrialResult, tryCandidate } from '../trials/candidate.ts';
import { seedEnvironment } from '../shortcuts.ts';
import { recordFirstRun } from './first-runs.ts';
import { type SeedJob, settingsOf, withScript } from './seed-job.ts';
import { type WorkerTask, loadCatalogue, postToParent, serveJobs } from './serve-jobs.ts';
import { toGroupKey } from '../../run/facts/failure-identity.ts';
import { runTrial } from '../trial.ts';

export interface SimulatedJob extends SeedJob {
  /** Whether to also return every simulation step. */
  readonly record?: true;
  /** Whether the result needs a trace hash. Defaults to true. */
  readonly needsHash?: boolean;
}

export interface SeedRun {
  readonly result: SeedResult;
  /** Empty unless `record` was set. */
  readonly steps: readonly Step[];
  /** The CPU time of the supervised processes of all runs of this thread so far. */
  readonly supervisedSeconds: number;
}

export interface TrialJob {
  readonly trial: TrialRequest;
}

export interface ScriptJob {
  readonly plan: RunPlan;
  /** The script's file, for error messages. */
  readonly file: string;
  /** The value of `--pull`, for a script that runs in containers. */
  readonly pull?: string | undefined;
}

export type Job = SimulatedJob | TrialJob | ScriptJob;

// `program` is the command that started harness, such as `npx harness`. Error messages use it as the prefix of the
// commands that they suggest.
const { reason, program } = workerData as WorkerTask & { readonly program: string };
const { signal } = new AbortController();

async function runSeed(job: SimulatedJob): Promise<SeedRun> {
  const { request, record = false, needsHash = true, order } = job;
  const steps: Step[] = [];
  const environment = record
    ? simulation({ observe: (at, who, kind, input, detail) => void steps.push({ at, who, kind, input, detail }) })
    : simulation();
  const catalogue = await loadCatalogue(request);
  const plan = (): Test => expand(request, { ...environment, reason }, catalogue);
  const settings = {
    ...settingsOf(job, plan, (progress) => postToParent({ progress })),
    environment,
    program,
  };
  const { test, cut } = settings;
  const finished = order
    ? await recordFirstRun(order, settings)
    : await runTrial(needsHash ? settings : { ...settings, environment: seedEnvironment(test) });
  // A violation's symptom names the protocol rule that a node broke. A protocol's first run does not check those rules,
  // so a seed with a violation runs again with the checks on.
  const lacksRules =
    !record && finished.report.outcome.kind === 'violated' && !capabilitiesOf(test.system).isSupervised;
  const { symptoms, warnings } = (lacksRules ? await runTrial({ ...settings, checksRules: true }) : finished).report;
  const result = seedResult(finished, requiredNemesisNames(test), cut);
  return {
    result: {
      ...(job.reportsHang === true && !isFailing(result) ? withScript(result, finished.history, test) : result),
      ...(symptoms && { symptoms, identity: toGroupKey(symptoms) }),
      ...(warnings && { warnings }),
    },
    steps,
    supervisedSeconds: await supervisedCpuSeconds(),
  };
}

/**
 * A short time limit per step, for trials that shrink an endless loop. Many such trials hit the loop and would each
 * wait for the full limit. The final run confirms the failure with the full limit.
 */
const trialStepLimitMs = 100;

async function runTrialJob({ trial }: TrialJob): Promise<TrialResult> {
  const { plan, failure, stormLimit } = trial;
  const loops = failure.kind === 'finding' && failure.finding === 'runaway' && plan.pattern.kind === 'script';
  const environment = simulation({
    ...(stormLimit === undefined ? {} : { stormLimit }),
    ...(loops ? { stepLimitMs: trialStepLimitMs } : {}),
  });
  return await tryCandidate(
    trial,
    environment,
    await loadCatalogue({ system: plan.system, source: plan.source ?? undefined }),
  );
}

async function runScriptJob({ plan, file, pull }: ScriptJob): Promise<ScriptReplay> {
  const catalogue = await loadCatalogue({ system: plan.system, source: plan.source ?? undefined });
  return await (await import('../trials/replay-script.ts')).replayScript(plan, file, catalogue, signal, pull);
}

serveJobs((job: Job) => ('trial' in job ? runTrialJob(job) : 'plan' in job ? runScriptJob(job) : runSeed(job)));
