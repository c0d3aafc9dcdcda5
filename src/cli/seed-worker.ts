import { Worker } from 'node:worker_threads';
import { HarnessError } from '../core/errors.ts';
import type { Step } from '../explore/determinism.ts';
import type { SeedResult } from '../harness/seed-result.ts';
import type { PlanRequest } from '../harness/plan/expand.ts';
import type { SeedJob, SeedRun, WorkerReply, WorkerTask } from './seed-program.ts';

/** Nearly all objects in a simulation are short-lived, so a large young generation avoids copying them. */
export const maxYoungGenerationSizeMb = 96;

/** The bundle of `seed-program.ts`, which loads faster than its modules. */
const seedProgram = new URL('../../program/seed-program.js', import.meta.url);

/** A worker thread that runs one seed at a time. */
export class SeedWorker {
  readonly #worker: Worker;

  constructor(workerData: WorkerTask) {
    const resourceLimits = { maxYoungGenerationSizeMb };
    this.#worker = new Worker(seedProgram, { workerData, resourceLimits });
  }

  async run(request: PlanRequest): Promise<SeedResult> {
    return (await this.#send({ request, record: false })).result;
  }

  /** Runs the request and resolves to all simulation steps, in order. */
  async record(request: PlanRequest): Promise<readonly Step[]> {
    return (await this.#send({ request, record: true })).steps;
  }

  async close(): Promise<void> {
    await this.#worker.terminate();
  }

  #send(job: SeedJob): Promise<SeedRun> {
    return new Promise((resolve, reject) => {
      const fail = (error: Error): void => reject(error);
      this.#worker.once('error', fail);
      this.#worker.once('message', (answer: WorkerReply) => {
        this.#worker.off('error', fail);
        if (answer.ok) resolve(answer.value);
        else reject(new HarnessError(`Seed ${job.request.seed}: ${answer.error}`));
      });
      // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a worker thread has no origin
      this.#worker.postMessage(job);
    });
  }
}
