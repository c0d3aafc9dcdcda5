/** Runs several boots at the same time, each in a thread of its own. */
import { MessageChannel } from 'node:worker_threads';
import { exportFolders } from '../../../environments/simulation/server/prepared-folders.ts';
import type { Setup } from '../../run-test.ts';
import { JobThread } from '../../seeds/seed-worker.ts';
import type { BootState, WorkerBoot } from './boot-worker.ts';
import { type BootControls, type BootJob, type CheckedBoot, runCheckedBoot } from './checked-boot.ts';

export type RunBoot = (job: BootJob, controls: BootControls) => Promise<CheckedBoot>;

/** The bundle of `boot-worker.ts`. */
const program = new URL('../../../../program/boot-worker.js', import.meta.url);

/** How often a worker is told whether its boot must end. */
const pollMs = 20;

/**
 * A pool of threads that run the system. It prefers the main thread, and starts a worker only if all others are busy.
 */
export class BootThreads implements AsyncDisposable {
  readonly #setup: Setup;
  readonly #workers = new Map<number, JobThread<WorkerBoot>>();
  /** The numbers of the idle threads. The main thread is 0. */
  readonly #idle: Set<number>;
  readonly #waiting: { readonly isUrgent: boolean; readonly start: (thread: number) => void }[] = [];
  readonly #tasks: Promise<unknown>[] = [];

  constructor(setup: Setup, count: number) {
    this.#setup = setup;
    this.#idle = new Set(Array.from({ length: count }, (_, thread) => thread));
  }

  /** Runs the task once a thread is idle, and reserves that thread until the task ends. Urgent tasks start first. */
  use<Result>(isUrgent: boolean, task: (run: RunBoot) => Promise<Result>): Promise<Result> {
    const result = new Promise<number>((start) => this.#waiting.push({ isUrgent, start })).then(async (thread) => {
      try {
        return await task((job, controls) => this.#run(thread, job, controls));
      } finally {
        this.#idle.add(thread);
        this.#startNext();
      }
    });
    this.#tasks.push(result.catch(() => {}));
    this.#startNext();
    return result;
  }

  /** Waits for all tasks, so that their boots stop their nodes and remove their files. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const task of this.#tasks) await task;
    await Promise.all([...this.#workers.values()].map((worker) => worker.close()));
  }

  #startNext(): void {
    const next = this.#waiting.find(({ isUrgent }) => isUrgent) ?? this.#waiting[0];
    if (next === undefined || this.#idle.size === 0) return;
    const thread = Math.min(...this.#idle);
    this.#idle.delete(thread);
    this.#waiting.splice(this.#waiting.indexOf(next), 1);
    next.start(thread);
  }

  async #run(thread: number, job: BootJob, controls: BootControls): Promise<CheckedBoot> {
    const { store, chosen, standIn } = this.#setup;
    if (thread === 0 || standIn !== undefined) return await runCheckedBoot(this.#setup, job, controls);
    const folders = this.#workers.has(thread) ? null : exportFolders();
    const worker = this.#workers.get(thread) ?? new JobThread<WorkerBoot>(program, { reason: chosen.reason });
    // A worker that has failed may have exited, so only a successful one is kept.
    this.#workers.delete(thread);
    const { port1: own, port2: port } = new MessageChannel();
    const getState = (): BootState => ({ shouldStop: controls.shouldStop(), isAborted: controls.signal.aborted });
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a port has no origin
    const timer = setInterval(() => own.postMessage(getState()), pollMs);
    own.on('message', controls.onCase);
    try {
      const boot = await worker.send<CheckedBoot>({ ...job, store, folders, port }, 'A boot', [port]);
      this.#workers.set(thread, worker);
      return boot;
    } finally {
      clearInterval(timer);
      own.close();
      if (!this.#workers.has(thread)) await worker.close();
    }
  }
}
