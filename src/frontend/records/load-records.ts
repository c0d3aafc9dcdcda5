/**
 * Loads the records in the results folder and in `--past-results`, and creates records for runs that have none. A run
 * lacks a record if it was copied in, or if its command was killed.
 */
import { createHash } from 'node:crypto';
import { basename, join } from 'node:path';
import { summarizeRun } from '../../../reports/index.ts';
import { readReport } from '../../run/results/read-report.ts';
import { isRecord, readRecords, readRecordsIn, writeRecord } from '../../run/results/records.ts';
import { type StoredRun, runFolders } from '../../run/results/run-folders.ts';
import type { CommandRecord } from '../../report/run-summary.ts';

export interface RecordSources {
  readonly store: string;
  /** The folder given with `--past-results`. */
  readonly history?: string | undefined;
}

/** The number of records to load when comparing a run with earlier ones. Reading this many takes about 100 ms. */
export const maxRecentRecords = 1_000;

/**
 * Returns the records, oldest first. Reads only the newest `limit` records of each folder, because a folder may hold
 * thousands.
 */
export function loadRecords({ store, history }: RecordSources, limit: number = Infinity): readonly CommandRecord[] {
  const saved = readRecords(store, limit);
  const past = history === undefined ? [] : readRecordsIn(history, limit);
  const all = new Map([...past, ...saved].map((record) => [record.id, record]));
  const synthetic = [...all.values()].filter(isSynthetic);
  const written = [...all.values()].filter((record) => !isSynthetic(record));
  // Drop a record that `backfillRecords` created if the run's command has since written its own record.
  const known = collectRunFolders(written);
  const stillNeeded = synthetic.filter(({ rows }) => !known.has(rows[0]?.folder ?? null));
  // If the limit was reached, ignore runs older than the oldest loaded record, because their records may not have been
  // read.
  const since = saved.length < limit ? 0 : Date.parse(saved[0]?.startedAt ?? '');
  return [
    ...written,
    ...stillNeeded,
    ...backfillRecords(store, collectRunFolders([...written, ...stillNeeded]), since),
  ].toSorted((one, other) => (one.id < other.id ? -1 : 1));
}

const collectRunFolders = (records: readonly CommandRecord[]): ReadonlySet<string | null> =>
  new Set(
    records.flatMap(({ rows }) =>
      rows.flatMap(({ folder, shrunk, others = [] }) => [folder, shrunk?.folder ?? null, ...others]),
    ),
  );

/**
 * The time limit for creating missing records, in milliseconds. Each needs the run's report, which can take several
 * milliseconds to read. The next command handles any remaining runs.
 */
const backfillBudgetMs = 2_000;

/** Creates records for runs that have none, and saves them so that each report is read only once. */
function backfillRecords(store: string, known: ReadonlySet<string | null>, since: number): readonly CommandRecord[] {
  const end = performance.now() + backfillBudgetMs;
  return runFolders(store)
    .filter(({ name, startedAt }) => startedAt >= since && !known.has(name))
    .toReversed()
    .flatMap((run) => (performance.now() > end ? [] : (createRecord(store, run) ?? [])));
}

/** Derives the ID from the run's name, so that all processes that find the run create the same record. */
const syntheticId = (run: string): string =>
  `${basename(run)}-${createHash('sha256').update(run).digest('hex').slice(0, 4)}`;

/** Whether the record was created by `backfillRecords`. */
const isSynthetic = ({ id, rows: [row] }: CommandRecord): boolean =>
  typeof row?.folder === 'string' && id === syntheticId(row.folder);

/**
 * Creates a record from a run's report. Returns null if the run has not ended or its report cannot be read. Also
 * returns null for a shrunk run whose original is in this folder, so that the failure is not listed twice.
 */
function createRecord(store: string, { name, startedAt }: StoredRun): CommandRecord | null {
  try {
    const report = readReport(join(store, name));
    if (report === null || typeof report.shrunk?.from === 'string') return null;
    const row = summarizeRun(report, name);
    const record = {
      schema: 1,
      id: syntheticId(name),
      command: 'test',
      startedAt: new Date(startedAt).toISOString(),
      seconds: row.seconds,
      exitCode: row.exitCode,
      rows: [row],
      skipped: [],
    } as const;
    if (!isRecord(record)) return null;
    trySave(store, record);
    return record;
  } catch {
    return null;
  }
}

function trySave(store: string, record: CommandRecord): void {
  try {
    writeRecord(store, record);
  } catch {
    // Ignore the error, so that a read-only results folder can still be listed.
  }
}
