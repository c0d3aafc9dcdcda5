/**
 * Makes globally installed packages available to the control container. npm keeps them below a prefix such as
 * /opt/homebrew, which Docker Desktop and Colima cannot mount into containers. The packages are therefore copied to the
 * cache folder, and each copy is mounted at the path of its original.
 */
import { constants, cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cacheFolders, isOwnFolder } from '../os/cache-folders.ts';
import { homeFolder } from '../os/home-folder.ts';
import type { Mount } from './mounts.ts';

/** Whether the path is in npm's global folder, where each package contains its own dependencies. */
export const isGlobalPackage = (path: string): boolean => /\/lib\/node_modules(?:\/|$)/.test(path);

/**
 * Returns the planned mounts, in which each read-only global package outside the home folder is replaced by a copy.
 * Disposing of the result removes the copies.
 */
export function copyGlobalPackages(planned: readonly Mount[]): { readonly mounts: readonly Mount[] } & Disposable {
  let folder: string | undefined;
  const remove = (): void => (folder === undefined ? undefined : rmSync(folder, { recursive: true, force: true }));
  const mounts = planned.map((mount, index) => {
    if (mount.isWritable || !isGlobalPackage(mount.source) || mount.source.startsWith(join(homeFolder(), '/')))
      return mount;
    folder ??= mkdtempSync(join(cacheFolders().find(isOwnFolder) ?? tmpdir(), 'packages-'));
    const source = join(folder, String(index));
    cpSync(mount.source, source, { recursive: true, verbatimSymlinks: true, mode: constants.COPYFILE_FICLONE });
    return { ...mount, source };
  });
  return { mounts, [Symbol.dispose]: remove };
}
