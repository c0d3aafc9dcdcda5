/** An interprocess lock, implemented as a file that contains the owner's process id. */
import { closeSync, mkdirSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout } from 'node:timers/promises';

const pollMs = 50;
const timeoutMs = 300_000;

/**
 * Runs `work` while holding the lock. A lock whose owner has died is removed. If two processes remove it at the same
 * instant, both may build, which only costs time.
 * @template T
 * @param {string} path
 * @param {() => Promise<T>} work
 * @returns {Promise<T>}
 */
export async function withLock(path, work) {
  mkdirSync(dirname(path), { recursive: true });
  for (let waited = 0; !tryAcquire(path); waited += pollMs) {
    const owner = readOwner(path);
    if (owner === null) continue;
    if (!isAlive(owner)) rmSync(path, { force: true });
    else if (waited < timeoutMs) await setTimeout(pollMs);
    else
      throw new Error(
        `Process ${owner} has held the build lock for several minutes. If it is not building, remove ${path}.`,
      );
  }
  try {
    return await work();
  } finally {
    rmSync(path, { force: true });
  }
}

/** @param {string} path */
function tryAcquire(path) {
  const file = create(path);
  if (file === null) return false;
  try {
    writeSync(file, String(process.pid));
    return true;
  } catch (error) {
    // The disk is probably full. Remove the lock, because a lock without an owner would block all later builds.
    rmSync(path, { force: true });
    throw error;
  } finally {
    closeSync(file);
  }
}

/**
 * Creates the file and returns its descriptor, or null if it already exists.
 * @param {string} path
 */
function create(path) {
  try {
    return openSync(path, 'wx');
  } catch (error) {
    if (isCode(error, 'EEXIST')) return null;
    throw error;
  }
}

/**
 * Returns the owner's process id, or null if the lock is free. An id that is not written yet reads as 0, which
 * counts as alive.
 * @param {string} path
 */
function readOwner(path) {
  try {
    return Number(readFileSync(path, 'utf8'));
  } catch (error) {
    if (isCode(error, 'ENOENT')) return null;
    throw error;
  }
}

/** @param {number} pid */
function isAlive(pid) {
  // A lock that contains this process's own id is stale. It was left by an earlier command, since every command in a
  // container may get the same id.
  if (pid === process.pid) return false;
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return !isCode(error, 'ESRCH');
  }
}

/**
 * @param {unknown} error
 * @param {string} code
 */
const isCode = (error, code) => error instanceof Error && 'code' in error && error.code === code;
