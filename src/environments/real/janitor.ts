import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { compiledPath } from './compiled-path.ts';

/** How long to wait for a janitor to exit before killing it. */
const timeoutMs = 2_000;

/** Limits restarts of a janitor that keeps dying. */
const maxRespawns = 100;

/**
 * Controls a janitor, a process that briefly outlives the harness and cleans up after it. Each resource to clean up
 * is registered with a one-line message. If the janitor dies, it is restarted.
 */
export class Janitor {
  readonly #program: string;
  /** The registered messages by name. They are resent to a restarted janitor. */
  readonly #registered = new Map<string, object>();
  #process: ReturnType<typeof spawn>;
  #spawned = 1;
  #closing = false;

  /** `program` reads messages from its standard input, and cleans up when the input ends. */
  constructor(program: URL) {
    this.#program = compiledPath(program);
    this.#process = this.#spawn();
  }

  get pid(): number | undefined {
    return this.#process.pid;
  }

  register(name: string, message: object): void {
    this.#registered.set(name, message);
    this.#write(message);
  }

  /** Unregisters a resource. Must be called once the resource is gone. */
  forget(name: string, message: object): void {
    this.#registered.delete(name);
    this.#write(message);
  }

  /** Stops the janitor by closing its input, as the death of the harness would. */
  async close(): Promise<void> {
    this.#closing = true;
    this.#process.stdin.end();
    const timer = new AbortController();
    await Promise.race([this.#process, sleep(timeoutMs, null, { signal: timer.signal }).catch(() => null)]);
    timer.abort();
    this.#process.kill('SIGKILL');
  }

  #write(message: object): void {
    this.#process.stdin.write(`${JSON.stringify(message)}\n`);
  }

  #spawn(): ReturnType<typeof spawn> {
    const child = spawn(this.#program);
    // Writes to a process that has just died may fail. The messages are resent to its successor.
    child.stdin.on('error', () => {});
    void child.then(() => {
      if (this.#closing || this.#spawned >= maxRespawns) return;
      this.#spawned++;
      this.#process = this.#spawn();
      for (const message of this.#registered.values()) this.#write(message);
    });
    return child;
  }
}

/** Starts the process in a separate process group, so that Ctrl-C in a terminal does not reach it. */
const spawn = (program: string) =>
  execa(process.execPath, [program], {
    stdin: 'pipe',
    stdout: 'ignore',
    stderr: 'ignore',
    detached: true,
    cleanup: false,
    reject: false,
  });
