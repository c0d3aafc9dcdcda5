/** A copy of a node's folder in memory. Unlike a copy in the temporary folder, it needs no cleanup after a kill. */
import * as fs from 'node:fs';
import { withOwnerAccess } from '../../os/file-access.ts';
import { isUnchangedCopy, markAsCopy } from './container/container-root.ts';

type Contents =
  | { readonly kind: 'directory' }
  | { readonly kind: 'symlink'; readonly target: Buffer }
  /** Another name of the file at `path`. */
  | { readonly kind: 'link'; readonly path: string }
  | { readonly kind: 'file'; readonly size: number; readonly chunks: Chunks; readonly isCopy: boolean };

/** The parts of a file that are not holes, by offset. */
type Chunks = ReadonlyMap<number, Buffer>;

interface Entry {
  /** Empty for the folder itself, and otherwise starts with a slash. It is in Latin-1, because names need not be UTF-8. */
  readonly path: string;
  readonly mode: number;
  /** The virtual inode number and timestamps. */
  readonly status: Buffer | null;
  readonly contents: Contents;
}

/** Each directory precedes its entries. */
export type FolderSnapshot = readonly Entry[];

const zeros = Buffer.alloc(2 ** 16);
/** The size of the simulated disk. Only sparse files can exceed it, and reading them could take very long. */
const maxBytes = 2 ** 30;

const locate = (folder: string, path: string): Buffer =>
  Buffer.concat([Buffer.from(folder), Buffer.from(path, 'latin1')]);

/** Leaves out sockets, which are useless without their server. Throws if the folder has a pipe, or is too large. */
export function takeSnapshot(folder: string, statusOf: (inode: bigint) => Buffer | null): FolderSnapshot {
  const entries: Entry[] = [];
  const firstNames = new Map<bigint, string>();
  let bytes = 0;
  const read = (path: string, real: Buffer, stats: fs.BigIntStats): Contents => {
    const [first, size] = [firstNames.get(stats.ino), Number(stats.size)];
    if (first !== undefined) return { kind: 'link', path: first };
    if (stats.isDirectory()) return { kind: 'directory' };
    if (stats.isSymbolicLink()) return { kind: 'symlink', target: fs.readlinkSync(real, 'buffer') };
    if (!stats.isFile()) throw new Error(`${path.slice(1)} is not a regular file.`);
    if ((bytes += size) > maxBytes) throw new Error("A node's files are larger than 1 GiB.");
    firstNames.set(stats.ino, path);
    return {
      kind: 'file',
      size,
      chunks: readChunks(real, 512n * stats.blocks < stats.size),
      isCopy: isUnchangedCopy(real),
    };
  };
  const visit = (path: string): void => {
    const real = locate(folder, path);
    const stats = fs.lstatSync(real, { bigint: true });
    if (stats.isSocket()) return;
    withOwnerAccess(real, () => {
      entries.push({ path, mode: Number(stats.mode), status: statusOf(stats.ino), contents: read(path, real, stats) });
      if (stats.isDirectory()) for (const name of fs.readdirSync(real, 'latin1')) visit(`${path}/${name}`);
    });
  };
  visit('');
  return entries;
}

/** Node cannot locate holes, so all zeros of a sparse file count as holes. On a full disk, a write into a hole fails. */
function readChunks(path: Buffer, isSparse: boolean): Chunks {
  const [bytes, chunks] = [fs.readFileSync(path), new Map<number, Buffer>()];
  for (let offset = 0; offset < bytes.length; offset += zeros.length) {
    const chunk = bytes.subarray(offset, offset + zeros.length);
    const blank = zeros.subarray(0, chunk.length);
    if (!chunk.equals(blank)) chunks.set(offset, Buffer.from(chunk));
    else if (!isSparse) chunks.set(offset, blank);
  }
  return chunks;
}

/** Replaces the contents of the folder, and reports the new inode of each entry that has a status. */
export function restoreSnapshot(
  snapshot: FolderSnapshot,
  folder: string,
  onStatus: (inode: bigint, status: Buffer) => void,
): void {
  fs.rmSync(folder, { recursive: true });
  for (const { path, contents } of snapshot) {
    const real = locate(folder, path);
    if (contents.kind === 'directory') fs.mkdirSync(real);
    else if (contents.kind === 'symlink') fs.symlinkSync(contents.target, real);
    else if (contents.kind === 'link') fs.linkSync(locate(folder, contents.path), real);
    else writeFile(real, contents);
  }
  // A directory gets its mode last, because the mode may deny access to its entries.
  for (const { path, mode, status, contents } of snapshot.toReversed()) {
    const real = locate(folder, path);
    if (status !== null) onStatus(fs.lstatSync(real, { bigint: true }).ino, status);
    if (contents.kind !== 'symlink') fs.chmodSync(real, mode);
  }
}

function writeFile(path: Buffer, { size, chunks, isCopy }: Contents & { kind: 'file' }): void {
  const file = fs.openSync(path, 'wx');
  try {
    fs.ftruncateSync(file, size);
    for (const [offset, chunk] of chunks)
      for (let done = 0; done < chunk.length;)
        done += fs.writeSync(file, chunk, done, chunk.length - done, offset + done);
  } finally {
    fs.closeSync(file);
  }
  if (isCopy) markAsCopy(path);
}
