/** Marks, recognizes and removes the files that were copied from a mount to a simulated disk. */
import * as fs from 'node:fs';
import { realPath, unlockDirectories } from './power-loss.ts';

/** The modification time of copied files: the start of the simulated clock. */
const copyTime = new Date('2025-01-01');

/** Whether a file of the disk is a copy that the server has not changed. */
export const isUnchangedCopy = (path: string | Buffer): boolean => fs.lstatSync(path).mtimeMs === copyTime.getTime();

export const markAsCopy = (path: string | Buffer): void => fs.utimesSync(path, copyTime, copyTime);

export const findStatus = (path: string | Buffer): fs.Stats | undefined =>
  fs.lstatSync(path, { throwIfNoEntry: false });

/** Removes an entry of a folder, regardless of the permissions that a server has set. `name` is decoded as Latin-1. */
export function removeEntry(folder: string, name: string): void {
  if (findStatus(realPath(folder, name)) === undefined) return;
  unlockDirectories(folder, name);
  fs.rmSync(realPath(folder, name), { recursive: true });
}
