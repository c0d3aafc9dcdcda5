import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { valid, violated } from '../../../reports/testing/runs.ts';
import { readRecords, writeRecord } from '../../run/results/records.ts';
import type { RunSummary } from '../../report/run-summary.ts';
import { night, recordOf, rowOf } from '../../report/testing/rows.ts';
import { updateVerdict, applyVerdict } from './update-verdict.ts';

test('rechecking a run updates the verdict in its row', () => {
  const store = mkdtempSync(join(tmpdir(), 'harness-again-'));
  const name = 'raft-register-kill/20270101T020000.000Z';
  const path = join(store, name);
  mkdirSync(path, { recursive: true });
  // A folder without records is not a results folder.
  updateVerdict({ path, name }, violated().run);
  expect(readRecords(store)).toEqual([]);
  writeRecord(store, recordOf(1, [{ folder: name, plan: 'kept' }, {}]));
  updateVerdict({ path, name }, violated().run);
  const [record] = readRecords(store);
  expect(record?.exitCode).toBe(1);
  expect(record?.rows.map(({ brief, plan, startedAt }) => [brief, plan, startedAt])).toEqual([
    ['linearizability violated', 'kept', night(1)],
    ['linearizability holds', rowOf().plan, night(1)],
  ]);
  updateVerdict({ path, name }, valid().run);
  expect(readRecords(store)[0]?.exitCode).toBe(0);
  rmSync(store, { recursive: true });
});

const seeds = (exitCode: RunSummary['exitCode'], failed: number): RunSummary =>
  rowOf({ exitCode, seeds: { first: 1, count: 20, failed } });

test.each([
  ['passed and still passes', seeds(0, 0), 0, [0, 0, 'linearizability holds']],
  ['passed, but whose saved run now fails', seeds(0, 0), 1, [1, 1, 'linearizability violated']],
  ['had one failing seed, which now passes', seeds(1, 1), 0, [0, 0, 'linearizability holds']],
  ['had three failing seeds, one of which now passes', seeds(1, 3), 0, [1, 2, 'claim violated']],
  ['was inconclusive overall, although its saved run passes', seeds(2, 0), 0, [2, 0, 'inconclusive']],
  ['passed, but whose saved run is now inconclusive', seeds(0, 0), 2, [2, 0, 'inconclusive']],
] as const)('a row of many seeds that %s', (_, row, exitCode, expected) => {
  const { seeds: after, brief, ...again } = applyVerdict(row, rowOf({ exitCode }));
  expect([again.exitCode, after.failed, brief]).toEqual(expected);
});
