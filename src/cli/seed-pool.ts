/** A pool of worker threads that run simulated seeds, one at a time per processor. */
import { availableParallelism } from 'node:os';
import { type SeedThread, runTwice } from '../explore/determinism.ts';
import type { RunSeed } from '../harness/run-seeds.ts';
import type { PlanRequest } from '../harness/plan/expand.ts';
import { SeedWorker } from './seed-worker.ts';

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
