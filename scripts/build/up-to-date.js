/** Keeps the compiled code of a checkout up to date. An installed package has neither sources nor this file. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { hashFiles, hashInputs } from './inputs.js';

/** The root folder of the checkout. */
export const checkout = fileURLToPath(new URL('../../', import.meta.url));

/** Written at the end of a build, with the hashes of its inputs and results. */
export const stampFile = 'dist/.stamp.json';

/**
 * @typedef {object} Stamp
 * @property {string} inputs The hash of everything that affects the result of a build.
 * @property {readonly (readonly [path: string, hash: string])[]} results Files that reveal a later compile, cleanup or
 * install by another tool.
 */

/**
 * Builds if the sources have changed. Rejects if the build fails.
 * @param {(text: string) => void} note Called before a build.
 * @param {string} [root]
 * @returns {Promise<void>}
 */
export async function bringUpToDate(note, root = checkout) {
  if (isUpToDate(root)) return;
  // Loaded only when needed: every command loads this file, but few have to build.
  const { build } = await import('./build.js');
  await build(note, root);
}

/** @param {string} root */
export function isUpToDate(root) {
  const stamp = readStamp(root);
  if (stamp?.inputs !== hashInputs(root)) return false;
  // The bundles still work after `npm prune --omit=dev` has removed the packages that they contain.
  const isPruned = (/** @type {string} */ path) => path.includes('node_modules/') && !existsSync(join(root, path));
  return stamp.results.every(([path, hash]) => isPruned(path) || hash === hashFiles(root, [path]));
}

/**
 * Returns the stamp of the last build, or null if there was no build or it failed.
 * @param {string} root
 * @returns {Stamp | null}
 */
function readStamp(root) {
  try {
    return JSON.parse(readFileSync(join(root, stampFile), 'utf8'));
  } catch {
    return null;
  }
}
