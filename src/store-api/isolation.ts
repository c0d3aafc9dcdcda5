/**
 * Attributes uncaught errors to clients. Client libraries can throw outside of any call, for example from an unhandled
 * `error` event or a timer callback. Such an error belongs to the client that started the asynchronous work, and must
 * not end the program.
 */
import { AsyncLocalStorage } from 'node:async_hooks';

const owners = new AsyncLocalStorage<(error: unknown) => void>();

/** Runs third-party code. `owner` receives every uncaught error that the code causes, now or later. */
export const isolated = <T>(owner: (error: unknown) => void, run: () => T): T => owners.run(owner, run);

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
