/** Runs a node program on real time, as a child process in a process group of its own. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { ignoreErrors } from '../../core/errors.ts';
import type { Now } from '../../core/time.ts';
import { stackVariables } from '../os/stack-dump.ts';
import {
  type ProgramEnd,
  type ProgramLaunch,
  type ProgramOutput,
  type ProgramProcess,
  maxOutputBytes,
} from '../program-process.ts';

/**
 * How long to wait for the rest of the output after an exit. The wait needs a limit, because a child that has left the
 * process group can keep a pipe open.
 */
const drainTimeoutMs = 500;

export class PipedProcess implements ProgramProcess {
  /** Resolves when the program has exited and its process group has been killed. */
  readonly exited: Promise<void>;
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #onOutput: () => void;
  #output = { stdout: '', stderr: '' };
  #end: ProgramEnd | null = null;
  #hasNotified = false;
  #hasExited = false;
  #rate = { sinceMs: 0, length: 0 };

  /** `onOutput` is called when there is output for the next call of `step` to return. */
  constructor({ path, args, directory, variables }: ProgramLaunch, onOutput: () => void) {
    this.#onOutput = onOutput;
    const env = { ...stackVariables, ...process.env, ...variables };
    const child = spawn(path, args, { cwd: directory, detached: true, env });
    this.#child = child;
    // Ignore write errors. They occur when the program has exited, and the exit is reported separately.
    child.stdin.on('error', () => {});
    for (const stream of ['stdout', 'stderr'] as const)
      child[stream].setEncoding('utf8').on('data', (text: string) => this.#read(stream, text));
    this.exited = new Promise((resolve) => {
      child.on('error', (error: NodeJS.ErrnoException) => {
        this.#finish({ kind: 'exec', code: error.code ?? error.message });
        resolve();
      });
      child.once('exit', (code, signal) => {
        this.#signal('SIGKILL');
        this.#hasExited = true;
        const finish = (): void => this.#finish({ kind: 'exit', code, signal });
        child.once('close', finish);
        setTimeout(finish, drainTimeoutMs).unref();
        resolve();
      });
    });
  }

  /** The program's PID. Undefined if the program could not be started. */
  get pid(): number | undefined {
    return this.#child.pid;
  }

  step(_now: Now, input: string): ProgramOutput {
    if (input !== '') this.#write(input);
    return this.takeOutput();
  }

  protected takeOutput(): ProgramOutput {
    const { stdout, stderr } = this.#output;
    this.#output = { stdout: '', stderr: '' };
    this.#hasNotified = false;
    return { stdout, stderr, next: null, end: this.#end };
  }

  setPaused(isPaused: boolean): void {
    this.#signal(isPaused ? 'SIGSTOP' : 'SIGCONT');
  }

  stop(): void {
    this.#signal('SIGKILL');
    for (const stream of this.#child.stdio) stream?.destroy();
  }

  /** Batches the lines written in one turn of the event loop into a single system call. */
  #write(input: string): void {
    const { stdin } = this.#child;
    if (stdin.writableLength > maxOutputBytes) return this.#finish({ kind: 'unread' });
    if (stdin.writableCorked === 0) {
      stdin.cork();
      process.nextTick(() => stdin.uncork());
    }
    stdin.write(input);
  }

  #read(stream: 'stdout' | 'stderr', text: string): void {
    const nowMs = performance.now();
    if (nowMs - this.#rate.sinceMs >= 1000) this.#rate = { sinceMs: nowMs, length: 0 };
    this.#rate.length += text.length;
    if (this.#rate.length > maxOutputBytes) return this.#finish({ kind: 'flood' });
    this.#output[stream] += text;
    this.#notify();
  }

  #finish(end: ProgramEnd): void {
    if (this.#end !== null) return;
    this.#end = end;
    this.stop();
    this.#notify();
  }

  #notify(): void {
    if (this.#hasNotified) return;
    this.#hasNotified = true;
    this.#onOutput();
  }

  #signal(signal: NodeJS.Signals): void {
    // Send no signal after the exit, because another process may have reused the pid.
    const { pid } = this;
    if (pid === undefined || this.#hasExited) return;
    // The group may have no process left.
    ignoreErrors(() => process.kill(-pid, signal));
  }
}
