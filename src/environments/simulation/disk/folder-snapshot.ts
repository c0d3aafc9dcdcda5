/** An in-memory copy of a node's folder. A copy in the temporary folder would be left behind if harness were killed. */
import * as fs from 'node:fs';
import { withOwnerAccess } from '../../os/file-access.ts';
import { findStatus, isUnchangedCopy, markAsCopy, removeEntry } from './copied-files.ts';

type Contents =
  | { readonly kind: 'directory' }
  | { readonly kind: 'symlink'; readonly target: Buffer }
  /** A hard link to the file at `path`, which is an earlier entry of the snapshot. */
  | { readonly kind: 'link'; readonly path: string }
  | { readonly kind: 'file'; readonly size: number; readonly chunks: Chunks; readonly isCopy: boolean };

/** The parts of a file that are not holes, by offset. */
type Chunks = ReadonlyMap<number, Buffer>;

interface Entry {
  /**
   * The path within the folder, such as `/wal/1.log`, or an empty string for the folder itself. Its bytes are decoded
   * as Latin-1, because file names need not be valid UTF-8.
   */
  readonly path: string;
  readonly mode: number;
  /** The virtual inode number and timestamps. */
  readonly status: Buffer | null;
  readonly contents: Contents;
}

/** All entries of a folder, recursively. Each directory comes before the entries that it contains. */
export type FolderSnapshot = readonly Entry[];

const zeros = Buffer.alloc(2 ** 16);
/**
 * The maximum total size of a snapshot's files. This is the size of the simulated disk, so only sparse files can exceed
 * the limit. Reading such large files could take very long.
 */
const maxBytes = 2 ** 30;

const locate = (folder: string, path: string): Buffer =>
  Buffer.concat([Buffer.from(folder), Buffer.from(path, 'latin1')]);

/**
 * Copies a folder into memory. Sockets are left out, because they are useless without their server. Throws if the
 * folder contains a pipe, or is too large.
 */
export function takeSnapshot(folder: string, statusOf: (inode: bigint) => Buffer | null): FolderSnapshot {
  const entries: Entry[] = [];
  const firstNames = new Map<bigint, string>();
  let bytes = 0;
  const read = (path: string, real: Buffer, stats: fs.BigIntStats): Contents => {
    const first = firstNames.get(stats.ino);
    const size = Number(stats.size);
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

/**
 * Reads a file in chunks, and leaves out its holes. Node.js cannot locate holes, so every all-zero chunk of a sparse
 * file counts as a hole. Other files keep their all-zero chunks. The difference matters on a full disk: writing into a
 * hole fails, but overwriting allocated zeros succeeds.
 */
function readChunks(path: Buffer, isSparse: boolean): Chunks {
  const bytes = fs.readFileSync(path);
  const chunks = new Map<number, Buffer>();
  for (let offset = 0; offset < bytes.length; offset += zeros.length) {
    const chunk = bytes.subarray(offset, offset + zeros.length);
    const blank = zeros.subarray(0, chunk.length);
    if (!chunk.equals(blank)) chunks.set(offset, Buffer.from(chunk));
    else if (!isSparse) chunks.set(offset, blank);
  }
  return chunks;
}

/**
 * Replaces the contents of the folder with the snapshot. For each entry that has a `status`, calls `onStatus` with the
 * real inode number of the restored entry. Leaves unchanged copies of mounted files in place, because there may be tens
 * of thousands of them.
 */
export function restoreSnapshot(
  snapshot: FolderSnapshot,
  folder: string,
  onStatus: (inode: bigint, status: Buffer) => void,
): void {
  const kept = new Set<string>();
  const wanted = new Map(snapshot.map((entry) => [entry.path, entry]));
  const keep = (path: string): boolean => {
    const real = locate(folder, path);
    const entry = wanted.get(path);
    if (entry === undefined || !isInPlace(real, entry)) return false;
    for (const name of entry.contents.kind === 'directory' ? fs.readdirSync(real, 'latin1') : [])
      if (!keep(`${path}/${name}`)) removeEntry(folder, `.${path}/${name}`);
    kept.add(path);
    return true;
  };
  if (!keep('')) fs.rmSync(folder, { recursive: true });
  for (const { path, contents } of snapshot) {
    const real = locate(folder, path);
    if (kept.has(path)) continue;
    if (contents.kind === 'directory') fs.mkdirSync(real);
    else if (contents.kind === 'symlink') fs.symlinkSync(contents.target, real);
    else if (contents.kind === 'link') fs.linkSync(locate(folder, contents.path), real);
    else writeFile(real, contents);
  }
  // A directory gets its mode last, because the mode may deny access to its entries.
  for (const { path, mode, status, contents } of snapshot.toReversed()) {
    const real = locate(folder, path);
    if (status !== null) onStatus(fs.lstatSync(real, { bigint: true }).ino, status);
    if (contents.kind === 'directory' || (contents.kind !== 'symlink' && !kept.has(path))) fs.chmodSync(real, mode);
  }
}

/** Whether `path` already matches the snapshot's entry. Only directories and copies of mounted files can match. */
function isInPlace(path: Buffer, { mode, contents }: Entry): boolean {
  const status = findStatus(path);
  if (contents.kind === 'directory') return status?.isDirectory() === true;
  if (contents.kind !== 'file' || !contents.isCopy || status?.mode !== mode || !isUnchangedCopy(path)) return false;
  const bytes = Buffer.concat([...contents.chunks.values()]);
  return bytes.length === contents.size && bytes.equals(fs.readFileSync(path));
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
