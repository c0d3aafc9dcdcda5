/** Unpacks the archives of images into the cache. */
import { chmodSync, lstatSync, mkdirSync, symlinkSync } from 'node:fs';
import { join, posix } from 'node:path';
import { type ReadEntry, extract } from 'tar';
import { Interruption, UsageError, clauseOf } from '../../core/errors.ts';
import { MachineError } from '../../core/machine-error.ts';
import { waitingFor } from '../../core/waits.ts';
import { cacheImage } from './image-cache.ts';
import type { ImageArchives, ImageRequest, UnpackedImage } from './unpacked-image.ts';

export async function unpackImages(
  archives: ImageArchives,
  request: ImageRequest,
  progress: (line: string) => void,
): Promise<readonly UnpackedImage[]> {
  const images: UnpackedImage[] = [];
  for (const image of await archives.describe(request)) {
    const root = await cacheImage(image.digest, async (folder) => {
      progress(`unpacking the image ${image.name}`);
      using _ = waitingFor(`the image ${image.name} to be unpacked`);
      await unpackRoot(archives.read(image), folder);
    }).catch((error: unknown) => {
      if (error instanceof MachineError || error instanceof Interruption) throw error;
      throw new UsageError(`The image ${image.name} could not be unpacked: ${clauseOf(error)}.`, { cause: error });
    });
    images.push({ ...image, root });
  }
  return images;
}

const fileTypes = new Set(['File', 'OldFile', 'ContiguousFile', 'Directory']);

const leavesRoot = (path: string): boolean => path.startsWith('/') || path.split('/').includes('..');

/**
 * Unpacks into an empty folder. Drops owners, set-user-ID bits, devices and pipes. Rejects if an entry would be written
 * outside the folder.
 *
 * Symbolic links keep their targets, which only make sense inside the root. They are created last, so that no entry is
 * written through a link.
 */
export async function unpackRoot(archive: AsyncIterable<Uint8Array>, root: string): Promise<void> {
  const symlinks = new Map<string, string>();
  const modes = new Map<string, number>();
  const accept = ({ path, type, linkpath = '', mode = 0o755 }: ReadEntry): boolean => {
    if (leavesRoot(path) || (type === 'Link' && leavesRoot(linkpath)))
      throw new Error(`the entry ${JSON.stringify(path)} has a path that is absolute or contains '..'`);
    const symlinkTarget =
      type === 'SymbolicLink' ? linkpath : type === 'Link' ? symlinks.get(posix.normalize(linkpath)) : undefined;
    if (symlinkTarget !== undefined) symlinks.set(posix.normalize(path), symlinkTarget);
    // The owner must be able to copy and remove everything.
    if (fileTypes.has(type)) modes.set(path, (mode & 0o1777) | (type === 'Directory' ? 0o700 : 0o400));
    return symlinkTarget === undefined && (type === 'Link' || fileTypes.has(type));
  };
  const filter = (_path: string, entry: ReadEntry): boolean => accept(entry);
  // Without `preservePaths`, tar checks every parent folder of every file for a symbolic link, which doubles the time.
  // No such link exists yet, and `accept` checks the paths.
  await readWhole(archive, (input) =>
    extract({ input, cwd: root, strict: true, preserveOwner: false, preservePaths: true, filter }),
  );
  // Set the modes explicitly, so that they do not depend on the umask.
  for (const [path, mode] of modes) chmodSync(join(root, path), mode);
  for (const [path, target] of symlinks) createSymlink(root, path, target);
}

/**
 * Passes an archive to `use`, and then drains it. tar stops reading at its end marker, but the archive's hash is
 * verified only after the last byte.
 */
async function readWhole(
  archive: AsyncIterable<Uint8Array>,
  use: (input: AsyncIterable<Uint8Array>) => Promise<void>,
): Promise<void> {
  const chunks = archive[Symbol.asyncIterator]();
  const unclosable = { [Symbol.asyncIterator]: () => ({ next: () => chunks.next() }) };
  try {
    await use(unclosable);
    for await (const _ of unclosable);
  } finally {
    await chunks.return?.();
  }
}

function createSymlink(root: string, path: string, target: string): void {
  let folder = root;
  for (const name of path.split('/').slice(0, -1)) {
    folder = join(folder, name);
    const status = lstatSync(folder, { throwIfNoEntry: false });
    if (name === '..' || status?.isDirectory() === false)
      throw new Error(`the link ${JSON.stringify(path)} is not in a folder of the archive`);
    if (status === undefined) mkdirSync(folder);
  }
  symlinkSync(target, join(root, path));
}
