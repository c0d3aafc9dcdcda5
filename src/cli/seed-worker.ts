import { Worker } from 'node:worker_threads';
import { HarnessError } from '../core/errors.ts';
import type { Step } from '../explore/determinism.ts';
import type { SeedResult } from '../harness/seed-result.ts';
import type { PlanRequest } from '../harness/plan/expand.ts';
import type { SeedJob, SeedRun, WorkerAnswer, WorkerTask } from './seed-program.ts';

/** Nearly all objects of a simulation are short-lived: a large young generation saves copying them. */
export const maxYoungGenerationSizeMb = 96;

/** The bundle of `seed-program.ts`, which loads faster than its modules. */
const seedProgram = new URL('../../program/seed-program.js', import.meta.url);

/** One thread that runs seeds, one at a time. */
export class SeedWorker {
  readonly #worker: Worker;

  constructor(workerData: WorkerTask) {
    const resourceLimits = { maxYoungGenerationSizeMb };
    this.#worker = new Worker(seedProgram, { workerData, resourceLimits });
  }

  async run(request: PlanRequest): Promise<SeedResult> {
    return (await this.#ask({ request, record: false })).result;
  }

  /** Resolves to every step of every machine, in order. */
  async record(request: PlanRequest): Promise<readonly Step[]> {
    return (await this.#ask({ request, record: true })).steps;
  }

  async close(): Promise<void> {
    await this.#worker.terminate();
  }

  #ask(job: SeedJob): Promise<SeedRun> {
    return new Promise((resolve, reject) => {
      const fail = (error: Error): void => reject(error);
      this.#worker.once('error', fail);
      this.#worker.once('message', (answer: WorkerAnswer) => {
        this.#worker.off('error', fail);
        if (answer.ok) resolve(answer.value);
        else reject(new HarnessError(`Seed ${job.request.seed}: ${answer.error}`));
      });
      // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a worker thread has no origin
      this.#worker.postMessage(job);
    });
  }
}
