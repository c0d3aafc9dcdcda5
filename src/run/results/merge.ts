/**
 * Merges the runs and records of several results folders into one, without changing the sources. Nothing is
 * overwritten, except the record of a matrix that has since been resumed.
 */
import { cpSync, existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { CommandRecord, RunSummary } from '../../report/run-summary.ts';
import { makeFolder } from './atomic-write.ts';
import { cellsLeft, readRecords, writeRecord } from './records.ts';
import { type StoredRun, runFolders, formatFolderTime } from './run-folders.ts';

/** Maps the original name of a run to its new name, for runs whose name was already taken. */
export type Moved = ReadonlyMap<string, string>;

export function withMovedFolders(row: RunSummary, moved: Moved): RunSummary {
  const rename = (folder: string): string => moved.get(folder) ?? folder;
  return {
    ...row,
    folder: row.folder === null ? null : rename(row.folder),
    ...(row.others === undefined ? {} : { others: row.others.map(rename) }),
    ...(row.shrunk === undefined ? {} : { shrunk: { ...row.shrunk, folder: rename(row.shrunk.folder) } }),
  };
}

/** Copies the runs and records that `to` lacks. Skips the records of shards, which are part of a larger command. */
export function copyResults(from: string, to: string): Moved {
  const moved = new Map<string, string>();
  for (const run of runFolders(from)) {
    const name = findFreeName(join(from, run.name), to, run);
    if (name !== run.name) moved.set(run.name, name);
    if (!existsSync(join(to, name))) copyFolder(join(from, run.name), join(to, name));
  }
  const known = new Map(readRecords(to).map((record) => [record.id, cellsLeft(record)]));
  for (const record of readRecords(from))
    if (record.shard === undefined && cellsLeft(record) < (known.get(record.id) ?? Infinity))
      writeRecord(to, withMovedRows(record, moved));
  return moved;
}

const withMovedRows = (record: CommandRecord, moved: Moved): CommandRecord => ({
  ...record,
  rows: record.rows.map((row) => withMovedFolders(row, moved)),
});

/**
 * Finds a free name, because two machines may have started runs in the same millisecond. A run that was already copied
 * keeps its name.
 */
function findFreeName(source: string, to: string, { name, startedAt }: StoredRun): string {
  for (let later = 0; ; later++) {
    const free = `${dirname(name)}/${formatFolderTime(new Date(startedAt + later))}`;
    if (!existsSync(join(to, free)) || isSameRun(source, join(to, free))) return free;
  }
}

const isSameRun = (one: string, other: string): boolean =>
  ['test.json', 'history.jsonl'].every((file) => readIfExists(join(one, file)).equals(readIfExists(join(other, file))));

const readIfExists = (path: string): Buffer => (existsSync(path) ? readFileSync(path) : Buffer.alloc(0));

/** Copies to a temporary name first, so that an interrupted copy is never mistaken for a run. */
function copyFolder(from: string, to: string): void {
  const temporary = join(dirname(to), `.${basename(to)}.${process.pid}`);
  makeFolder(dirname(to));
  try {
    cpSync(from, temporary, { recursive: true, verbatimSymlinks: true });
    renameSync(temporary, to);
  } catch (error) {
    rmSync(temporary, { recursive: true, force: true });
    throw error;
  }
}
