/**
 * Interrupts synchronous code that does not return. JavaScript cannot do that from within a thread, and the timeout of
 * `node:vm` counts real time and cannot be withdrawn, so it would end correct code on a busy machine. A second thread
 * therefore uses V8's inspector, which can call a function in the middle of a task and then let the task continue.
 */
import { randomUUID } from 'node:crypto';
import type { Session } from 'node:inspector';
import { Worker, threadId } from 'node:worker_threads';
import { compiledPath } from '../real/compiled-path.ts';

export interface WatchdogSettings {
  /** Each holds 0 or 1, in shared memory. `busy` is set during a task. */
  readonly flags: { readonly tick: Int32Array; readonly busy: Int32Array };
  readonly tickMs: number;
  readonly threadId: number;
  /** The expression that decides in the watched thread whether to end the task. */
  readonly check: string;
}

export const tickMs = 50;

/** The inspector ends a task within milliseconds. */
const maxTerminationMs = 60_000;

const createFlag = (): Int32Array => new Int32Array(new SharedArrayBuffer(4));

class Watchdog {
  readonly #flags = { tick: createFlag(), busy: createFlag() };
  /** The inspector can reach only global names. */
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
    // Without the thread, tasks still run, but cannot be ended.
    new Worker(program, { workerData, execArgv: [], env: {} }).on('error', () => {}).unref();
  }

  /** Whether `tickMs` have passed since the last tick. A task that consists of many events should then return. */
  get hasTicked(): boolean {
    return Atomics.load(this.#flags.tick, 0) === 1;
  }

  /**
   * Runs a task. While it takes longer than a tick, `check` is called on top of its stack at every tick. A result other
   * than null ends the task, without running its `catch` and `finally` blocks, and is returned.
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
      // The termination is on its way, and must not hit other code.
      if (state.verdict !== null) for (const end = performance.now() + maxTerminationMs; performance.now() < end;);
    };
    Atomics.store(this.#flags.tick, 0, 0);
    Atomics.store(this.#flags.busy, 0, 1);
    // A termination unwinds the stack up to the nearest evaluation by the inspector.
    this.#session?.post('Runtime.evaluate', { expression: this.#call('run') });
    Atomics.store(this.#flags.busy, 0, 0);
    [hooks.run, hooks.check] = [() => {}, () => false];
    // The inspector does not see the global names of a test runner's sandbox.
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
