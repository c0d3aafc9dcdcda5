/** Polling and deadlines in real time. */
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../core/errors.ts';
import { failure, type Result, type Done } from '../faults.ts';

/** Milliseconds between two calls of `check`. */
const pollIntervalMs = 10;

/** Calls `check` repeatedly until its result is not null. Returns null after `within` milliseconds. */
export async function poll<T>(within: number, check: () => T | null | Promise<T | null>): Promise<T | null> {
  const deadline = performance.now() + within;
  for (;;) {
    const seen = await check();
    if (seen !== null || performance.now() >= deadline) return seen;
    await sleep(pollIntervalMs);
  }
}

/** Returns the value of the promise, or null if it takes longer than `within` milliseconds. */
export async function withTimeout<T>(within: number, promise: Promise<T>): Promise<T | null> {
  // Aborting a `sleep` would create two errors with stack traces, and clients call this for every connection.
  let timer: NodeJS.Timeout | undefined;
  try {
    return await Promise.race([promise, new Promise<null>((resolve) => (timer = setTimeout(resolve, within, null)))]);
  } finally {
    clearTimeout(timer);
  }
}

/** Calls `done` exactly once, with the promise's result or with an error after `within` milliseconds. */
export function reportWithTimeout<T>(promise: Promise<Result<T>>, within: number, done: Done<T>): void {
  const safe = promise.catch((error: unknown): Result<T> => failure(messageOf(error)));
  void withTimeout(within, safe).then((settled) => done(settled ?? failure(`timed out after ${within / 1000} s`)));
}
