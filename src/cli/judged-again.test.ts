import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { valid, violated } from '../../reports/testing/runs.ts';
import { readRecords, writeRecord } from '../harness/results/records.ts';
import type { RunSummary } from '../report/run-summary.ts';
import { night, recordOf, rowOf } from '../report/testing/rows.ts';
import { correctRow, judgedAgain } from './judged-again.ts';

test('the row of a run that is judged again has the new verdict', () => {
  const store = mkdtempSync(join(tmpdir(), 'harness-again-'));
  const name = 'raft-register-kill/20270101T020000.000Z';
  const path = join(store, name);
  mkdirSync(path, { recursive: true });
  // Without records, it is no store.
  correctRow({ path, name }, violated().run);
  expect(readRecords(store)).toEqual([]);
  writeRecord(store, recordOf(1, [{ folder: name, plan: 'kept' }, {}]));
  correctRow({ path, name }, violated().run);
  const [record] = readRecords(store);
  expect(record?.exitCode).toBe(1);
  expect(record?.rows.map(({ brief, plan, startedAt }) => [brief, plan, startedAt])).toEqual([
    ['linearizability violated', 'kept', night(1)],
    ['linearizability holds', rowOf().plan, night(1)],
  ]);
  correctRow({ path, name }, valid().run);
  expect(readRecords(store)[0]?.exitCode).toBe(0);
  rmSync(store, { recursive: true });
});

const seeds = (exitCode: RunSummary['exitCode'], failed: number): RunSummary =>
  rowOf({ exitCode, seeds: { first: 1, count: 20, failed } });

test.each([
  ['passed, and still does', seeds(0, 0), 0, [0, 0, 'linearizability holds']],
  ['passed, and its run fails now', seeds(0, 0), 1, [1, 1, 'linearizability violated']],
  ['failed in one seed, which passes now', seeds(1, 1), 0, [0, 0, 'linearizability holds']],
  ['failed in three seeds, one of which passes now', seeds(1, 3), 0, [1, 2, 'claim violated']],
  ['proved too little in all, though its run passes', seeds(2, 0), 0, [2, 0, 'inconclusive']],
  ['passed, and its run proves too little now', seeds(0, 0), 2, [2, 0, 'inconclusive']],
] as const)('a row of many seeds that %s', (_, row, exitCode, expected) => {
  const { seeds: after, brief, ...again } = judgedAgain(row, rowOf({ exitCode }));
  expect([again.exitCode, after.failed, brief]).toEqual(expected);
});
