/** The worker threads that run simulations. */
import { type MessagePort, Worker } from 'node:worker_threads';
import { HarnessError } from '../../core/errors.ts';
import { serveImages } from '../../environments/unpacked-images/image-provider.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { programName } from '../installation.ts';
import type { SeedResult } from '../seed-result.ts';
import type { ScriptReplay } from '../trials/replay-script.ts';
import type { TrialRequest, TrialResult } from '../trials/candidate.ts';
import type { Step } from './determinism.ts';
import type { SeedProgress } from './seed-job.ts';
import type { Job, ScriptJob, SeedRun, SimulatedJob } from './seed-program.ts';
import { type WorkerMessage, type WorkerTask, toError } from './serve-jobs.ts';

/** Nearly all objects in a simulation are short-lived, so a large young generation avoids copying them. */
export const maxYoungGenerationSizeMb = 96;

/** The bundle of `seed-program.ts`, which loads faster than its modules. */
const seedProgram = new URL('../../../program/seed-program.js', import.meta.url);

/** A worker thread whose program answers one job at a time. */
export class JobThread<Request> {
  readonly #worker: Worker;

  constructor(program: URL, task: WorkerTask) {
    const workerData = { ...task, program: programName(), imagePort: serveImages() };
    const resourceLimits = { maxYoungGenerationSizeMb };
    this.#worker = new Worker(program, { workerData, resourceLimits, transferList: [workerData.imagePort] });
  }

  async close(): Promise<void> {
    await this.#worker.terminate();
  }

  /**
   * Sends a job to the thread, and resolves to its result. `name` identifies the job in an error message. `ports` lists
   * the message ports inside the job, which must be transferred.
   */
  send<Value>(
    job: Request,
    name: string,
    ports: readonly MessagePort[] = [],
    onProgress?: (progress: SeedProgress) => void,
  ): Promise<Value> {
    return new Promise((resolve, reject) => {
      const fail = (error: Error): void => reject(explainCrash(error, name));
      const exited = (code: number): void => fail(new HarnessError(`${name}: its thread exited with code ${code}.`));
      this.#worker.once('error', fail).once('exit', exited);
      const receive = (message: WorkerMessage<Value>): void => {
        if ('progress' in message) return onProgress?.(message.progress);
        this.#worker.off('error', fail).off('exit', exited).off('message', receive);
        if (message.ok) resolve(message.value);
        else reject(toError(message, name));
      };
      this.#worker.on('message', receive);
      this.#worker.postMessage(job, ports);
    });
  }
}

/** A worker thread that runs one seed or trial at a time. */
export class SeedWorker extends JobThread<Job> {
  /** The total CPU time of the systems under test that this thread has run as separate processes. */
  supervisedSeconds = 0;

  constructor(task: WorkerTask) {
    super(seedProgram, task);
  }

  async run(job: SimulatedJob, onProgress?: (progress: SeedProgress) => void): Promise<SeedResult> {
    const run = await this.send<SeedRun>(job, `Seed ${job.request.seed}`, [], onProgress);
    this.supervisedSeconds = run.supervisedSeconds;
    return run.result;
  }

  /** Runs the request and resolves to all simulation steps, in order. */
  async record(request: PlanRequest): Promise<readonly Step[]> {
    return (await this.send<SeedRun>({ request, record: true }, `Seed ${request.seed}`)).steps;
  }

  async trial(trial: TrialRequest): Promise<TrialResult> {
    return await this.send({ trial }, 'A shrinking trial');
  }

  async replay(script: ScriptJob): Promise<ScriptReplay> {
    return await this.send(script, script.file);
  }
}

function explainCrash(error: NodeJS.ErrnoException, name: string): Error {
  if (error.code !== 'ERR_WORKER_OUT_OF_MEMORY') return error;
  return new HarnessError(
    `${name} ran out of memory. Check whether the system's state or messages grow without bound, or raise the limit with NODE_OPTIONS=--max-old-space-size=MEGABYTES.`,
    { cause: error },
  );
}
