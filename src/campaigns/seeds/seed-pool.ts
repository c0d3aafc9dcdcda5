/**
 * A pool of workers that run seeds or shrinking trials. It runs one simulation per core. A cluster on isolated
 * processes runs in real time and mostly waits, so several of those share a core.
 */
import { setMaxListeners } from 'node:events';
import { availableParallelism } from 'node:os';
import { Interruption } from '../../core/errors.ts';
import { ownCpuSeconds } from '../../environments/supervisor/supervised-cpu.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { RunningSeed } from '../events.ts';
import { type SeedResult, isFailing, isNewFailure } from '../seed-result.ts';
import type { RunTrial, TrialRequest, TrialResult } from '../trials/trial.ts';
import { clustersPerCore, countMaxClusters, followIdleTime } from './cluster-limit.ts';
import { type DeterminismCheck, type SeedThread, runTwice } from './determinism.ts';
import type { RecordingOptions } from './first-runs.ts';
import { IsolatedWorker } from './isolated-worker.ts';
import { Overdue } from './run-in-order.ts';
import type { RunSeed } from './run-seeds.ts';
import type { PlannedRun, RunResult, SeedJob, SeedProgress } from './seed-job.ts';
import { SeedWorker } from './seed-worker.ts';
import { Slots } from './slots.ts';

interface PoolWorker {
  readonly supervisedSeconds?: number;
  close(): Promise<void>;
}

export type SeedRunner = Pick<SeedWorker, 'run' | 'record' | 'trial'> & PoolWorker;

/** Executes one run on a worker. Rejects with `Overdue` if the time of `--for` was up before the run had a result. */
export type Run = (planned: PlannedRun) => Promise<RunResult>;

export interface RunnerOptions {
  /** Aborting it rejects the unfinished seeds, and terminates their workers. */
  readonly signal?: AbortSignal;
  /** Like `signal`, but aborts only the runs with `mayDrop`. It fires once the search has run too far past `--for`. */
  readonly overdue?: AbortSignal | undefined;
  /**
   * Set if runs use isolated processes instead of the simulation. Such runs mostly wait, so the pool starts several per
   * core. With `most`, it adds still more while the cores are idle.
   */
  readonly isolates?: 'most' | 'some' | undefined;
  /** Called as soon as a seed has failed, before the seed is rerun to compare traces. */
  readonly onFailure?: (result: SeedResult) => void;
  /** Returns where to record the first run of a seed. By default, nothing is recorded. */
  readonly orderFor?: ((seed: number) => RecordingOptions) | undefined;
  /**
   * Computes the result for one seed. It may call `run` several times. Default: simulates the seed once. If `isRerun`
   * is true, the seed already has a result, and the function must repeat the run that produced it.
   */
  readonly runSeed?: ((seed: number, run: Run, isRerun: boolean) => Promise<SeedResult>) | undefined;
}

/** A set of interchangeable workers, such as threads. A new worker is started only when a job finds none idle. */
class Workers<Worker extends PoolWorker> {
  /** Includes the workers that have been discarded. */
  readonly started = new Set<Worker>();
  /** The workers that can take a job. A worker with room for three more jobs appears three times. */
  #idle: Worker[] = [];
  readonly #start: () => Worker;
  readonly #maxJobs: number;

  constructor(start: () => Worker, maxJobs = 1) {
    this.#start = start;
    this.#maxJobs = maxJobs;
  }

  /** Runs a job on a worker. Rejects with an Interruption as soon as `signal` is aborted. */
  async use<Value>(signal: AbortSignal, job: (worker: Worker) => Promise<Value>): Promise<Value> {
    if (signal.aborted) throw interruption();
    const worker = this.#idle.pop() ?? this.#start();
    if (!this.started.has(worker)) this.#idle.push(...Array<Worker>(this.#maxJobs - 1).fill(worker));
    this.started.add(worker);
    const { promise, resolve, reject } = Promise.withResolvers<Value>();
    const abort = (): void => reject(interruption());
    signal.addEventListener('abort', abort);
    try {
      job(worker).then(resolve, reject);
      const value = await promise;
      this.#idle.push(worker);
      return value;
    } catch (error) {
      // The job failed or was aborted, so the worker may have crashed or still be busy. Discard it. The exception is a
      // failed job on a shared worker: closing that worker would also end its other jobs.
      const isDiscarded = signal.aborted || this.#maxJobs === 1;
      this.#idle = isDiscarded ? this.#idle.filter((other) => other !== worker) : [...this.#idle, worker];
      if (isDiscarded) await worker.close();
      throw error;
    } finally {
      signal.removeEventListener('abort', abort);
    }
  }
}

export class SeedPool implements AsyncDisposable {
  readonly running: Set<RunningSeed> = new Set();
  readonly #threads: Workers<SeedRunner>;
  /**
   * The threads that run a seed a second time to check its determinism, so that the two runs never share a thread's
   * state.
   */
  readonly #otherThreads: Workers<SeedRunner>;
  readonly #sharedEnclosures: Workers<IsolatedWorker>;
  /**
   * Workers for the runs that cannot share a worker. Such a run either needs the whole machine, or uses container
   * images, whose nodes have fixed addresses.
   */
  readonly #enclosures: Workers<IsolatedWorker>;
  /** Limits the number of active runs. A run takes one slot, or all of them if it needs the machine to itself. */
  readonly #slots: Slots;
  #limiter: Disposable | undefined;
  readonly #processors: Slots;
  readonly #cpuBefore = ownCpuSeconds();
  readonly #size: number;

  /** `maxProcessors` limits how many processors the runs use at the same time. */
  constructor(reason: string, maxProcessors: number, start: () => SeedRunner = () => new SeedWorker({ reason })) {
    this.#size = Math.max(1, Math.min(maxProcessors, availableParallelism()));
    this.#threads = new Workers(start);
    this.#otherThreads = new Workers(start);
    this.#enclosures = new Workers(() => new IsolatedWorker(this.#size));
    this.#sharedEnclosures = new Workers(() => new IsolatedWorker(this.#size), clustersPerCore.max);
    this.#slots = new Slots(Math.min(clustersPerCore.min * this.#size, countMaxClusters(this.#size)));
    this.#processors = new Slots(this.#size);
  }

  /** The CPU time since the pool was created. `own` covers this process, and `supervised` the processes of the runs. */
  get cpuSeconds(): { readonly own: number; readonly supervised: number } {
    const supervised = this.#workers.reduce((sum, { supervisedSeconds = 0 }) => sum + supervisedSeconds, 0);
    return { own: ownCpuSeconds() - this.#cpuBefore, supervised };
  }

  get #workers(): readonly PoolWorker[] {
    return [this.#threads, this.#otherThreads, this.#sharedEnclosures, this.#enclosures].flatMap(({ started }) =>
      Array.from<PoolWorker>(started),
    );
  }

  /**
   * Returns one function for each run that may be active at the same time. Each function takes a number, usually a
   * seed, and runs `requestFor(number)`. `check` selects seeds to run twice, in different threads. Comparing their two
   * traces detects nondeterminism.
   */
  runners(
    requestFor: (seed: number) => PlanRequest,
    check: DeterminismCheck = { runsTwice: () => false },
    options: RunnerOptions = {},
  ): readonly RunSeed[] {
    const { signal = new AbortController().signal, overdue, isolates, onFailure, orderFor } = options;
    const { runSeed = (seed, run) => run({ request: requestFor(seed) }) } = options;
    const unlessOverdue = AbortSignal.any([signal, ...(overdue === undefined ? [] : [overdue])]);
    const thread = (threads: Workers<SeedRunner>, isRerun: boolean): SeedThread => ({
      run: async (seed) => {
        let hasStarted = isRerun;
        const run: Run = async (planned) => {
          const { isolation, mayDrop = false, cutsAt = Infinity } = planned;
          using _ = await this.#reserve(planned);
          if (mayDrop && !hasStarted && Date.now() >= cutsAt) throw new Overdue(false);
          hasStarted = true;
          const order = isRerun || isolation?.screening !== undefined ? undefined : orderFor?.(seed);
          const job = { ...planned, order, needsHash: check.needsHash?.(seed) ?? true };
          return await this.#run(job, threads, mayDrop ? unlessOverdue : signal).catch((error: unknown) => {
            throw error instanceof Interruption && !signal.aborted ? new Overdue(true) : error;
          });
        };
        const result = await runSeed(seed, run, isRerun);
        if (!isNewFailure(result)) return result;
        onFailure?.(result);
        if (check.hashesFailures !== true || result.trace?.hash !== '') return result;
        const request = requestFor(seed);
        const hashed = await threads.use(signal, (worker) => worker.run({ request })).catch(() => result);
        return isFailing(hashed) ? hashed : result;
      },
      record: (seed) => threads.use(signal, (worker) => worker.record(requestFor(seed))),
    });
    // Remove the listener limit, because each running seed adds a listener to the signal.
    setMaxListeners(0, signal, unlessOverdue);
    if (isolates === 'most') this.#limiter ??= followIdleTime(this.#slots, this.#size);
    const runner = runTwice(thread(this.#threads, false), thread(this.#otherThreads, true), check, signal);
    const counts = { most: countMaxClusters(this.#size), some: this.#slots.limit, none: this.#size };
    return Array.from({ length: counts[isolates ?? 'none'] }, () => runner);
  }

  /**
   * Returns one `RunTrial` function per processor. Once `signal` is aborted, every trial resolves at once as if it had
   * not failed, and the thread of an unfinished trial is terminated.
   */
  trialRunners(signal: AbortSignal): readonly RunTrial[] {
    // Remove the listener limit, because each running trial adds a listener to the signal.
    setMaxListeners(0, signal);
    return Array.from({ length: this.#size }, () => (request) => this.#runTrial(request, signal));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#limiter?.[Symbol.dispose]();
    await Promise.all(this.#workers.map((worker) => worker.close()));
  }

  /**
   * Waits until the machine has room for the run. A run with a script goes to the front of the queue, because it
   * confirms a failure, which matters more than starting new seeds.
   */
  async #reserve({ isolation, request }: PlannedRun): Promise<Disposable> {
    const taken = new DisposableStack();
    const place = request.script === undefined ? 'last' : 'first';
    if (isolation === undefined) taken.use(await this.#processors.take('one', place));
    taken.use(await this.#slots.take(isolation?.isAlone === true ? 'all' : 'one', place));
    return taken;
  }

  async #run(
    job: SeedJob & { readonly needsHash: boolean },
    threads: Workers<SeedRunner>,
    signal: AbortSignal,
  ): Promise<RunResult> {
    const { request, isolation } = job;
    const running: RunningSeed = { seed: request.seed };
    const onProgress = (progress: SeedProgress): void => void (running.progress = progress);
    const isShared = isolation?.images.size === 0 && isolation.isAlone !== true;
    const enclosures = isShared ? this.#sharedEnclosures : this.#enclosures;
    this.running.add(running);
    try {
      return await (isolation === undefined
        ? threads.use(signal, (worker) => worker.run(job, onProgress))
        : enclosures.use(signal, (worker) => worker.run({ ...job, isolation }, onProgress)));
    } finally {
      this.running.delete(running);
    }
  }

  async #runTrial(request: TrialRequest, signal: AbortSignal): Promise<TrialResult> {
    try {
      return await this.#threads.use(signal, (worker) => worker.trial(request));
    } catch (error) {
      if (signal.aborted) return { steps: 0, work: 0, failed: null };
      throw error;
    }
  }
}

const interruption = (): Error => new Interruption('Interrupted before there was a result.');
