import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { valid, violated } from '../../../reports/testing/runs.ts';
import { addPastResult, writeRecord } from '../../run/results/records.ts';
import type { RunReport } from '../../report/run-report.ts';
import { recordOf } from '../../report/testing/rows.ts';
import { loadRecords } from './load-records.ts';

let store: string;
beforeEach(() => {
  store = mkdtempSync(join(tmpdir(), 'harness-known-'));
  return () => rmSync(store, { recursive: true, force: true });
});

/** Saves a run without a record, as older versions did. */
function saveRun(run: RunReport, folder: string): void {
  mkdirSync(join(store, folder), { recursive: true });
  writeFileSync(
    join(store, folder, 'results.json'),
    JSON.stringify(run, (_, part: unknown) => (typeof part === 'bigint' ? String(part) : part)),
  );
}
const first = 'raft-register-partition/20261120T134502.123Z';
const second = 'raft-register-kill/20261121T134502.123Z';

const folders = (): readonly (string | null)[] =>
  loadRecords({ store }).flatMap(({ rows }) => rows.map(({ folder }) => folder));

test('a record is created from the report of a run that has none', () => {
  saveRun(valid().run, first);
  saveRun(violated().run, second);
  symlinkSync('20261120T134502.123Z', join(store, 'raft-register-partition', 'latest'));
  const records = loadRecords({ store });
  expect(records.flatMap(({ rows }) => rows.map(({ folder, brief }) => [folder, brief]))).toEqual([
    [first, 'linearizability holds'],
    [second, 'linearizability violated'],
  ]);
  expect(readdirSync(join(store, 'records'))).toEqual(records.map(({ id }) => `${id}.json`));
  // Corrupt the report to show that it is not read again.
  writeFileSync(join(store, first, 'results.json'), '{');
  expect(loadRecords({ store })).toEqual(records);
});

test('a run that a record lists is not counted twice', () => {
  saveRun(valid().run, first);
  saveRun(valid().run, second);
  // The command that started these runs is still running.
  expect(folders()).toEqual([first, second]);
  writeRecord(store, recordOf(1, [{ folder: first, others: [second] }]));
  expect(folders()).toEqual([first]);
});

test('invalid and incomplete reports are ignored', () => {
  for (const [index, text] of ['{', 'null', '{"schema":1}', '[]'].entries()) {
    const folder = join(store, 'x', `2026112${index}T134502.123Z`);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'results.json'), text);
  }
  mkdirSync(join(store, first), { recursive: true });
  expect(loadRecords({ store })).toEqual([]);
});

test('past results are included, and a record in both folders counts once', () => {
  const history = join(store, 'history');
  const carried = recordOf(1, [{}]);
  const both = recordOf(2, [{}]);
  for (const record of [carried, both]) addPastResult(history, record);
  writeFileSync(join(history, '20270101T030000.000Z-0000.json'), '{"schema":1,"rows":[{}]}');
  writeRecord(store, both);
  expect(loadRecords({ store, history })).toEqual([carried, both]);
  expect(loadRecords({ store, history: join(store, 'nowhere') })).toEqual([both]);
});
