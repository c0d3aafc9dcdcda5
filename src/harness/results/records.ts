/**
 * The records of commands, in `store/records/`. They are small and outlive deleted runs, so that reports can show
 * earlier results of the same plan.
 */
import { randomInt } from 'node:crypto';
import { readFileSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandRecord } from '../../report/run-summary.ts';
import { parseRecord } from './record-schema.ts';
import { formatFolderTime } from './store.ts';
import { writeAtomically } from './whole-file.ts';

export const recordsFolder = (resultsFolder: string): string => join(resultsFolder, 'records');

/** Returns a unique ID. The random suffix separates records that different machines create in the same millisecond. */
export const newRecordId = (at: Date): string =>
  `${formatFolderTime(at)}-${randomInt(16 ** 4)
    .toString(16)
    .padStart(4, '0')}`;

export const writeRecord = (resultsFolder: string, record: CommandRecord): void =>
  writeAtomically(join(recordsFolder(resultsFolder), `${record.id}.json`), `${JSON.stringify(record)}\n`);

/**
 * Reads the records of a results folder, oldest first. Skips files that are not records of this or an older version.
 */
export const readRecords = (resultsFolder: string, newest?: number): readonly CommandRecord[] =>
  readRecordsIn(recordsFolder(resultsFolder), newest);

/**
 * The number of cells that a matrix has yet to run. `--resume` updates the same record, so the copy with fewer cells
 * left is newer.
 */
export const cellsLeft = ({ matrix }: CommandRecord): number => matrix?.left.length ?? 0;

/** When a record was last written or deleted, in milliseconds since the Unix epoch. 0 if there are no records. */
export const recordsChangedAt = (resultsFolder: string): number =>
  statSync(recordsFolder(resultsFolder), { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** Reads the records directly inside a folder, oldest first. `newest` limits the result to that many recent records. */
export const readRecordsIn = (path: string, newest: number = Infinity): readonly CommandRecord[] =>
  recordFiles(path)
    .slice(-newest)
    .flatMap((file) => readRecord(join(path, file)) ?? []);

/** Lists the names of the record files, oldest first. Empty if the folder cannot be read. */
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

/** Deletes records. `path` is the folder that directly contains them. */
export function removeRecords(path: string, ids: readonly string[]): void {
  for (const id of ids) rmSync(join(path, `${id}.json`), { force: true });
}

/** Returns null if the file is invalid or unreadable. A stray file must not prevent a verdict. */
function readRecord(path: string): CommandRecord | null {
  try {
    return parseRecord(readFileSync(path, 'utf8'));
  } catch {
    return null;
  }
}
