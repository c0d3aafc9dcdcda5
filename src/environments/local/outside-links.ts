/** Finds out whether a node's folder only points to data that lies elsewhere. */
import { lstatSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreErrors } from '../../core/errors.ts';

/** Whether no link in the folder or its subfolders leads out of it. A file with several hard links may do so. */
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
