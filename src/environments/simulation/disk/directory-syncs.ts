/** Finds the changes to names that the sync of a directory makes durable on a file system with only POSIX's promises. */
import { lstatSync } from 'node:fs';
import { dirname } from 'node:path';
import type { NameChange, Resize } from './disk-events.ts';

interface JournalEntry {
  readonly position: number;
  readonly change: NameChange | Resize | { readonly kind: 'close' };
}

/**
 * Returns the index of the last entry up to the position `end` that changes a name in the directory with this inode, or -1. A directory that was
 * renamed or removed afterwards cannot be identified by its path, so its entries match any inode. That keeps more data
 * than POSIX promises, and never less.
 */
export function findLastChangeIn(folder: string, inode: bigint, entries: readonly JournalEntry[], end: number): number {
  const moved = new Set<string>();
  const inodes = new Map<string, bigint | undefined>();
  const wasMoved = (path: string): boolean => moved.has(path) || (path.includes('/') && wasMoved(dirname(path)));
  const matches = (path: string): boolean => {
    const directory = dirname(path);
    if (!inodes.has(directory)) inodes.set(directory, findInode(folder, directory));
    return wasMoved(directory) || (inodes.get(directory) ?? inode) === inode;
  };
  return entries.findLastIndex(({ change, position }) => {
    if (!('path' in change)) return false;
    const paths = change.kind === 'rename' ? [change.path, change.from] : [change.path];
    if (position <= end && paths.some(matches)) return true;
    if (change.kind === 'rename') moved.add(change.from);
    if (change.kind === 'remove' || change.kind === 'replace') moved.add(change.path);
    return false;
  });
}

/** Returns undefined if the directory is gone, or if its permissions hide it. */
function findInode(folder: string, directory: string): bigint | undefined {
  try {
    return lstatSync(Buffer.concat([Buffer.from(`${folder}/`), Buffer.from(directory, 'latin1')]), { bigint: true })
      .ino;
  } catch {
    return undefined;
  }
}
