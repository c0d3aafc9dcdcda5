/**
 * Ends the command if a store's client blocks this thread; see `stores/blocking-client.ts`. A blocked thread runs no
 * timers and no signal handlers, so a second thread watches it (`client-watch-thread.ts`). The blocked code cannot be
 * made to throw, so this thread reports the error and exits, and the janitor removes the nodes.
 */
import { closeSync, readlinkSync } from 'node:fs';
import { Worker, isMainThread, threadId } from 'node:worker_threads';
import { ignoreErrors } from '../../core/errors.ts';
import { flagHook, isolatedFlag, raiseUnowned } from '../client-isolation.ts';
import { compiledPath } from '../os/compiled-path.ts';
import { findSystemPosition } from '../source-positions.ts';
import { blockingError } from '../stores/blocking-client.ts';

export interface WatchSettings {
  /** Numbers in shared memory. `beats` grows while the event loop turns. `limitMs` is 0 while nothing is watched. */
  readonly shared: Readonly<Record<'beats' | 'limitMs' | 'isInClient', Int32Array>>;
  readonly threadId: number;
  /** The thread's folder below /proc, such as `120/task/125`. Null if there is none. */
  readonly task: string | null;
  /** The name of the global function that ends the thread. The inspector can reach only global names. */
  readonly end: string;
}

const beatMs = 100;

const createNumber = (): Int32Array => new Int32Array(new SharedArrayBuffer(4));

/** The limits of the runs in this thread. */
const limits = new Set<{ readonly ms: number }>();

let shared: WatchSettings['shared'] | undefined;

/** Watches the clients until the result is disposed of. If several watches overlap, the lowest limit applies. */
export function watchClients(limitMs: number): Disposable {
  const { beats, limitMs: lowest } = (shared ??= startWatcher());
  const own = { ms: limitMs };
  const update = (): void => {
    Atomics.store(lowest, 0, limits.size === 0 ? 0 : Math.min(...limits.values().map(({ ms }) => ms)));
    if (limits.size === 0) flagHook.disable();
    else flagHook.enable();
  };
  limits.add(own);
  update();
  const heartbeat = setInterval(() => Atomics.add(beats, 0, 1), beatMs).unref();
  return {
    [Symbol.dispose]() {
      clearInterval(heartbeat);
      limits.delete(own);
      update();
    },
  };
}

function startWatcher(): WatchSettings['shared'] {
  const numbers = { beats: createNumber(), limitMs: createNumber(), isInClient: isolatedFlag };
  // A debugger that has stopped at a breakpoint in the client blocks the thread too.
  if (!process.features.inspector || process.getBuiltinModule('node:inspector').url() !== undefined) return numbers;
  const end = `harness client watch ${crypto.randomUUID()}`;
  Object.defineProperty(globalThis, end, { value: endThread });
  const task = ignoreErrors(() => readlinkSync('/proc/thread-self'));
  const workerData: WatchSettings = { shared: numbers, threadId, task, end };
  const program = compiledPath(new URL('./client-watch-thread.js', import.meta.url));
  // The run does not depend on this thread, which may fail to start if no file descriptors are left.
  new Worker(program, { workerData, execArgv: [], env: {} }).on('error', () => {}).unref();
  return numbers;
}

/** Runs in the middle of the blocked code, whose frames are still on the stack. */
function endThread(limitMs: number): void {
  // Node would print that it waits for a debugger, which is the watcher.
  if (isMainThread) process.on('exit', () => closeSync(2));
  Error.stackTraceLimit = 50;
  raiseUnowned(blockingError(limitMs, findSystemPosition(new Error())));
  process.exit(254);
}
