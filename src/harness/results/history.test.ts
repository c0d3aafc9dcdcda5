import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test } from 'vitest';
import { recordOf } from '../../report/testing/rows.ts';
import { addPastResult } from './history.ts';
import { readRecordsIn } from './records.ts';

const folder = mkdtempSync(join(tmpdir(), 'harness-history-'));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const nights = [1, 2, 3, 4, 5].map((day) => recordOf(day, [{}]));

test('past results keep the newest records that fit, and all other files', () => {
  mkdirSync(join(folder, '20200101T000000.000Z-0000.json'), { recursive: true });
  writeFileSync(join(folder, '20200102T000000.000Z-0000.json'), 'x'.repeat(50));
  writeFileSync(join(folder, 'notes.json'), 'x'.repeat(10_000));
  const size = Buffer.byteLength(JSON.stringify(nights[0])) + 1;
  for (const night of nights) addPastResult(folder, night, 3 * size);
  expect(readRecordsIn(folder)).toEqual(nights.slice(2));
  expect(readdirSync(folder)).toContain('notes.json');
});

test('past results keep the newest record even if it exceeds the limit', () => {
  for (const night of nights) addPastResult(folder, night, 1);
  expect(readRecordsIn(folder)).toEqual(nights.slice(-1));
});
