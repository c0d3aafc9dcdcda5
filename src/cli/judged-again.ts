/** Keeps the list of a store right when `harness analyze` judges one of its runs again. */
import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { gapsIn } from '../../reports/rows/gaps.ts';
import { outcomeWords, summaryOf } from '../../reports/rows/summary.ts';
import { readRecords, writeRecord } from '../harness/results/records.ts';
import type { RunFolder } from '../harness/results/store.ts';
import type { RunReport } from '../report/run-report.ts';
import type { CommandRecord, RunSummary } from '../report/run-summary.ts';
import { writeStorePage } from './store-page.ts';

/** Does nothing if the run lies in no store. */
export function correctRow({ path, name }: Pick<RunFolder, 'path' | 'name'>, report: RunReport): void {
  const store = dirname(dirname(resolve(path)));
  if (!existsSync(join(store, 'records'))) return;
  const again = summaryOf(report, name);
  for (const record of readRecords(store))
    if (record.rows.some(({ folder }) => folder === name)) writeRecord(store, corrected(record, again));
  writeStorePage({ store });
}

function corrected(record: CommandRecord, again: RunSummary): CommandRecord {
  const rows = record.rows.map((row) => (row.folder === again.folder ? judgedAgain(row, again) : row));
  const codes = rows.map(({ exitCode }) => exitCode);
  const worst = codes.includes(1) ? 1 : codes.includes(2) || gapsIn(record).length > 0 ? 2 : 0;
  return { ...record, rows, exitCode: worst };
}

/** `again`: the run that was kept. In a row of many seeds, the others count as they did before. */
export function judgedAgain(row: RunSummary, again: RunSummary): RunSummary {
  const { count, failed } = row.seeds;
  const { plan, repeat, startedAt, seconds } = row;
  if (count === 1) return { ...again, plan, repeat, startedAt, seconds };
  const [was, is] = [row.exitCode === 1 ? 1 : 0, again.exitCode === 1 ? 1 : 0];
  // Many seeds together may prove too little where each of them passed.
  if (was + is === 0 && again.exitCode <= row.exitCode) return row;
  const failing = failed - was + is;
  const seeds = { ...row.seeds, failed: failing };
  const { kind, exitCode, brief, sentence, during, holds } = again;
  if (is === 1 || failing === 0)
    return {
      ...row,
      seeds,
      kind,
      exitCode,
      brief,
      sentence,
      during,
      holds,
      failures: Math.max(failing, again.failures),
    };
  // Another seed failed, of which only the number is known.
  const rest = `${failing} of ${count} seeds failed. The one in the store did not when it was judged again.`;
  return { ...row, seeds, brief: outcomeWords[row.kind], sentence: rest, during: null, failures: failing };
}
