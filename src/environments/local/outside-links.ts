/** Detects links from a node's folder to files elsewhere, which could be a user's data. */
import { lstatSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreErrors } from '../../core/errors.ts';

/**
 * Whether all data under a folder belongs to it alone. Returns false if a symbolic link points outside the folder, or
 * if a file has several hard links, because one of them could be outside.
 */
export function isSelfContained(folder: string): boolean {
  const check = (path: string, root: string): boolean => {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    // A dangling link leads to no data.
    if (stats?.isSymbolicLink() === true)
      return `${ignoreErrors(() => realpathSync(path)) ?? root}/`.startsWith(`${root}/`);
    if (stats?.isDirectory() === true) return readdirSync(path).every((name) => check(join(path, name), root));
    return stats === undefined || stats.nlink === 1;
  };
  return ignoreErrors(() => check(folder, realpathSync(folder))) === true;
}
