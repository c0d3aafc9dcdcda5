/**
 * The folder of `--history`, which carries the records of commands from one machine to the next: a CI job starts with an
 * empty store, but should know how the nights before went.
 */
import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandRecord } from '../../report/run-summary.ts';
import { recordFiles } from './records.ts';
import { writeWhole } from './whole-file.ts';

/** About two months of a nightly matrix with a hundred cells. Services limit what jobs may keep. */
export const mostHistory: number = 5 * 2 ** 20;

/** Adds a record, and deletes the oldest ones beyond `most` bytes. Never touches a file with another kind of name. */
export function addToHistory(folder: string, record: CommandRecord, most: number = mostHistory): void {
  writeWhole(join(folder, `${record.id}.json`), `${JSON.stringify(record)}\n`);
  let size = 0;
  for (const [place, name] of recordFiles(folder).toReversed().entries()) {
    const path = join(folder, name);
    size += statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    if (size > most && place > 0) rmSync(path, { force: true });
  }
}
