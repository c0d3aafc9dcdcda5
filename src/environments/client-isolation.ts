/**
 * Attributes running code and uncaught errors to clients. Client libraries can throw outside of any call, for example from an unhandled
 * `error` event or a timer callback. Such an error belongs to the client that started the asynchronous work, and must
 * not end the program.
 */
import { type AsyncHook, AsyncLocalStorage, createHook } from 'node:async_hooks';

const owners = new AsyncLocalStorage<(error: unknown) => void>();

/** Shows `isIsolated()` to other threads, as 1 or 0. It follows callbacks only while `flagHook` is enabled. */
export const isolatedFlag: Int32Array = new Int32Array(new SharedArrayBuffer(4));

const updateFlag = (): void => void Atomics.store(isolatedFlag, 0, Number(isIsolated()));

/** It slows down every promise, so enable it only while the flag is read. */
export const flagHook: AsyncHook = createHook({ before: updateFlag });

/** Runs third-party code. `owner` receives every uncaught error that the code causes, now or later. */
export function isolated<T>(owner: (error: unknown) => void, run: () => T): T {
  Atomics.store(isolatedFlag, 0, 1);
  try {
    return owners.run(owner, run);
  } finally {
    updateFlag();
  }
}

/** Whether the running code was started by third-party code that `isolated` has called. */
export const isIsolated = (): boolean => owners.getStore() !== undefined;

/**
 * Passes an uncaught error to its owner. Call it from the process's error handlers. Returns false if no isolated code
 * caused the error.
 */
export function reportToOwner(error: unknown): boolean {
  const owner = owners.getStore();
  owner?.(error);
  return owner !== undefined;
}

/** Handles the uncaught errors of this thread: each goes to its owner, or to `fail` if it has none. */
export function onUnownedError(fail: (error: unknown) => void): void {
  const handle = (error: unknown): void => {
    if (!reportToOwner(error)) fail(error);
  };
  process.on('uncaughtException', handle);
  process.on('unhandledRejection', handle);
}

/** Passes an error to the `fail` of `onUnownedError`, even if isolated code is running. */
export const raiseUnowned = (error: unknown): void =>
  void owners.exit(() => process.emit('uncaughtException', error as Error));
