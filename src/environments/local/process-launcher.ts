/** Runs nodes as local processes, and kills, pauses and resumes them with signals. */
import { createWriteStream, existsSync, mkdirSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { clauseOf, ignoreErrors } from '../../core/errors.ts';
import { type ErrorLocation, deletedFolder, machineError } from '../../core/machine-error.ts';
import { type StopPolicy, defaultStop } from '../faults.ts';
import { exitCodes } from '../real/node/exit-codes.ts';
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
import { takeProcessStacks } from '../real/process-stacks.ts';
import { stackVariables } from '../os/stack-dump.ts';
import { poll } from '../os/timeouts.ts';

/** Describes how to start one incarnation of a node. */
export interface ProcessLaunch {
  /** The program and its arguments. */
  readonly command: readonly string[];
  readonly environment?: { readonly [name: string]: string };
  /** The data folder. It is empty for the first incarnation and kept for later ones. */
  readonly directory: string;
  /**
   * The path of a file that the node needs in order to start. The harness provides the file, so the system is not at
   * fault if it is missing.
   */
  readonly needs?: string;
}

export interface ProcessOptions {
  launch(incarnation: number): ProcessLaunch;
  /** The folder for the node's log and data. */
  readonly folder: string;
  /** The location that error messages refer to if the folder is not writable. */
  readonly location: ErrorLocation;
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

  /** The PID of the current incarnation, or null if none is running. */
  get pid(): number | null {
    return this.#pid;
  }

  launch(incarnation: number): Incarnation {
    const { location } = this.#options;
    const launch = this.#options.launch(incarnation);
    const file = this.#openLog(incarnation, launch);
    if (file instanceof Error) return new ProcessIncarnation(0, null, Promise.resolve(notStarted(file)));
    // The process writes to the file directly, so its last output is not lost if the harness dies.
    const log = createWriteStream('', { fd: file });
    const [program = '', ...args] = launch.command;
    const child = execa(program, args, {
      env: { ...stackVariables, ...launch.environment },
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
    const exited = child.then(async ({ exitCode, signal, shortMessage }): Promise<Exit> => {
      await running.awaitShutdown();
      if (this.#pid === pid) this.#pid = null;
      // Kill the rest of the process group, because the program may have been a wrapper script around the node.
      if (pid !== null) send(pid, 'SIGKILL');
      if (identity !== null) this.#options.onGone(identity);
      if (signal !== undefined) return exitBySignal(signal);
      const problem = exitCode === exitCodes.diskFailed ? diskProblem(launch.directory, location) : null;
      if (problem !== null)
        return {
          code: exitCode ?? null,
          how: `could not write to its disk: ${clauseOf(problem)}`,
          isEnvironmentFailure: true,
        };
      if (exitCode !== undefined) return { code: exitCode, how: `exited with code ${exitCode}` };
      // The process could not be created, for example for lack of memory.
      return notStarted(shortMessage ?? 'unknown error');
    });
    const running: ProcessIncarnation = new ProcessIncarnation(pid ?? 0, identity, exited);
    return running;
  }

  /**
   * Opens the node's log, or returns the error that prevents the node from starting. The data folder is created only
   * for the first incarnation. A missing folder is an error after that, because restarting without its data would make
   * a correct system violate its claim.
   */
  #openLog(incarnation: number, { directory, needs }: ProcessLaunch): number | Error {
    const { folder, location } = this.#options;
    try {
      if (needs !== undefined && !existsSync(needs)) return deletedFolder(dirname(needs));
      if (incarnation === 1) mkdirSync(directory, { recursive: true });
      else if (!existsSync(directory)) return deletedFolder(directory);
      return openSync(join(folder, 'node.log'), 'a');
    } catch (error) {
      return machineError(error, location) ?? (error as Error);
    }
  }
}

const notStarted = (why: unknown): Exit => ({
  code: null,
  how: `could not be started: ${clauseOf(why)}`,
  launchError: clauseOf(why),
  isEnvironmentFailure: true,
});

/**
 * Finds out why a node's write failed, by writing a larger test file to its folder. Returns the error, or null if the
 * test write succeeds.
 */
function diskProblem(directory: string, location: ErrorLocation): Error | null {
  if (!existsSync(directory)) return deletedFolder(directory);
  const probe = join(directory, 'probe');
  try {
    writeFileSync(probe, Buffer.alloc(2 ** 16));
    return null;
  } catch (error) {
    return machineError(error, location);
  } finally {
    rmSync(probe, { force: true });
  }
}

class ProcessIncarnation implements Incarnation {
  readonly killed: string = 'left the process table after SIGKILL';
  readonly exited: Promise<Exit>;
  readonly #pid: number;
  readonly #identity: ProcessIdentity | null;
  /** The process's descendants at the time it was terminated or killed. */
  #orphans: readonly ProcessIdentity[] = [];
  #isTerminating = false;

  constructor(pid: number, identity: ProcessIdentity | null, exited: Promise<Exit>) {
    this.#pid = pid;
    this.#identity = identity;
    this.exited = exited;
  }

  kill(): void {
    this.#isTerminating = false;
    this.#findOrphans();
    send(this.#pid, 'SIGKILL');
    for (const one of this.#orphans) killProcess(one);
  }

  /** Signals each process once, as systemd does, because a wrapper script may not pass the signal on. */
  terminate(): StopPolicy {
    if (this.#identity === null) return defaultStop;
    this.#isTerminating = true;
    this.#findOrphans();
    for (const { pid } of [this.#identity, ...this.#orphans]) ignoreErrors(() => process.kill(pid, defaultStop.signal));
    return defaultStop;
  }

  takeStacks(read: () => string): Promise<string> {
    return takeProcessStacks(this.#identity, read);
  }

  /** After `terminate`, waits until the descendants have exited too, or until `kill`. */
  async awaitShutdown(): Promise<void> {
    await poll(Infinity, () => (this.#isTerminating && !this.isGone() ? null : true));
  }

  #findOrphans(): void {
    if (this.#identity !== null) this.#orphans = [...this.#orphans.filter(isAlive), ...findDescendants(this.#identity)];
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

  /**
   * Signals the process group and every descendant. Some programs, such as PostgreSQL, put each child in its own group.
   */
  #signal(signal: NodeJS.Signals): void {
    send(this.#pid, signal);
    if (this.#identity !== null) for (const { pid } of findDescendants(this.#identity)) send(pid, signal);
  }

  observe(): NodeState {
    if (this.isGone()) return 'down';
    return stoppedThreads(this.#pid) > 0 ? 'stopped' : 'running';
  }
}

/** Sends a signal to the process group that `pid` leads. */
function send(pid: number, signal: NodeJS.Signals): void {
  if (pid <= 1) return;
  // The group may be gone. The exit is reported elsewhere.
  ignoreErrors(() => process.kill(-pid, signal));
}
