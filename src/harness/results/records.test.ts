import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import type { CommandRecord } from '../../report/run-summary.ts';
import { newRecordId, readRecords, writeRecord } from './records.ts';

const store = mkdtempSync(join(tmpdir(), 'harness-records-'));
afterEach(() => rmSync(store, { recursive: true, force: true }));

const record = (time: string): CommandRecord => ({
  schema: 1,
  id: newRecordId(new Date(time)),
  command: 'test',
  startedAt: time,
  seconds: 1,
  exitCode: 0,
  rows: [],
  skipped: [],
});

test('records are read oldest first, and invalid files are skipped', () => {
  expect(readRecords(store)).toEqual([]);
  const [late, early] = [record('2026-11-21T02:00:00.000Z'), record('2026-11-20T02:00:00.000Z')];
  for (const one of [late, early]) writeRecord(store, one);
  writeFileSync(join(store, 'records', '0.json'), '{"schema":1,');
  writeFileSync(join(store, 'records', '1.json'), '{"schema":2,"rows":[]}');
  expect(readRecords(store)).toEqual([early, late]);
});
