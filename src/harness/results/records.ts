/**
 * The records of commands, in `store/records/`. They are small and stay when runs are deleted, so that a store can show how
 * the same plan went before.
 */
import { randomInt } from 'node:crypto';
import { readFileSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandRecord } from '../../report/run-summary.ts';
import { recordIn } from './record-schema.ts';
import { folderTime } from './store.ts';
import { writeWhole } from './whole-file.ts';

/** Where a store keeps them. */
export const recordsFolder = (store: string): string => join(store, 'records');

/** Differs between machines that begin in the same millisecond, because their records may be joined. */
export const newRecordId = (at: Date): string =>
  `${folderTime(at)}-${randomInt(16 ** 4)
    .toString(16)
    .padStart(4, '0')}`;

export const writeRecord = (store: string, record: CommandRecord): void =>
  writeWhole(join(recordsFolder(store), `${record.id}.json`), `${JSON.stringify(record)}\n`);

/** By time. Skips what is no record of this or an older version. */
export const readRecords = (store: string, newest?: number): readonly CommandRecord[] =>
  recordsIn(recordsFolder(store), newest);

/** How many cells a matrix still has to run. `--resume` goes on in the same record, so that the copy with fewer is newer. */
export const cellsLeft = ({ matrix }: CommandRecord): number => matrix?.left.length ?? 0;

/** When a record was last written or deleted, in milliseconds since 1970; 0 if there is none. */
export const recordsChangedAt = (store: string): number =>
  statSync(recordsFolder(store), { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** The records that lie directly in a folder, by time. `newest`: at most so many. */
export const recordsIn = (path: string, newest: number = Infinity): readonly CommandRecord[] =>
  recordFiles(path)
    .slice(-newest)
    .flatMap((file) => recordAt(join(path, file)) ?? []);

/** The names of the files, by time; none if the folder cannot be read. */
export function recordFiles(path: string): readonly string[] {
  try {
    return readdirSync(path, { withFileTypes: true })
      .flatMap((entry) => (entry.isFile() ? [entry.name] : []))
      .filter((name) => /^\d{8}T\d{6}\.\d{3}Z-[\da-f]{4}\.json$/.test(name))
      .toSorted();
  } catch {
    return [];
  }
}

/** `path`: the folder in which they lie directly. */
export function removeRecords(path: string, ids: readonly string[]): void {
  for (const id of ids) rmSync(join(path, `${id}.json`), { force: true });
}

/** Null for a file that cannot be read, too: what somebody else left there must not cost a verdict. */
function recordAt(path: string): CommandRecord | null {
  try {
    return recordIn(readFileSync(path, 'utf8'));
  } catch {
    return null;
  }
}
