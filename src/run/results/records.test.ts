import { mkdtempSync, rmSync, writeFileSync, mkdirSync, readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import type { CommandRecord } from '../../report/run-summary.ts';
import { recordOf } from '../../report/testing/rows.ts';
import { newRecordId, readRecords, writeRecord, addPastResult, readRecordsIn } from './records.ts';

const resultsFolder = mkdtempSync(join(tmpdir(), 'harness-records-'));
afterEach(() => rmSync(resultsFolder, { recursive: true, force: true }));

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
  expect(readRecords(resultsFolder)).toEqual([]);
  const late = record('2026-11-21T02:00:00.000Z');
  const early = record('2026-11-20T02:00:00.000Z');
  for (const one of [late, early]) writeRecord(resultsFolder, one);
  writeFileSync(join(resultsFolder, 'records', '0.json'), '{"schema":1,');
  writeFileSync(join(resultsFolder, 'records', '1.json'), '{"schema":2,"rows":[]}');
  expect(readRecords(resultsFolder)).toEqual([early, late]);
});

const folder = mkdtempSync(join(tmpdir(), 'harness-history-'));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const nights = [1, 2, 3, 4, 5].map((day) => recordOf(day, [{}]));

test('past results keep the newest records that fit, and all other files', () => {
  mkdirSync(join(folder, '20200101T000000.000Z-0000.json'), { recursive: true });
  writeFileSync(join(folder, '20200102T000000.000Z-0000.json'), 'x'.repeat(50));
  writeFileSync(join(folder, 'notes.json'), 'x'.repeat(10_000));
  const size = Buffer.byteLength(JSON.stringify({ format: 3, ...nights[0] })) + 1;
  for (const night of nights) addPastResult(folder, night, 3 * size);
  expect(readRecordsIn(folder)).toEqual(nights.slice(2));
  expect(readdirSync(folder)).toContain('notes.json');
});

test('past results keep the newest record even if it exceeds the limit', () => {
  for (const night of nights) addPastResult(folder, night, 1);
  expect(readRecordsIn(folder)).toEqual(nights.slice(-1));
});
