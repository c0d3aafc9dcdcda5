/** Limits the size of each cluster's files, because isolated processes keep their files in memory. */
import { lstatSync, readdirSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ignoreErrors } from '../../../core/errors.ts';

/** The memory that a search allows for one cluster. */
export const clusterBytes: number = 2 ** 30;

const measureIntervalMs = 250;

/** Returns the allocated bytes of a file or folder. It skips files that disappear meanwhile. */
function measure(path: string): number {
  const stats = ignoreErrors(() => lstatSync(path));
  const names = stats?.isDirectory() === true ? (ignoreErrors(() => readdirSync(path)) ?? []) : [];
  return names.reduce((sum, name) => sum + measure(join(path, name)), 512 * (stats?.blocks ?? 0));
}

/**
 * Returns a check, which says why the cluster must stop, or returns null. `folders` contain a subfolder for each node.
 * The check is cheap until all clusters together have `maxBytes`.
 */
export function watchMemory(folders: readonly string[], maxBytes: number = clusterBytes): () => string | null {
  let measuredAt = -Infinity;
  return () => {
    const { blocks, bavail, bsize } = statfsSync(tmpdir());
    // A write that fails for lack of space must not be blamed on the store.
    const isFull = bavail < blocks / 100;
    if (!isFull && ((blocks - bavail) * bsize < maxBytes || performance.now() - measuredAt < measureIntervalMs))
      return null;
    measuredAt = performance.now();
    const sizes = folders
      .flatMap((folder) =>
        (ignoreErrors(() => readdirSync(folder)) ?? []).map((name) => ({ name, bytes: measure(join(folder, name)) })),
      )
      .toSorted((a, b) => b.bytes - a.bytes);
    const [largest] = sizes;
    if (largest === undefined || (!isFull && sizes.reduce((sum, { bytes }) => sum + bytes, 0) < maxBytes)) return null;
    const limit = isFull ? 'that memory is full' : `a cluster may use ${toMebibytes(maxBytes)}`;
    return `The data and logs of ${largest.name} take ${toMebibytes(largest.bytes)}. Isolated processes keep their files in memory, and ${limit}. Make the store write less, or search with --env sim.`;
  };
}

const toMebibytes = (bytes: number): string => `${Math.round(bytes / 2 ** 20)} MiB`;
