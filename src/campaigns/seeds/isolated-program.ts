/**
 * The entry point of the process that `IsolatedWorker` starts in an enclosure: Linux namespaces with a private network
 * and in-memory files. It runs the seeds and shrinking trials that it receives, several at once.
 */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getEachMessage, sendMessage } from 'execa';
import { BlockedError } from '../../core/errors.ts';
import { enclosed } from '../../environments/local/isolated/enclosed.ts';
import type { StoreImages } from '../../environments/simulation/server/container/store-images.ts';
import { cpuSecondsWithChildren, othersCpuSeconds } from '../../environments/supervisor/supervised-cpu.ts';
import type { Screening, WorkloadPlan } from '../../generators/workload.ts';
import { type Test, requiredNemesisNames } from '../../run/plan/plan.ts';
import { onUnownedError } from '../../environments/client-isolation.ts';
import { simulated } from '../environments.ts';
import { planTest } from '../run-test.ts';
import { seedResult } from '../seed-result.ts';
import { tryCandidate } from '../trials/candidate.ts';
import type { TrialRequest } from '../trials/candidate.ts';
import { recordFirstRun } from './first-runs.ts';
import { type Isolation, type RunResult, type SeedJob, settingsOf, withScript } from './seed-job.ts';
import { type WorkerMessage, answerJob, loadCatalogue } from './serve-jobs.ts';
import { runTrial } from '../trial.ts';

interface IsolatedSeed extends SeedJob {
  readonly isolation: Isolation;
  /** How the user started harness, such as `npx harness`. Error messages use it when they suggest a command. */
  readonly program: string;
}

export type IsolatedJob = IsolatedSeed | { readonly trial: TrialRequest; readonly images: StoreImages };

export interface IsolatedRun {
  readonly result: RunResult;
  /** The folder of the recorded run, as a path inside this process's private file system. */
  readonly path: string;
  /** The CPU time of this process and its servers so far. */
  readonly cpuSeconds: number;
}

/**
 * The parent passes the path of the supervisor's executable. This process has another user id and TMPDIR. If HOME is
 * unset, it would therefore look in a different cache, and compile the supervisor again.
 */
const supervisor = process.argv[2] as string;

async function runCandidate(trial: TrialRequest, images: StoreImages) {
  const { system, source } = trial.plan;
  const catalogue = await loadCatalogue({ system, source: source ?? undefined });
  let serverSeconds = 0;
  using _ = setInterval(() => (serverSeconds = Math.max(serverSeconds, othersCpuSeconds())), 1000);
  const result = await tryCandidate(trial, enclosed(supervisor, images, 'copied'), catalogue);
  return { ...result, serverSeconds };
}

function withScreening({ workload, ...test }: Test, screening: Screening | undefined): Test {
  if (screening === undefined) return { ...test, workload };
  const generator = (plan: WorkloadPlan) => workload.generator({ ...plan, screening });
  return { ...test, workload: { ...workload, generator } };
}

type Send = (message: WorkerMessage<unknown>) => void;

async function runSeed(job: IsolatedSeed, send: Send, signal: AbortSignal): Promise<IsolatedRun> {
  const { request, isolation, order, program } = job;
  const { images, screening } = isolation;
  const setup = { request, chosen: simulated(), catalogue: await loadCatalogue(request) };
  const plan = (): Test => withScreening(planTest(setup, request.seed), screening);
  const own = settingsOf(job, plan, (progress) => send({ progress }));
  const settings = { ...own, program, signal, environment: enclosed(supervisor, images, 'empty') };
  // This process may record several seeds at once.
  const path = join(tmpdir(), `run-${request.seed}`);
  const finished = order === undefined ? await runTrial(settings) : await recordFirstRun({ ...order, path }, settings);
  const result = seedResult(finished, requiredNemesisNames(own.test), own.cut);
  return {
    result: screening === undefined ? result : withScript(result, finished.history, own.test),
    path,
    cpuSeconds: cpuSecondsWithChildren(),
  };
}

/** The functions that answer the jobs in progress. */
const pending = new Set<Send>();

onUnownedError((error) => {
  if (error instanceof BlockedError)
    for (const send of pending) send({ ok: false, kind: 'blocked', error: error.message });
  console.error(error);
  process.exit(1);
});

// The parent closes the IPC channel to stop this process. Exit at once, so that nothing is sent on the closed channel.
process.on('disconnect', () => process.exit(0));

/** The controller of each running job. A message without a job aborts the job with its id. */
const controllers = new Map<number, AbortController>();

async function serve(id: number, job: IsolatedJob): Promise<void> {
  const { signal } = controllers.getOrInsert(id, new AbortController());
  const send: Send = (body) => void sendMessage({ id, body });
  pending.add(send);
  send(
    await answerJob<unknown>(() => ('trial' in job ? runCandidate(job.trial, job.images) : runSeed(job, send, signal))),
  );
  pending.delete(send);
  controllers.delete(id);
}

for await (const message of getEachMessage()) {
  const { id, job } = message as { id: number; job?: IsolatedJob };
  if (job === undefined) controllers.get(id)?.abort();
  else void serve(id, job);
}
