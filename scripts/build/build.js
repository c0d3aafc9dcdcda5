/** Builds a checkout. A lock ensures that only one process builds at a time. */
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compile, requirePackages } from './compile.js';
import { hashFiles, hashInputs } from './inputs.js';
import { withLock } from './lock.js';
import { isUpToDate, stampFile } from './up-to-date.js';

/** The maximum number of consecutive builds. A build is repeated if the sources change while it runs. */
const maxBuilds = 3;

/**
 * @param {(text: string) => void} note Called before each build.
 * @param {string} root
 * @param {(root: string) => boolean} isDone
 * @returns {Promise<void>}
 */
export async function build(note, root, isDone = isUpToDate) {
  if (isDone(root)) return;
  requirePackages(root);
  try {
    await withLock(join(root, 'dist'), async () => {
      // Check before the first build too, because another process may have built while this one waited for the lock.
      for (let builds = 0; !isDone(root); builds++) {
        if (builds === maxBuilds) throw new Error('The sources kept changing during the build. Try again.');
        note('The sources have changed. Building...');
        await buildOnce(root);
      }
    });
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && readOnlyCodes.has(error.code))) throw error;
    throw new Error(
      `The compiled code is older than the sources, and this user cannot replace it (${error.message}). ` +
        'Build as a user who can: npm run build',
      { cause: error },
    );
  }
}

/** @type {ReadonlySet<unknown>} */
const readOnlyCodes = new Set(['EACCES', 'EPERM', 'EROFS']);

/** @param {string} root */
async function buildOnce(root) {
  const stamp = join(root, stampFile);
  // Remove the stamp first, so that an interrupted build counts as unfinished.
  rmSync(stamp, { force: true });
  const inputs = hashInputs(root);
  const results = (await compile(root)).map((path) => [path, hashFiles(root, [path])]);
  // Write the stamp atomically with a rename, because other processes may read it at any time.
  writeFileSync(`${stamp}.new`, JSON.stringify({ inputs, results }));
  renameSync(`${stamp}.new`, stamp);
}
