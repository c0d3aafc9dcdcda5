import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandRecord } from '../../report/run-summary.ts';
import { recordFiles } from './records.ts';
import { writeAtomically } from './whole-file.ts';

/**
 * The size limit of the `--past-results` folder: about two months of a nightly matrix with 100 cells. CI services limit
 * cache sizes.
 */
export const maxPastResultsBytes: number = 5 * 2 ** 20;

/**
 * Adds a record to the `--past-results` folder, and deletes the oldest records beyond `maxBytes`. Other files are left
 * alone. The folder carries records between machines: a CI job starts with an empty results folder, but should know the
 * results of earlier nights.
 */
export function addPastResult(folder: string, record: CommandRecord, max: number = maxPastResultsBytes): void {
  writeAtomically(join(folder, `${record.id}.json`), `${JSON.stringify(record)}\n`);
  let size = 0;
  for (const [index, name] of recordFiles(folder).toReversed().entries()) {
    const path = join(folder, name);
    size += statSync(path, { throwIfNoEntry: false })?.size ?? 0;
    if (size > max && index > 0) rmSync(path, { force: true });
  }
}
