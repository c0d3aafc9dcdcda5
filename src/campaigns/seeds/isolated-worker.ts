/**
 * Runs seeds and shrinking trials on real processes in an enclosure: Linux namespaces with a private network and
 * in-memory files. One child process (isolated-program.ts) runs all jobs, several at once if needed, so the store's
 * client is loaded only once.
 */
import { addAbortListener } from 'node:events';
import { mkdirSync } from 'node:fs';
import { dirname } from 'node:path';
import { execa } from 'execa';
import { UnsupportedError } from '../../core/errors.ts';
import { enclose } from '../../environments/local/isolated/enclosure.ts';
import { bundledPath } from '../../environments/os/compiled-path.ts';
import type { StoreImages } from '../../environments/simulation/server/container/store-images.ts';
import { buildSupervisor } from '../../environments/supervisor/supervisor-build.ts';
import { programName } from '../installation.ts';
import { removeFolder } from '../scratch-runs.ts';
import type { TrialRequest, TrialResult } from '../trials/candidate.ts';
import type { IsolatedJob, IsolatedRun } from './isolated-program.ts';
import type { Isolation, RunResult, SeedJob, SeedProgress } from './seed-job.ts';
import { type WorkerMessage, type WorkerReply, toError } from './serve-jobs.ts';
import { hasSeen } from '../../run/judge/evidence.ts';

/**
 * Starts the child process. It gets its own process group, so that Ctrl-C reaches only harness, which decides what to
 * stop. The child exits when its IPC channel closes.
 */
const spawn = (hasContainers: boolean, maxCores: number | undefined) =>
  execa(...enclose([process.execPath, bundledPath('isolated-program'), buildSupervisor()], hasContainers, maxCores), {
    ipc: true,
    stdin: 'ignore',
    stdout: 'ignore',
    buffer: { ipc: false },
    detached: true,
    reject: false,
  });

const exitTimeoutMs = 1000;

export class IsolatedWorker {
  /** The CPU time of the worker and its servers, up to the end of its latest seed. */
  supervisedSeconds = 0;
  readonly #maxCores: number | undefined;
  #jobs = 0;
  /** Started by the first job. */
  #process: ReturnType<typeof spawn> | undefined;

  /**
   * `maxCores` pins the child to the cores of `chooseCores`. All workers of this process with the same value use the
   * same cores.
   */
  constructor(maxCores?: number) {
    this.#maxCores = maxCores;
  }

  /** @throws UnsupportedError if the enclosure cannot be created, or its process has ended. */
  async trial(trial: TrialRequest, images: StoreImages): Promise<TrialResult> {
    return await this.#send({ trial, images }, images, 'A shrinking trial');
  }

  /** Aborting `signal` ends the run, but not the child's other jobs. */
  async run(
    job: SeedJob & { readonly isolation: Isolation },
    onProgress: (progress: SeedProgress) => void,
    signal: AbortSignal,
  ): Promise<RunResult> {
    const { request, isolation, order } = job;
    const { result, path, cpuSeconds } = await this.#send<IsolatedRun>(
      { ...job, program: programName() },
      isolation.images,
      `Seed ${request.seed}`,
      onProgress,
      signal,
    );
    this.supervisedSeconds = cpuSeconds;
    if (order !== undefined && hasSeen(result) && !signal.aborted) await this.#copyOut(path, order.path);
    return result;
  }

  /**
   * Ends the child process and its servers, and waits until they are gone. The child gets time to exit by itself before
   * it is killed, because `time` and the benchmarks do not see the CPU time of a killed child.
   */
  async close(): Promise<void> {
    const child = this.#process;
    if (child?.nodeChildProcess.connected === true) child.nodeChildProcess.disconnect();
    using _ = setTimeout(() => child?.kill('SIGKILL'), exitTimeoutMs);
    await child;
  }

  /**
   * Copies a recorded run from the child's in-memory file system to the disk. A failed copy is ignored, because the
   * child may already have deleted a recording that is not needed.
   */
  async #copyOut(from: string, to: string): Promise<void> {
    removeFolder(to);
    mkdirSync(dirname(to), { recursive: true });
    const { failed } = await execa('cp', ['-a', `/proc/${this.#process?.pid}/root${from}`, to], { reject: false });
    if (failed) removeFolder(to);
  }

  async #send<Value>(
    job: IsolatedJob,
    images: StoreImages,
    name: string,
    onProgress?: (progress: SeedProgress) => void,
    signal?: AbortSignal,
  ): Promise<Value> {
    const child = (this.#process ??= spawn(images.size > 0, this.#maxCores));
    const id = this.#jobs++;
    // The child may already be closing, in which case the message cannot be sent.
    using _ = signal && addAbortListener(signal, () => void child.sendMessage({ id }).catch(() => {}));
    const filter = (received: unknown): boolean => {
      const { id: own, body } = received as { id: number; body: WorkerMessage<Value> };
      if (own === id && 'progress' in body) onProgress?.(body.progress);
      return own === id && 'ok' in body;
    };
    const sent = child.sendMessage({ id, job });
    const [reply] = await Promise.all([child.getOneMessage({ filter }), sent]).catch(async (cause: unknown) => {
      if (this.#process === child) this.#process = undefined;
      const { stderr } = await child;
      const reason = stderr.slice(-400) || 'no message';
      throw new UnsupportedError(`The isolated processes have ended: ${reason}`, { cause });
    });
    const { body: answer } = reply as { body: WorkerReply<Value> };
    if (!answer.ok) throw toError(answer, name);
    return answer.value;
  }
}
