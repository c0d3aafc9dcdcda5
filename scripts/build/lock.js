/** An interprocess lock on a folder. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';

/** A lock expires this long after its owner was killed. */
const staleMs = 15_000;
/** Polls for five minutes. */
const retries = { retries: 3_000, factor: 1, minTimeout: 100 };

/**
 * Runs `work` while holding the lock. If the owner stalls until its lock expires, two processes may build, which only
 * costs time.
 * @param {string} folder
 * @param {() => Promise<void>} work
 */
export async function withLock(folder, work) {
  // Import the library only now, so that `requirePackages` can first report if it is missing.
  const { lock } = await import('proper-lockfile');
  mkdirSync(folder, { recursive: true });
  const options = { lockfilePath: join(folder, '.lock'), stale: staleMs, onCompromised: () => {} };
  // The first attempt has no retries, because the library would also retry if the folder is read-only.
  const release = await lock(folder, options).catch((error) => {
    if (error.code !== 'ELOCKED') throw error;
    return lock(folder, { ...options, retries }).catch((cause) => {
      throw new Error('Another process has been building for several minutes. Wait for it, or stop it.', { cause });
    });
  });
  try {
    await work();
  } finally {
    // Releasing fails if the lock has expired. A lock that cannot be removed expires too.
    await release().catch(() => {});
  }
}
