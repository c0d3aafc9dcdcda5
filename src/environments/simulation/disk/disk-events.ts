/**
 * The events with which a supervisor reports a server's use of its disk. `supervisor/native/disk/disk.h` has the wire
 * format.
 */
import { type Duration, milliseconds } from '../../../core/time.ts';
import type { ResponseEvent } from '../../supervisor/supervisor-channel.ts';

/**
 * A range of a file's old contents that a change has overwritten or removed. Holes in the file are not saved, so a gap
 * between two extents stands for a hole.
 */
export interface Extent {
  readonly offset: number;
  readonly bytes: Buffer;
}

export interface Write {
  readonly kind: 'write';
  readonly offset: number;
  readonly length: number;
  readonly digest: number;
  /**
   * For a write through a shared mapping, an upper bound on how long ago it happened. The supervisor detects such
   * writes only afterwards.
   */
  readonly age?: Duration;
  /** Set for a write with O_DIRECT, which bypasses the page cache but not the cache of the device. */
  readonly isDirect?: true;
  readonly oldSize: number;
  readonly destroyed: readonly Extent[];
}

/** A change of size, or a new hole if the size stays the same. */
export interface Resize {
  readonly kind: 'resize';
  readonly size: number;
  readonly oldSize: number;
  readonly destroyed: readonly Extent[];
}

/**
 * The removal of a directory entry. `replace` means that the entry is the target of a rename, which is reported in the
 * next event.
 */
export interface Removal {
  readonly kind: 'remove' | 'replace';
  readonly path: string;
  /** The file's type and permissions. */
  readonly mode: number;
  readonly oldSize: number;
  readonly hasOtherName: boolean;
  /** The file's contents, or the target of a symbolic link. Not saved if another hard link to the file remains. */
  readonly destroyed: readonly Extent[];
}

/**
 * A change to a directory entry. Paths are relative to the server's folder and start with `./`. They are latin1
 * strings, with one character per byte of the name.
 */
export type NameChange =
  | Removal
  | { readonly kind: 'create' | 'link'; readonly path: string }
  | { readonly kind: 'rename'; readonly from: string; readonly path: string };

/** An event that concerns one file. `inode` is the real inode number, or 0 if no directory entry refers to the file. */
export type FileEvent = { readonly inode: bigint } & (
  | Write
  | Resize
  | NameChange
  /** A descriptor that was open for writing has been closed. */
  | { readonly kind: 'close' }
  /** Reports a new shared, writable mapping of the file. Also sent when the supervisor stops tracking a mapping. */
  | { readonly kind: 'map'; readonly path: string; readonly isTracked: boolean }
  /** The previous change cannot be undone, so it must be treated as durable. */
  | { readonly kind: 'flush' }
);

/**
 * A request to write or sync. The server's thread or asynchronous I/O request waits until the harness answers. A sync
 * with inode 0 covers all files.
 */
export interface DiskRequest {
  readonly kind: 'write-request' | 'sync-request';
  readonly thread: number;
  readonly inode: bigint;
  /** Identifies the process and the file descriptor of a sync. It is 0 for an asynchronous request. */
  readonly descriptor: number;
}

/**
 * The server has used a file outside its simulated disk. The supervisor reports:
 * - syncs in the server's own `/tmp` and `/dev/shm`;
 * - syncs and writes in the root file system of the server's image.
 */
export interface OutsideUse {
  readonly kind: 'outside';
  readonly isSync: boolean;
  /** The absolute path of the file, in UTF-8. */
  readonly path: string;
}

/** The virtual inode number or the timestamps of a file have changed. */
export interface InodeUpdate {
  readonly kind: 'inode';
  readonly inode: bigint;
  /** The inode number that the server sees, or 0 if it has not seen the file yet. */
  readonly number: number;
  /** The bytes of the supervisor's `Inode` struct, without its first field (the real inode number). */
  readonly status: Buffer;
}

type DiskEvent =
  | FileEvent
  | DiskRequest
  | OutsideUse
  | InodeUpdate
  /** The supervisor has stopped all threads after a call, as the harness had asked. */
  | { readonly kind: 'halt' }
  /** A call has failed, because the disk is full. */
  | { readonly kind: 'no-space' };

const kinds = [
  'write-request',
  'sync-request',
  'write',
  'resize',
  'create',
  'link',
  'remove',
  'replace',
  'rename',
  'close',
  'map',
  'flush',
  'outside',
  'inode',
  'store',
  'halt',
  'direct-write',
  'no-space',
] as const;

const headerBytes = 40;
const extentHeaderBytes = 16;

export function decodeDiskEvent({ number, bytes }: ResponseEvent): DiskEvent {
  const kind = kinds[number];
  if (kind === undefined) throw new Error(`unknown disk event ${number}`);
  if (kind === 'halt' || kind === 'no-space') return { kind };
  const inode = bytes.readBigUInt64LE(0);
  if (kind === 'inode')
    return { kind, inode, number: Number(bytes.readBigUInt64LE(8)), status: Buffer.from(bytes.subarray(8)) };
  const oldSize = bytes.readDoubleLE(8);
  const offset = bytes.readDoubleLE(16);
  const length = bytes.readDoubleLE(24);
  const value = bytes.readUInt32LE(32);
  const pathEnd = headerBytes + bytes.readUInt32LE(36);
  const path = bytes.toString('latin1', headerBytes, pathEnd);
  const destroyed = decodeExtents(bytes, pathEnd);
  switch (kind) {
    case 'write-request':
    case 'sync-request':
      return { kind, inode, thread: value, descriptor: offset };
    case 'write':
      return { kind, inode, offset, length, digest: value, oldSize, destroyed };
    case 'direct-write':
      return { kind: 'write', inode, offset, length, digest: value, isDirect: true, oldSize, destroyed };
    case 'store':
      return { kind: 'write', inode, offset, length, digest: 0, age: milliseconds(value), oldSize, destroyed };
    case 'map':
      return { kind, inode, path, isTracked: value !== 0 };
    case 'resize':
      return { kind, inode, size: offset, oldSize, destroyed };
    case 'remove':
    case 'replace':
      return { kind, inode, path, mode: value, oldSize, hasOtherName: length > 0, destroyed };
    case 'rename':
      return { kind, inode, from: path.slice(0, value), path: path.slice(value) };
    case 'outside':
      return { kind, isSync: value === 0, path: bytes.toString('utf8', headerBytes, pathEnd) };
    case 'create':
    case 'link':
    case 'close':
    case 'flush':
      break;
  }
  return { kind, inode, path };
}

function decodeExtents(bytes: Buffer, start: number): readonly Extent[] {
  const extents: Extent[] = [];
  while (start < bytes.length) {
    const end = start + extentHeaderBytes + bytes.readDoubleLE(start + 8);
    const copy = Buffer.from(bytes.subarray(start + extentHeaderBytes, end));
    extents.push({ offset: bytes.readDoubleLE(start), bytes: copy });
    start = end;
  }
  return extents;
}

/** Encodes the event that passes the files' virtual inode numbers and timestamps to a new incarnation. */
export function encodeInodes(files: Iterable<{ readonly inode: bigint; readonly status: Buffer | null }>): Buffer {
  const parts = [...files].flatMap(({ inode, status }) =>
    status === null ? [] : [Buffer.from(BigUint64Array.of(inode).buffer), status],
  );
  return Buffer.concat(parts);
}

/** Describes an event without the details that depend on the real file system. */
export function describeFileEvent(event: FileEvent): string {
  if (event.kind === 'write') return `write ${event.offset} ${event.length} ${event.digest}`;
  if (event.kind === 'resize') return `resize ${event.size}`;
  return 'path' in event ? `${event.kind} ${event.path}` : event.kind;
}

export const blockBytes = 4096;

/** Returns the writes to each block, by the block's offset. */
export function groupByBlock(writes: readonly Write[]): Map<number, Write[]> {
  const blocks = new Map<number, Write[]>();
  for (const write of writes)
    for (
      let start = write.offset - (write.offset % blockBytes);
      start < write.offset + write.length;
      start += blockBytes
    ) {
      const own = blocks.get(start) ?? [];
      own.push(write);
      blocks.set(start, own);
    }
  return blocks;
}

/** Converts a path of an event to the form that users see. */
export const displayPath = (path: string): string => Buffer.from(path.slice('./'.length), 'latin1').toString();
