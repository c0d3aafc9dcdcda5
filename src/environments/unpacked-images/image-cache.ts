/** The cache of unpacked images, with one folder per digest. A folder is complete once it has that name. */
import { randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { MachineError, machineError } from '../../core/machine-error.ts';
import { cacheFolders, isOwnFolder } from '../os/cache-folders.ts';

const subfolder = 'images';

/** Returns the usable folders of the cache, best first. The simulation also keeps its copies of large mounts there. */
export const listCaches = (): readonly string[] =>
  cacheFolders().flatMap((folder) => (isOwnCache(folder) ? join(folder, subfolder) : []));

const isOwnCache = (folder: string): boolean => isOwnFolder(folder) && isOwnFolder(join(folder, subfolder));

/**
 * Returns the folder of an image. If it is missing, `fill` must unpack the image into the given empty folder. Several
 * threads and processes may call this at once.
 */
export async function cacheImage(digest: string, fill: (folder: string) => Promise<void>): Promise<string> {
  const cache = cacheFolders().find(isOwnCache);
  if (cache === undefined)
    throw new MachineError(
      `harness cannot keep images in ${cacheFolders().join(' or ')}. Set XDG_CACHE_HOME to a folder of your own.`,
    );
  const path = join(cache, subfolder, digest);
  if (existsSync(path)) return path;
  const partial = `${path}.${randomUUID()}`;
  try {
    mkdirSync(partial);
    await fill(partial);
    renameSync(partial, path);
  } catch (error) {
    // The rename fails if another process has finished first.
    if (!existsSync(path))
      throw machineError(error, { path: cache, alternative: 'set XDG_CACHE_HOME to another folder' }) ?? error;
  } finally {
    rmSync(partial, { recursive: true, force: true });
  }
  return path;
}

/** Removes all unpacked images, including the incomplete ones of killed processes. Returns their paths. */
export function removeUnpackedImages(): readonly string[] {
  const paths = cacheFolders()
    .filter((cache) => existsSync(join(cache, subfolder)) && isOwnFolder(cache))
    .flatMap((cache) => readdirSync(join(cache, subfolder)).map((name) => join(cache, subfolder, name)));
  for (const path of paths) {
    // Rename first, so that an interrupted removal leaves no partial image under its digest.
    const renamed = join(path, '..', randomUUID());
    renameSync(path, renamed);
    rmSync(renamed, { recursive: true, force: true });
  }
  return paths;
}
