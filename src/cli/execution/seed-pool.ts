/** A pool of worker threads that run simulated seeds, at most one per processor at a time. */
import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import { HarnessError } from '../../core/errors.ts';
import { type SeedThread, runTwice, type Step } from '../../explore/determinism.ts';
import type { PlanRequest } from '../../harness/plan/expand.ts';
import type { RunSeed } from '../../harness/run-seeds.ts';
import type { SeedResult } from '../../harness/seed-result.ts';
import type { SeedJob, SeedRun, WorkerReply, WorkerTask } from '../seed-program.ts';

export type SeedRunner = Pick<SeedWorker, 'run' | 'record' | 'close'>;

export class SeedPool implements AsyncDisposable {
  readonly #workers: SeedRunner[] = [];
  readonly #size: number;
  readonly #start: () => SeedRunner;

  /** `maxThreads` limits how many threads run at the same time. */
  constructor(reason: string, maxThreads: number, start: () => SeedRunner = () => new SeedWorker({ reason })) {
    this.#start = start;
    this.#size = Math.max(1, Math.min(maxThreads, availableParallelism()));
  }

  /**
   * Returns one `RunSeed` function per slot of the pool. Seeds for which `runsTwice` is true are run in two threads,
   * one after the other, and their traces are compared.
   */
  runners(
    requestFor: (seed: number) => PlanRequest,
    runsTwice: (seed: number) => boolean = () => false,
  ): readonly RunSeed[] {
    return Array.from({ length: this.#size }, (_, index): RunSeed => {
      const first = this.#thread(2 * index, requestFor);
      // The second thread is only started when it is needed.
      const twice: RunSeed = (seed) => runTwice(first, this.#thread(2 * index + 1, requestFor))(seed);
      return (seed) => (runsTwice(seed) ? twice(seed) : first.run(seed));
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(Object.values(this.#workers).map((worker) => worker.close()));
  }

  #thread(index: number, requestFor: (seed: number) => PlanRequest): SeedThread {
    const worker = (this.#workers[index] ??= this.#start());
    return { run: (seed) => worker.run(requestFor(seed)), record: (seed) => worker.record(requestFor(seed)) };
  }
}

/** Nearly all objects in a simulation are short-lived, so a large young generation avoids copying them. */
export const maxYoungGenerationSizeMb = 96;

/** The bundle of `seed-program.ts`, which loads faster than its modules. */
const seedProgram = new URL('../../../program/seed-program.js', import.meta.url);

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
      this.#worker.once('message', (reply: WorkerReply) => {
        this.#worker.off('error', fail);
        if (reply.ok) resolve(reply.value);
        else reject(new HarnessError(`Seed ${job.request.seed}: ${reply.error}`));
      });
      // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a worker thread has no origin
      this.#worker.postMessage(job);
    });
  }
}
