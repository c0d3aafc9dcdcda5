/**
 * Interrupts synchronous code that does not return. A JavaScript thread cannot interrupt itself. The timeout of
 * `node:vm` counts real time and cannot be canceled, so it would terminate correct code on a busy machine. A second
 * thread therefore uses V8's inspector, which can call a function in the middle of a task and then let the task
 * continue.
 */
import { randomUUID } from 'node:crypto';
import type { Session } from 'node:inspector';
import { Worker, threadId } from 'node:worker_threads';
import { compiledPath } from '../os/compiled-path.ts';

export interface WatchdogSettings {
  /** Flags in shared memory, each 0 or 1. `busy` is set during a task. */
  readonly flags: { readonly tick: Int32Array; readonly busy: Int32Array };
  readonly tickMs: number;
  readonly threadId: number;
  /** The expression that is evaluated in the watched thread to decide whether to terminate the task. */
  readonly check: string;
}

export const tickMs = 50;

/** How long to wait for a pending termination. The inspector normally ends a task within milliseconds. */
const maxTerminationMs = 60_000;

const createFlag = (): Int32Array => new Int32Array(new SharedArrayBuffer(4));

class Watchdog {
  readonly #flags = { tick: createFlag(), busy: createFlag() };
  /** The name of the global variable that holds this watchdog's hooks. The inspector can reach only global names. */
  readonly #name = `harness watchdog ${randomUUID()}`;
  readonly #hooks = { run: (): void => {}, check: (): boolean => false };
  /** Null if Node was built without the inspector. */
  readonly #session: Session | null = null;

  constructor() {
    if (!process.features.inspector) return;
    Object.defineProperty(globalThis, this.#name, { value: this.#hooks });
    this.#session = new (process.getBuiltinModule('node:inspector').Session)();
    this.#session.connect();
    const workerData: WatchdogSettings = { flags: this.#flags, tickMs, threadId, check: this.#call('check') };
    const program = compiledPath(new URL('./watchdog-thread.js', import.meta.url));
    // Ignore errors of the watchdog thread. Without it, tasks still run, but cannot be terminated.
    new Worker(program, { workerData, execArgv: [], env: {} }).on('error', () => {}).unref();
  }

  /** Whether `tickMs` have passed since the last tick. A task that consists of many events should then return. */
  get hasTicked(): boolean {
    return Atomics.load(this.#flags.tick, 0) === 1;
  }

  /**
   * Runs a task. If the task takes longer than a tick, it is interrupted at every tick to call `check`, with the task's
   * frames still on the stack. If `check` returns a verdict, the task is terminated without running its `catch` and
   * `finally` blocks, and the verdict is returned.
   */
  run<Verdict>(task: () => void, check: () => Verdict | null): Verdict | null {
    const state: { hasStarted: boolean; verdict: Verdict | null; errors: unknown[] } = {
      hasStarted: false,
      verdict: null,
      errors: [],
    };
    const hooks = this.#hooks;
    hooks.check = () => state.verdict === null && (state.verdict = check()) !== null;
    hooks.run = () => {
      state.hasStarted = true;
      try {
        task();
      } catch (error) {
        state.errors.push(error);
      }
      hooks.check = () => false;
      // A termination has been requested but has not arrived yet. Spin until it does, so that it does not terminate
      // unrelated code.
      if (state.verdict !== null) for (const end = performance.now() + maxTerminationMs; performance.now() < end;);
    };
    Atomics.store(this.#flags.tick, 0, 0);
    Atomics.store(this.#flags.busy, 0, 1);
    // Run the task inside an inspector evaluation. A termination unwinds the stack only up to the nearest such
    // evaluation, so it then ends just the task.
    this.#session?.post('Runtime.evaluate', { expression: this.#call('run') });
    Atomics.store(this.#flags.busy, 0, 0);
    hooks.run = () => {};
    hooks.check = () => false;
    // Run the task directly if the inspector could not start it. That happens in a test runner's sandbox, whose globals
    // the inspector cannot see.
    if (!state.hasStarted) task();
    if (state.errors.length > 0) throw state.errors[0];
    return state.verdict;
  }

  #call(hook: 'run' | 'check'): string {
    return `globalThis['${this.#name}']?.${hook}()`;
  }
}

let watchdog: Watchdog | undefined;

/** Returns the watchdog of this thread, which is started on first use. */
export const ownWatchdog = (): Watchdog => (watchdog ??= new Watchdog());
