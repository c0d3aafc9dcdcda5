/** Updates the records and the results index after `harness check` has rechecked a run, or `harness shrink` has shrunk one. */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { listGaps, outcomeLabels, summarizeRun, summarizeShrunkRun } from '../../../reports/index.ts';
import { messageOf } from '../../core/errors.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { readRecords, writeRecord } from '../../run/results/records.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { CommandRecord, RunSummary } from '../../report/run-summary.ts';
import { writeIndexPage } from './index-page.ts';
import { loadRecords } from './load-records.ts';

/**
 * Replaces the verdict of the run in every record that lists it. Does nothing if the run is not in a results folder.
 */
export function updateVerdict({ path, name }: Pick<RunFolder, 'path' | 'name'>, report: RunReport): void {
  const store = dirname(dirname(resolve(path)));
  if (!existsSync(join(store, 'records'))) return;
  const rechecked = summarizeRun(report, name);
  for (const record of readRecords(store))
    if (record.rows.some(({ folder }) => folder === name)) writeRecord(store, updateRecord(record, rechecked));
  replaceShrunk(store, ({ shrunk }) => shrunk?.folder === name, summarizeShrunkRun(report, name));
  writeIndexPage({ store });
}

/**
 * Adds a shrunk run to the row of the original run. An error only causes a warning, because the shrunk run itself is
 * already saved.
 */
export function linkShrunkRun(store: string, { report, folder }: FinishedRun, note: (text: string) => void): void {
  if (folder === null) return;
  const from = report.shrunk?.from ?? undefined;
  const isOriginal = (row: RunSummary): boolean =>
    from !== undefined && [row.folder, row.shrunk?.folder].includes(from);
  try {
    // Loading the records creates one for the original run if it has none.
    loadRecords({ store });
    replaceShrunk(store, isOriginal, summarizeShrunkRun(report, folder.name));
    writeIndexPage({ store });
  } catch (error) {
    note(`Warning: the results index does not show the shrunk run: ${messageOf(error)}`);
  }
}

function replaceShrunk(store: string, matches: (row: RunSummary) => boolean, shrunk: RunSummary['shrunk']): void {
  for (const record of readRecords(store))
    if (record.rows.some(matches))
      writeRecord(store, { ...record, rows: record.rows.map((row) => (matches(row) ? { ...row, shrunk } : row)) });
}

function updateRecord(record: CommandRecord, rechecked: RunSummary): CommandRecord {
  const rows = record.rows.map((row) => (row.folder === rechecked.folder ? applyVerdict(row, rechecked) : row));
  const codes = rows.map(({ exitCode }) => exitCode);
  const worst = codes.includes(1) ? 1 : codes.includes(2) || listGaps(record).length > 0 ? 2 : 0;
  return { ...record, rows, exitCode: worst };
}

/** Applies the new verdict of the saved run to its row. In a row of many seeds, the other seeds keep their verdicts. */
export function applyVerdict(row: RunSummary, rechecked: RunSummary): RunSummary {
  // The folder of failures has decided these rows, and a recheck does not read it.
  if (row.entry !== undefined || (row.known !== undefined && rechecked.exitCode === 1)) return row;
  const { count, failed } = row.seeds;
  const { plan, repeat, startedAt, seconds } = row;
  // Keep the shrunk run in the row only if the original run still fails.
  const shrunk = rechecked.exitCode === 1 ? row.shrunk : undefined;
  if (count === 1) return { ...rechecked, plan, repeat, startedAt, seconds, shrunk };
  const failedBefore = row.exitCode === 1 ? 1 : 0;
  const failsNow = rechecked.exitCode === 1 ? 1 : 0;
  // If the saved run failed neither before nor now, keep the row unless the verdict got worse. A row can be
  // inconclusive overall even though each of its seeds passed.
  if (failedBefore + failsNow === 0 && rechecked.exitCode <= row.exitCode) return row;
  const failing = failed - failedBefore + failsNow;
  const seeds = { ...row.seeds, failed: failing };
  const { kind, exitCode, brief, sentence, cause, during, holds } = rechecked;
  if (failsNow === 1 || failing === 0)
    return {
      ...row,
      seeds,
      kind,
      exitCode,
      brief,
      sentence,
      cause,
      during,
      holds,
      shrunk,
      failures: Math.max(failing, rechecked.failures),
    };
  // The saved run no longer fails, but other seeds did. Only their number is known.
  const rest = `${failing} of ${count} seeds failed. The saved run did not fail when it was rechecked.`;
  return {
    ...row,
    seeds,
    brief: outcomeLabels[row.kind],
    sentence: rest,
    cause: undefined,
    during: null,
    shrunk,
    failures: failing,
  };
}
