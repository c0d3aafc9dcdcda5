/** Starts nodes as processes of this machine, and kills, stops and continues them by signals. */
import { createWriteStream, existsSync, mkdirSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { clauseOf } from '../../core/errors.ts';
import { type ErrorLocation, deletedFolder, machineError } from '../../core/machine-error.ts';
import { exitCodes } from '../../runtimes/real/exit-codes.ts';
import { exitBySignal, type Exit } from '../real/exit.ts';
import {
  type ProcessIdentity,
  findDescendants,
  identify,
  isAlive,
  isDead,
  killProcess,
  stoppedThreads,
} from '../real/process-table.ts';
import type { Incarnation, NodeLauncher, NodeState } from '../real/real-node.ts';
import { poll } from '../real/timeouts.ts';

/** How one life of a node is started. */
export interface ProcessLaunch {
  /** The program and its arguments. */
  readonly command: readonly string[];
  readonly environment?: { readonly [name: string]: string };
  /** The folder of its data. It is empty in the first life and kept for later ones. */
  readonly directory: string;
  /** A file without which it cannot start, and that only harness can have lost. */
  readonly needs?: string;
}

export interface ProcessOptions {
  launch(life: number): ProcessLaunch;
  /** The folder of its log and its data. */
  readonly folder: string;
  /** The place that error messages name if the folder is not writable. */
  readonly place: ErrorLocation;
  onStarted(started: ProcessIdentity): void;
  onGone(gone: ProcessIdentity): void;
}

export class ProcessLauncher implements NodeLauncher {
  readonly absence: string = 'is not in the process table';
  readonly #options: ProcessOptions;
  #pid: number | null = null;

  constructor(options: ProcessOptions) {
    this.#options = options;
  }

  /** The pid of the current life, or null. */
  get pid(): number | null {
    return this.#pid;
  }

  launch(life: number): Incarnation {
    const { place } = this.#options;
    const launch = this.#options.launch(life);
    const file = this.#openLog(life, launch);
    if (file instanceof Error) return new ProcessLife(0, null, Promise.resolve(notStarted(file)));
    // The process writes to the file directly, so its last output is not lost if harness dies.
    const log = createWriteStream('', { fd: file });
    const [program = '', ...words] = launch.command;
    const child = execa(program, words, {
      env: { ...launch.environment },
      stdin: 'pipe',
      stdout: log,
      stderr: log,
      detached: true,
      cleanup: false,
      reject: false,
    });
    log.destroy();
    child.stdin.on('error', () => {});
    const pid = child.pid ?? null;
    const identity = pid === null ? null : identify(pid);
    this.#pid = pid;
    if (identity !== null) this.#options.onStarted(identity);
    const exited = child.then(({ exitCode, signal, shortMessage }): Exit => {
      if (this.#pid === pid) this.#pid = null;
      // The program may have been a script that started the node and waited for it.
      if (pid !== null) send(pid, 'SIGKILL');
      if (identity !== null) this.#options.onGone(identity);
      if (signal !== undefined) return exitBySignal(signal);
      const problem = exitCode === exitCodes.diskFailed ? diskProblem(launch.directory, place) : null;
      if (problem !== null)
        return {
          code: exitCode ?? null,
          how: `could not write to its disk: ${clauseOf(problem)}`,
          isEnvironmentFailure: true,
        };
      if (exitCode !== undefined) return { code: exitCode, how: `exited with code ${exitCode}` };
      // The process could not be created, for example for lack of memory.
      return notStarted(shortMessage ?? 'nobody knows why');
    });
    return new ProcessLife(pid ?? 0, identity, exited);
  }

  /**
   * Only the first life creates the data folder. If it was deleted later, a node that restarts without its data would
   * break the promise of its system.
   */
  #openLog(life: number, { directory, needs }: ProcessLaunch): number | Error {
    const { folder, place } = this.#options;
    try {
      if (needs !== undefined && !existsSync(needs)) return deletedFolder(dirname(needs));
      if (life === 1) mkdirSync(directory, { recursive: true });
      else if (!existsSync(directory)) return deletedFolder(directory);
      return openSync(join(folder, 'node.log'), 'a');
    } catch (error) {
      return machineError(error, place) ?? (error as Error);
    }
  }
}

const notStarted = (why: unknown): Exit => ({
  code: null,
  how: `could not be started: ${clauseOf(why)}`,
  isEnvironmentFailure: true,
});

/** Finds out why a node could not write, by writing a larger file. Null if that works. */
function diskProblem(directory: string, place: ErrorLocation): Error | null {
  if (!existsSync(directory)) return deletedFolder(directory);
  const probe = join(directory, 'probe');
  try {
    writeFileSync(probe, Buffer.alloc(2 ** 16));
    return null;
  } catch (error) {
    return machineError(error, place);
  } finally {
    rmSync(probe, { force: true });
  }
}

class ProcessLife implements Incarnation {
  readonly killed: string = 'left the process table after SIGKILL';
  readonly exited: Promise<Exit>;
  readonly #pid: number;
  readonly #identity: ProcessIdentity | null;
  /** What it had started when it was killed. */
  #orphans: readonly ProcessIdentity[] = [];

  constructor(pid: number, identity: ProcessIdentity | null, exited: Promise<Exit>) {
    this.#pid = pid;
    this.#identity = identity;
    this.exited = exited;
  }

  kill(): void {
    this.#orphans = this.#identity === null ? [] : findDescendants(this.#identity);
    send(this.#pid, 'SIGKILL');
    for (const one of this.#orphans) killProcess(one);
  }

  isGone(): boolean {
    return this.#identity === null || [this.#identity, ...this.#orphans].every(isDead);
  }

  async stop(within: number): Promise<string | null> {
    this.#signal('SIGSTOP');
    const children = this.#identity === null ? [] : findDescendants(this.#identity);
    const stopped = await poll(within, () => {
      const running = children.filter((child) => isAlive(child) && stoppedThreads(child.pid) === 0);
      return running.length === 0 && stoppedThreads(this.#pid) > 0 ? true : null;
    });
    return stopped === null ? null : 'is stopped (state T)';
  }

  async resume(within: number): Promise<true | null> {
    this.#signal('SIGCONT');
    return await poll(within, () => (stoppedThreads(this.#pid) === 0 ? true : null));
  }

  /** Some programs, such as PostgreSQL, give each process a group of its own. */
  #signal(signal: NodeJS.Signals): void {
    send(this.#pid, signal);
    if (this.#identity !== null) for (const { pid } of findDescendants(this.#identity)) send(pid, signal);
  }

  observe(): NodeState {
    if (this.isGone()) return 'down';
    return stoppedThreads(this.#pid) > 0 ? 'stopped' : 'running';
  }
}

/** To the process and to all that it has started, which are a group of their own. */
function send(pid: number, signal: NodeJS.Signals): void {
  if (pid <= 1) return;
  try {
    process.kill(-pid, signal);
  } catch {
    // They are gone. Its exit is reported elsewhere.
  }
}
