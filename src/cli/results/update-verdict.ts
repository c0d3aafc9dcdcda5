/** Updates the records and the results index after `harness analyze` has rechecked a run. */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { listGaps, outcomeLabels, summarizeRun } from '../../../reports/index.ts';
import { readRecords, writeRecord } from '../../harness/results/records.ts';
import type { RunFolder } from '../../harness/results/run-folders.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { CommandRecord, RunSummary } from '../../report/run-summary.ts';
import { writeIndexPage } from './index-page.ts';

/**
 * Replaces the verdict of the run in every record that lists it. Does nothing if the run is not in a results folder.
 */
export function updateVerdict({ path, name }: Pick<RunFolder, 'path' | 'name'>, report: RunReport): void {
  const store = dirname(dirname(resolve(path)));
  if (!existsSync(join(store, 'records'))) return;
  const rechecked = summarizeRun(report, name);
  for (const record of readRecords(store))
    if (record.rows.some(({ folder }) => folder === name)) writeRecord(store, updateRecord(record, rechecked));
  writeIndexPage({ store });
}

function updateRecord(record: CommandRecord, rechecked: RunSummary): CommandRecord {
  const rows = record.rows.map((row) => (row.folder === rechecked.folder ? applyVerdict(row, rechecked) : row));
  const codes = rows.map(({ exitCode }) => exitCode);
  const worst = codes.includes(1) ? 1 : codes.includes(2) || listGaps(record).length > 0 ? 2 : 0;
  return { ...record, rows, exitCode: worst };
}

/** Applies the new verdict of the saved run to its row. In a row of many seeds, the other seeds keep their verdicts. */
export function applyVerdict(row: RunSummary, rechecked: RunSummary): RunSummary {
  const { count, failed } = row.seeds;
  const { plan, repeat, startedAt, seconds } = row;
  if (count === 1) return { ...rechecked, plan, repeat, startedAt, seconds };
  const [failedBefore, failsNow] = [row.exitCode === 1 ? 1 : 0, rechecked.exitCode === 1 ? 1 : 0];
  // A row can be inconclusive overall even though each of its seeds passed.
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
      failures: Math.max(failing, rechecked.failures),
    };
  // Other seeds failed, but only their number is known.
  const rest = `${failing} of ${count} seeds failed. The saved run did not fail when it was rechecked.`;
  return {
    ...row,
    seeds,
    brief: outcomeLabels[row.kind],
    sentence: rest,
    cause: undefined,
    during: null,
    failures: failing,
  };
}
