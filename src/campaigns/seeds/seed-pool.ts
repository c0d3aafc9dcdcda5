/** A pool of worker threads that run simulated seeds or shrinking trials, at most one per processor at a time. */
import { setMaxListeners } from 'node:events';
import { availableParallelism } from 'node:os';
import { type MessagePort, Worker } from 'node:worker_threads';
import { HarnessError, Interruption, UsageError } from '../../core/errors.ts';
import { storedHooks } from '../../core/stored-hooks.ts';
import { serveImages } from '../../environments/unpacked-images/image-provider.ts';
import { ownCpuSeconds } from '../../environments/supervisor/supervised-cpu.ts';
import { MachineError } from '../../core/machine-error.ts';
import { programName } from '../installation.ts';
import type { ScriptReplay } from '../trials/replay-script.ts';
import { type DeterminismCheck, type SeedThread, runTwice, type Step } from './determinism.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { RunSeed } from './run-seeds.ts';
import { type SeedResult, isFailing, isNewFailure } from '../seed-result.ts';
import type { RunTrial, TrialRequest, TrialResult } from '../trials/trial.ts';
import type { RecordingOptions } from './first-runs.ts';
import type { Job, ScriptJob, SeedRun } from './seed-program.ts';
import type { WorkerReply, WorkerTask } from './serve-jobs.ts';

export type SeedRunner = Pick<SeedWorker, 'run' | 'record' | 'trial' | 'close'> & {
  readonly supervisedSeconds?: number;
};

export interface RunnerOptions {
  /** Aborting it rejects the unfinished seeds, and terminates their threads. */
  readonly signal?: AbortSignal;
  /** Called as soon as a seed has failed, before the seed is rerun to compare traces. */
  readonly onFailure?: (result: SeedResult) => void;
  /** Returns where to record the first run of a seed. By default, nothing is recorded. */
  readonly orderFor?: ((seed: number) => RecordingOptions) | undefined;
  /** Produces a seed's result by calling `run`, perhaps several times. Default: one run of the seed's request. */
  readonly runSeed?:
    | ((seed: number, run: (request: PlanRequest) => Promise<SeedResult>) => Promise<SeedResult>)
    | undefined;
}

export class SeedPool implements AsyncDisposable {
  /** Each worker is started when it is first needed. */
  readonly #workers = new Map<number, SeedRunner>();
  /** Includes the workers that have been discarded. */
  readonly #started = new Set<SeedRunner>();
  readonly #cpuBefore = ownCpuSeconds();
  readonly #size: number;
  readonly #start: () => SeedRunner;

  /** `maxThreads` limits how many threads run at the same time. */
  constructor(reason: string, maxThreads: number, start: () => SeedRunner = () => new SeedWorker({ reason })) {
    this.#start = start;
    this.#size = Math.max(1, Math.min(maxThreads, availableParallelism()));
  }

  /** The CPU time since the pool was created: that of this process, and that of the seeds' supervised processes. */
  get cpuSeconds(): { readonly own: number; readonly supervised: number } {
    const supervised = [...this.#started].reduce((sum, { supervisedSeconds = 0 }) => sum + supervisedSeconds, 0);
    return { own: ownCpuSeconds() - this.#cpuBefore, supervised };
  }

  /**
   * Returns one runner for each slot of the pool. A runner takes a number, usually a seed, and runs the request that
   * `requestFor` returns for that number. If `check` selects a run, the run is executed in one thread and then again in
   * another, and the two traces are compared.
   */
  runners(
    requestFor: (seed: number) => PlanRequest,
    check: DeterminismCheck = { runsTwice: () => false },
    {
      signal = new AbortController().signal,
      onFailure,
      orderFor,
      runSeed = (seed, run) => run(requestFor(seed)),
    }: RunnerOptions = {},
  ): readonly RunSeed[] {
    const thread = (index: number, order?: typeof orderFor): SeedThread => ({
      run: async (seed) => {
        const result = await runSeed(seed, (request) =>
          this.#use(index, signal, (worker) => worker.run(request, check.needsHash?.(seed), order?.(seed))),
        );
        if (!isNewFailure(result)) return result;
        onFailure?.(result);
        if (check.hashesFailures !== true || result.trace?.hash !== '') return result;
        const hashed = await this.#use(index, signal, (worker) => worker.run(requestFor(seed))).catch(() => result);
        return isFailing(hashed) ? hashed : result;
      },
      record: (seed) => this.#use(index, signal, (worker) => worker.record(requestFor(seed))),
    });
    // Remove the listener limit, because each running seed adds a listener to the signal.
    setMaxListeners(0, signal);
    return Array.from({ length: this.#size }, (_, index) =>
      runTwice(thread(2 * index, orderFor), thread(2 * index + 1), check),
    );
  }

  /**
   * Returns one `RunTrial` function per slot of the pool. Once `signal` is aborted, every trial resolves at once as if
   * it had not failed, and the thread of an unfinished trial is terminated.
   */
  trialRunners(signal: AbortSignal): readonly RunTrial[] {
    // Remove the listener limit, because each running trial adds a listener to the signal.
    setMaxListeners(0, signal);
    return Array.from({ length: this.#size }, (_, index) => (request) => this.#runTrial(2 * index, request, signal));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#workers.values()].map((worker) => worker.close()));
  }

  async #runTrial(index: number, request: TrialRequest, signal: AbortSignal): Promise<TrialResult> {
    try {
      return await this.#use(index, signal, (worker) => worker.trial(request));
    } catch (error) {
      if (signal.aborted) return { steps: 0, work: 0, failed: null };
      throw error;
    }
  }

  /** Runs a job on a worker. Rejects with an Interruption as soon as `signal` is aborted. */
  async #use<Value>(index: number, signal: AbortSignal, job: (worker: SeedRunner) => Promise<Value>): Promise<Value> {
    if (signal.aborted) throw interruption();
    const worker = this.#workers.get(index) ?? this.#start();
    this.#workers.set(index, worker);
    this.#started.add(worker);
    let abort: (() => void) | undefined;
    try {
      return await new Promise((resolve, reject) => {
        abort = () => reject(interruption());
        signal.addEventListener('abort', abort);
        job(worker).then(resolve, reject);
      });
    } catch (error) {
      // Discard the worker, because its thread is still busy or has crashed, and later jobs must not wait for it.
      this.#workers.delete(index);
      await worker.close();
      throw error;
    } finally {
      if (abort !== undefined) signal.removeEventListener('abort', abort);
    }
  }
}

const interruption = (): Error => new Interruption('Interrupted before there was a result.');

/** Nearly all objects in a simulation are short-lived, so a large young generation avoids copying them. */
export const maxYoungGenerationSizeMb = 96;

/** The bundle of `seed-program.ts`, which loads faster than its modules. */
const seedProgram = new URL('../../../program/seed-program.js', import.meta.url);

/** A worker thread whose program answers one job at a time. */
export class JobThread<Request> {
  readonly #worker: Worker;

  constructor(program: URL, task: WorkerTask) {
    const workerData = { ...task, program: programName(), imagePort: serveImages(), hooks: Object.keys(storedHooks) };
    const resourceLimits = { maxYoungGenerationSizeMb };
    this.#worker = new Worker(program, { workerData, resourceLimits, transferList: [workerData.imagePort] });
  }

  async close(): Promise<void> {
    await this.#worker.terminate();
  }

  /** `name` identifies the job in an error message. `ports` are the ports that the job contains. */
  send<Value>(job: Request, name: string, ports: readonly MessagePort[] = []): Promise<Value> {
    return new Promise((resolve, reject) => {
      const fail = (error: Error): void => reject(explainCrash(error, name));
      const exited = (code: number): void => fail(new HarnessError(`${name}: its thread exited with code ${code}.`));
      this.#worker.once('error', fail).once('exit', exited);
      this.#worker.once('message', (reply: WorkerReply<Value>) => {
        this.#worker.off('error', fail).off('exit', exited);
        if (reply.ok) resolve(reply.value);
        else reject(toError(reply, name));
      });
      this.#worker.postMessage(job, ports);
    });
  }
}

/** A worker thread that runs one seed or trial at a time. */
export class SeedWorker extends JobThread<Job> {
  /** See `SeedRun`. */
  supervisedSeconds = 0;

  constructor(task: WorkerTask) {
    super(seedProgram, task);
  }

  async run(request: PlanRequest, needsHash = true, order?: RecordingOptions): Promise<SeedResult> {
    const run = await this.send<SeedRun>({ request, record: false, needsHash, order }, `Seed ${request.seed}`);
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

/** Recreates the error of a job. `name` identifies the job. */
export function toError({ kind, error }: WorkerReply<unknown> & { readonly ok: false }, name: string): Error {
  if (kind === 'usage') return new UsageError(error);
  return kind === 'machine' ? new MachineError(error) : new HarnessError(`${name}: ${error}`);
}

function explainCrash(error: NodeJS.ErrnoException, name: string): Error {
  if (error.code !== 'ERR_WORKER_OUT_OF_MEMORY') return error;
  return new HarnessError(
    `${name} ran out of memory. Check whether the system's state or messages grow without bound, or raise the limit with NODE_OPTIONS=--max-old-space-size=MEGABYTES.`,
    { cause: error },
  );
}
