/**
 * All that is known of the runs in a store: its records, those of `--past-results`, and the runs that no record mentions, because
 * an older version made them, they were copied in, or their command was killed before its end.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { summaryOf } from '../../reports/rows/summary.ts';
import { parseRecord } from '../harness/results/record-schema.ts';
import { readRecords, readRecordsIn, writeRecord } from '../harness/results/records.ts';
import { type StoredRun, runFolders } from '../harness/results/run-folders.ts';
import type { RunReport } from '../report/run-report.ts';
import type { CommandRecord } from '../report/run-summary.ts';

export interface KnownIn {
  readonly store: string;
  /** The folder of `--past-results`. */
  readonly history?: string | undefined;
}

/** Enough to compare a run with those before it. Reading so many takes a tenth of a second. */
export const newestRecords = 1_000;

/** By time. `newest`: reads at most so many records of each folder, since old stores have thousands. */
export function knownRecords({ store, history }: KnownIn, newest: number = Infinity): readonly CommandRecord[] {
  const kept = readRecords(store, newest);
  const carried = history === undefined ? [] : readRecordsIn(history, newest);
  const all = new Map([...carried, ...kept].map((record) => [record.id, record]));
  const [made, written] = [[...all.values()].filter(isMade), [...all.values()].filter((record) => !isMade(record))];
  // A command may have written its record after its runs were found without one.
  const known = foldersOf(written);
  const still = made.filter(({ rows }) => !known.has(rows[0]?.folder ?? null));
  // Older runs may belong to records that were not read.
  const since = kept.length < newest ? 0 : Date.parse(kept[0]?.startedAt ?? '');
  return [...written, ...still, ...unrecorded(store, foldersOf([...written, ...still]), since)].toSorted((one, other) =>
    one.id < other.id ? -1 : 1,
  );
}

const foldersOf = (records: readonly CommandRecord[]): ReadonlySet<string | null> =>
  new Set(records.flatMap(({ rows }) => rows.flatMap(({ folder, others = [] }) => [folder, ...others])));

/** Reading a large report takes milliseconds. What an old store has left over is for the next command. */
const budget = 2_000;

/** Makes records of runs that have none, and keeps them, so that each report is read once. */
function unrecorded(store: string, known: ReadonlySet<string | null>, since: number): readonly CommandRecord[] {
  const end = performance.now() + budget;
  return runFolders(store)
    .filter(({ name, startedAt }) => startedAt >= since && !known.has(name))
    .toReversed()
    .flatMap((run) => (performance.now() > end ? [] : (recordOfRun(store, run) ?? [])));
}

/** The same for every process that finds this run. */
const idOf = (run: string): string => `${basename(run)}-${createHash('sha256').update(run).digest('hex').slice(0, 4)}`;

/** Whether the record was made of a run that had none. */
const isMade = ({ id, rows: [row] }: CommandRecord): boolean =>
  typeof row?.folder === 'string' && id === idOf(row.folder);

/** Null for a run that has not ended, and for a report that cannot be read. */
function recordOfRun(store: string, { name, startedAt }: StoredRun): CommandRecord | null {
  try {
    const report = JSON.parse(readFileSync(join(store, name, 'results.json'), 'utf8')) as RunReport;
    const row = summaryOf(report, name);
    const record = {
      schema: 1,
      id: idOf(name),
      command: 'test',
      startedAt: new Date(startedAt).toISOString(),
      seconds: row.seconds,
      exitCode: row.exitCode,
      rows: [row],
      skipped: [],
    } as const;
    const checked = parseRecord(JSON.stringify(record));
    if (checked !== null) keep(store, checked);
    return checked;
  } catch {
    return null;
  }
}

function keep(store: string, record: CommandRecord): void {
  try {
    writeRecord(store, record);
  } catch {
    // A store that cannot be written to can still be read.
  }
}
