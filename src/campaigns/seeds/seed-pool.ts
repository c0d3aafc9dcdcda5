/**
 * A pool of workers that run seeds or shrinking trials. It runs one simulation per core. A cluster on isolated
 * processes runs in real time and mostly waits, so several of those share a core.
 */
import { addAbortListener, setMaxListeners } from 'node:events';
import { availableParallelism } from 'node:os';
import { Interruption, UnsupportedError } from '../../core/errors.ts';
import { ownCpuSeconds } from '../../environments/supervisor/supervised-cpu.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { RunningSeed } from '../events.ts';
import {
  type SeedResult,
  interruptedResult,
  isFailing,
  isNew,
  isNewFailure,
  unexplainedResult,
} from '../seed-result.ts';
import type { TrialRunner, TrialRequest, TrialResult } from '../trials/candidate.ts';
import { clustersPerCore, countMaxClusters, followIdleTime } from './cluster-limit.ts';
import { type DeterminismCheck, type SeedThread, runTwice } from './determinism.ts';
import type { RecordingOptions } from './first-runs.ts';
import { IsolatedWorker } from './isolated-worker.ts';
import { Overdue } from './run-in-order.ts';
import type { RunSeed } from './run-seeds.ts';
import type { PlannedRun, RunResult, SeedJob, SeedProgress } from './seed-job.ts';
import { SeedWorker } from './seed-worker.ts';
import { Slots } from './slots.ts';
import type { Pending } from '../../run/drive/progress.ts';

interface PoolWorker {
  readonly supervisedSeconds?: number;
  close(): Promise<void>;
}

export type SeedRunner = Pick<SeedWorker, 'run' | 'record' | 'trial'> & PoolWorker;

type IsolatedRunner = Pick<IsolatedWorker, 'run'> & PoolWorker;

/** Starts a worker for each place. Tests replace them. */
interface WorkerStarters {
  readonly simulated: () => SeedRunner;
  readonly isolated: () => IsolatedRunner;
}

/** Executes one run on a worker. Rejects with `Overdue` if the time of `--for` was up before the run had a result. */
export type Run = (planned: PlannedRun, control?: RunControl) => Promise<RunResult>;

export interface RunControl {
  /** Aborting it drops the run. */
  readonly signal?: AbortSignal;
  /** Called with each progress report of the run. */
  readonly onPending?: (pending: Pending | undefined) => void;
}

type Job = SeedJob & { readonly needsHash: boolean };

export interface RunnerOptions {
  /** Aborting it rejects the unfinished seeds, and terminates their workers. */
  readonly signal?: AbortSignal;
  /**
   * Fires with `signal` if the user has interrupted the command. A run that is checking a possible failure then returns
   * `interruptedResult` instead of rejecting.
   */
  readonly interruption?: AbortSignal;
  /**
   * Fires once the search has run too far past `--for`. It aborts the runs with `mayDrop`, except those with something
   * pending, which get their full time.
   */
  readonly overdue?: AbortSignal | undefined;
  /**
   * Set if runs use isolated processes instead of the simulation. Such runs mostly wait, so the pool starts several per
   * core. With `most`, it adds still more while the cores are idle.
   */
  readonly isolates?: 'most' | 'some' | undefined;
  /** Called as soon as a seed has a new failure or an unexplained observation, before it is rerun to compare traces. */
  readonly onSeen?: (result: SeedResult) => void;
  /** Returns where to record the first run of a seed. By default, nothing is recorded. */
  readonly orderFor?: ((seed: number, isIsolated: boolean) => RecordingOptions) | undefined;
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
      // The job failed or was aborted, so the worker may have crashed or still be busy. Discard it, unless closing it
      // would end other jobs.
      const isDiscarded = this.#idle.filter((other) => other === worker).length === this.#maxJobs - 1;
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
  readonly #sharedEnclosures: Workers<IsolatedRunner>;
  /**
   * Workers for the runs that cannot share a worker. Such a run either needs the whole machine, or uses container
   * images, whose nodes have fixed addresses.
   */
  readonly #enclosures: Workers<IsolatedRunner>;
  /** Limits the number of active runs. A run takes one slot, or all of them if it needs the machine to itself. */
  readonly #slots: Slots;
  #limiter: Disposable | undefined;
  readonly #processors: Slots;
  readonly #cpuBefore = ownCpuSeconds();
  readonly #size: number;

  /** `maxProcessors` limits how many processors the runs use at the same time. */
  constructor(reason: string, maxProcessors: number, starters: Partial<WorkerStarters> = {}) {
    this.#size = Math.max(1, Math.min(maxProcessors, availableParallelism()));
    const { simulated = () => new SeedWorker({ reason }), isolated = () => new IsolatedWorker(this.#size) } = starters;
    this.#threads = new Workers(simulated);
    this.#otherThreads = new Workers(simulated);
    this.#enclosures = new Workers(isolated);
    this.#sharedEnclosures = new Workers(isolated, clustersPerCore.max);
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
    const { signal = new AbortController().signal, isolates, onSeen, orderFor } = options;
    const { runSeed = (seed, run) => run({ request: requestFor(seed) }) } = options;
    const thread = (threads: Workers<SeedRunner>, isRerun: boolean): SeedThread => ({
      run: async (seed) => {
        let hasStarted = isRerun;
        const run: Run = async (planned, control = {}) => {
          const { isolation, mayDrop = false, cutsAt = Infinity } = planned;
          using _ = await this.#reserve(planned);
          if (mayDrop && !hasStarted && Date.now() >= cutsAt) throw new Overdue(false);
          hasStarted = true;
          const order = isRerun ? undefined : orderFor?.(seed, isolation !== undefined);
          const job = { ...planned, order, needsHash: check.needsHash?.(seed) ?? true };
          return await this.#watch(job, threads, { ...options, signal }, control);
        };
        const result = await runSeed(seed, run, isRerun);
        if (isNew(result)) onSeen?.(result);
        if (!isNewFailure(result)) return result;
        if (check.hashesFailures !== true || result.trace?.hash !== '') return result;
        const request = requestFor(seed);
        const hashed = await threads.use(signal, (worker) => worker.run({ request })).catch(() => result);
        return isFailing(hashed) ? hashed : result;
      },
      record: (seed) => threads.use(signal, (worker) => worker.record(requestFor(seed))),
    });
    // Remove the listener limit, because each running seed adds a listener to the signal.
    if (options.overdue !== undefined) setMaxListeners(0, options.overdue);
    if (isolates === 'most') this.#limiter ??= followIdleTime(this.#slots, this.#size);
    const runner = runTwice(thread(this.#threads, false), thread(this.#otherThreads, true), check, signal);
    const counts = { most: countMaxClusters(this.#size), some: this.#slots.limit, none: this.#size };
    return Array.from({ length: counts[isolates ?? 'none'] }, () => runner);
  }

  /**
   * Returns one `TrialRunner` function per processor. Once `signal` is aborted, every trial resolves at once as if it had
   * not failed, and the thread of an unfinished trial is terminated.
   */
  trialRunners(signal: AbortSignal): readonly TrialRunner[] {
    // Remove the listener limit, because each running trial adds a listener to the signal.
    setMaxListeners(0, signal);
    return Array.from({ length: this.#size }, () => (request) => this.#runCandidate(request, signal));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#limiter?.[Symbol.dispose]();
    await Promise.all(this.#workers.map((worker) => worker.close()));
  }

  /**
   * Waits until the machine has room for the run. A run with a script goes to the front of the queue, because it
   * decides a possible failure, which matters more than starting new seeds.
   */
  async #reserve({ isolation, request, isBeside }: PlannedRun): Promise<Disposable> {
    const taken = new DisposableStack();
    const place = (request.script ?? isBeside) === undefined ? 'last' : 'first';
    if (isolation === undefined) taken.use(await this.#processors.take('one', place));
    if (isBeside !== true) taken.use(await this.#slots.take(isolation?.isAlone === true ? 'all' : 'one', place));
    return taken;
  }

  /** Executes a job, unless it is dropped or interrupted. */
  async #watch(
    job: Job,
    threads: Workers<SeedRunner>,
    { signal, overdue, interruption: interrupted }: RunnerOptions & { readonly signal: AbortSignal },
    { signal: cancelled = signal, onPending }: RunControl,
  ): Promise<RunResult> {
    const { seed } = job.request;
    const running: RunningSeed = { seed };
    const dropped = new AbortController();
    const drop = (): void => void (running.progress?.pending === undefined && dropped.abort());
    using _ = job.mayDrop === true && overdue !== undefined ? addAbortListener(overdue, drop) : null;
    const onProgress = (progress: SeedProgress): void => {
      running.progress = progress;
      onPending?.(progress.pending);
    };
    if (job.isBeside !== true) this.running.add(running);
    try {
      return await this.#execute(job, threads, onProgress, AbortSignal.any([signal, cancelled, dropped.signal]));
    } catch (error) {
      const pending = running.progress?.pending?.text;
      if (pending !== undefined && interrupted?.aborted === true) return interruptedResult(seed, pending);
      // If the run's process has died, the search would run the seed in its other place, and forget what it has seen.
      if (pending !== undefined && job.isolation !== undefined && error instanceof UnsupportedError)
        return unexplainedResult(seed, 'lost-run', `The run ended before it could judge ${pending}. ${error.message}`);
      throw error instanceof Interruption && !signal.aborted ? new Overdue(true) : error;
    } finally {
      this.running.delete(running);
    }
  }

  #execute(
    job: Job,
    threads: Workers<SeedRunner>,
    onProgress: (progress: SeedProgress) => void,
    signal: AbortSignal,
  ): Promise<RunResult> {
    const { isolation } = job;
    if (isolation === undefined) return threads.use(signal, (worker) => worker.run(job, onProgress));
    const isShared = isolation.images.size === 0 && isolation.isAlone !== true;
    const enclosures = isShared ? this.#sharedEnclosures : this.#enclosures;
    return enclosures.use(signal, (worker) => worker.run({ ...job, isolation }, onProgress, signal));
  }

  async #runCandidate(request: TrialRequest, signal: AbortSignal): Promise<TrialResult> {
    try {
      return await this.#threads.use(signal, (worker) => worker.trial(request));
    } catch (error) {
      if (signal.aborted) return { steps: 0, work: 0, failed: null };
      throw error;
    }
  }
}

const interruption = (): Error => new Interruption('Interrupted before there was a result.');
