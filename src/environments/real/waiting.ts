import { setTimeout as sleep } from 'node:timers/promises';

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
  const timer = new AbortController();
  try {
    return await Promise.race([promise, sleep(within, null, { signal: timer.signal }).catch(() => null)]);
  } finally {
    timer.abort();
  }
}
