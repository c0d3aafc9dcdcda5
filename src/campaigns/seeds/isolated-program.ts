/** The entry point of a process in an enclosure. It runs the seeds and trials that it receives, side by side. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getEachMessage, sendMessage } from 'execa';
import type { StoredHooks } from '../../core/stored-hooks.ts';
import type { Duration } from '../../core/time.ts';
import { enclosed } from '../../environments/local/isolated/enclosed.ts';
import type { StoreImages } from '../../environments/simulation/server/container/store-images.ts';
import { cpuSecondsWithChildren } from '../../environments/supervisor/supervised-cpu.ts';
import type { WorkloadPlan } from '../../generators/workload.ts';
import { type Test, requiredNemesisNames } from '../../run/plan/plan.ts';
import { run } from '../../run/run.ts';
import { readSequence } from '../../run/script/sequence.ts';
import { simulated } from '../environments.ts';
import { planTest } from '../run-test.ts';
import { isFailing, seedResult } from '../seed-result.ts';
import { runSequenceTrial } from '../trials/sequence-trial.ts';
import type { TrialRequest } from '../trials/trial.ts';
import { recordFirstRun } from './first-runs.ts';
import { type Isolation, type RunResult, type SeedJob, settingsOf } from './seed-job.ts';
import { type WorkerMessage, answerJob, loadCatalogue } from './serve-jobs.ts';

interface IsolatedSeed extends SeedJob {
  readonly isolation: Isolation;
  /** The command that started harness, for the commands that messages suggest. */
  readonly program: string;
}

export type IsolatedJob = IsolatedSeed | { readonly trial: TrialRequest; readonly images: StoreImages };

export interface IsolatedRun {
  readonly result: RunResult;
  /** Where the run was recorded, as a path in the enclosure. */
  readonly path: string;
  /** The CPU time of this process and its servers so far. */
  readonly cpuSeconds: number;
}

async function runTrial(trial: TrialRequest, images: StoreImages) {
  const { system, source } = trial.plan;
  const catalogue = await loadCatalogue({ system, source: source ?? undefined });
  return await runSequenceTrial(trial, enclosed(images, 'copied'), catalogue);
}

function withBriefWaits({ workload, ...test }: Test, givesUpAfter: Duration | undefined): Test {
  if (givesUpAfter === undefined) return { ...test, workload };
  const generator = (plan: WorkloadPlan) => workload.generator({ ...plan, givesUpAfter });
  return { ...test, workload: { ...workload, generator } };
}

type Send = (message: WorkerMessage<unknown>) => void;

async function runSeed(job: IsolatedSeed, send: Send): Promise<IsolatedRun> {
  const { request, isolation, order, program } = job;
  const { images, givesUpAfter } = isolation;
  const setup = { request, chosen: simulated(), catalogue: await loadCatalogue(request) };
  const plan = (): Test => withBriefWaits(planTest(setup, request.seed), givesUpAfter);
  const own = settingsOf(job, plan, (progress) => send({ progress }));
  const settings = { ...own, program, environment: enclosed(images, 'empty') };
  const path = join(tmpdir(), 'run');
  const finished = order === undefined ? await run(settings) : await recordFirstRun({ ...order, path }, settings);
  const result = seedResult(finished, requiredNemesisNames(own.test), own.cut);
  const isSuspect = isFailing(result) && givesUpAfter !== undefined;
  return {
    result: isSuspect ? { ...result, script: readSequence(finished.history, own.test.plan, Infinity) } : result,
    path,
    cpuSeconds: cpuSecondsWithChildren(),
  };
}

for await (const message of getEachMessage()) {
  const { id, job, hooks } = message as { id: number; job: IsolatedJob; hooks: readonly (keyof StoredHooks)[] };
  const send: Send = (body) => void sendMessage({ id, body });
  void answerJob<unknown>(hooks, () => ('trial' in job ? runTrial(job.trial, job.images) : runSeed(job, send))).then(
    send,
  );
}
// A store's client may have left a connection open.
process.exit(0);
