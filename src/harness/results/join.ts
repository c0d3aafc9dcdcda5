/**
 * Copies the runs and records of several stores into one, and leaves the stores as they are. Nothing is overwritten but the
 * record of a matrix that was resumed since.
 */
import { cpSync, existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { CommandRecord, RunSummary } from '../../report/run-summary.ts';
import { cellsLeft, readRecords, writeRecord } from './records.ts';
import { type StoredRun, runFolders } from './run-folders.ts';
import { folderTime } from './store.ts';
import { makeFolder } from './whole-file.ts';

/** The new folders of runs whose old ones were taken, by their names in the store that they came from. */
export type Moved = ReadonlyMap<string, string>;

export function withFolders(row: RunSummary, moved: Moved): RunSummary {
  const nameOf = (folder: string): string => moved.get(folder) ?? folder;
  return {
    ...row,
    folder: row.folder === null ? null : nameOf(row.folder),
    ...(row.others === undefined ? {} : { others: row.others.map(nameOf) }),
  };
}

/** Copies what is not there yet. Leaves out records of shards, which belong to a larger command. */
export function copyStore(from: string, to: string): Moved {
  const moved = new Map<string, string>();
  for (const run of runFolders(from)) {
    const name = freeName(join(from, run.name), to, run);
    if (name !== run.name) moved.set(run.name, name);
    if (!existsSync(join(to, name))) copyFolder(join(from, run.name), join(to, name));
  }
  const known = new Map(readRecords(to).map((record) => [record.id, cellsLeft(record)]));
  for (const record of readRecords(from))
    if (record.shard === undefined && cellsLeft(record) < (known.get(record.id) ?? Infinity))
      writeRecord(to, recordWith(record, moved));
  return moved;
}

const recordWith = (record: CommandRecord, moved: Moved): CommandRecord => ({
  ...record,
  rows: record.rows.map((row) => withFolders(row, moved)),
});

/** Two machines may have begun runs in the same millisecond. The same run keeps its name. */
function freeName(source: string, to: string, { name, startedAt }: StoredRun): string {
  for (let later = 0; ; later++) {
    const free = `${dirname(name)}/${folderTime(new Date(startedAt + later))}`;
    if (!existsSync(join(to, free)) || isSame(source, join(to, free))) return free;
  }
}

const isSame = (one: string, other: string): boolean =>
  ['test.json', 'history.jsonl'].every((file) => contentOf(join(one, file)).equals(contentOf(join(other, file))));

const contentOf = (path: string): Buffer => (existsSync(path) ? readFileSync(path) : Buffer.alloc(0));

/** A copy that was interrupted is no run: its name is not one. */
function copyFolder(from: string, to: string): void {
  const draft = join(dirname(to), `.${basename(to)}.${process.pid}`);
  makeFolder(dirname(to));
  try {
    cpSync(from, draft, { recursive: true, verbatimSymlinks: true });
    renameSync(draft, to);
  } catch (error) {
    rmSync(draft, { recursive: true, force: true });
    throw error;
  }
}
