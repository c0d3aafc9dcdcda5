import { mkdtempSync, readFileSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fakeRow } from '../../campaigns/matrix/testing/rows.ts';
import type { CommandRecord } from '../../report/run-summary.ts';
import { copyResults } from './merge.ts';
import { readRecords, writeRecord } from './records.ts';
import { createRunFolder, linkRuns } from './run-folders.ts';

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'harness-join-'));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const at = new Date('2026-12-01T23:59:59.999Z');
const time = '20261201T235959.999Z';
const resultsFolder = (name: string): string => join(root, name);

const idOf = (name: string): string => `${time}-${Buffer.from(name).toString('hex').slice(0, 4)}`;

/** Creates a results folder with one run and its record. */
function folderWithRun(name: string, history: string, more: Partial<CommandRecord> = {}): string {
  const run = createRunFolder(resultsFolder(name), 'raft-kill', at, '{}');
  run.write('history.jsonl', history);
  writeRecord(resultsFolder(name), {
    schema: 1,
    id: idOf(name),
    command: 'test',
    startedAt: at.toISOString(),
    seconds: 1,
    exitCode: 0,
    rows: [fakeRow(name, { folder: run.name })],
    skipped: [],
    ...more,
  });
  return resultsFolder(name);
}

const filesIn = (folder: string): readonly string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).toSorted();

test('runs that started in the same millisecond on two machines are both kept, and their records point to them', () => {
  const one = folderWithRun('one', 'first');
  const two = folderWithRun('two', 'second');
  const before = filesIn(two);
  const all = resultsFolder('all');
  expect(copyResults(one, all)).toEqual(new Map());
  expect(copyResults(two, all)).toEqual(new Map([[`raft-kill/${time}`, 'raft-kill/20261202T000000.000Z']]));
  linkRuns(all);
  const histories = readRecords(all).map(({ rows: [row] }) =>
    readFileSync(join(all, row?.folder ?? '', 'history.jsonl'), 'utf8'),
  );
  expect(histories).toEqual(['first', 'second']);
  expect(readlinkSync(join(all, 'latest'))).toBe('raft-kill/20261202T000000.000Z');
  expect(readlinkSync(join(all, 'raft-kill', 'latest'))).toBe('20261202T000000.000Z');
  expect(filesIn(two)).toEqual(before);
});

test('merging a folder again adds nothing, and records of shards are skipped', () => {
  const one = folderWithRun('one', 'first');
  const part = folderWithRun('part', 'other', { shard: { index: 1, count: 2 } });
  const all = resultsFolder('all');
  for (const from of [one, part]) copyResults(from, all);
  const before = filesIn(all);
  for (const from of [one, part]) copyResults(from, all);
  expect(filesIn(all)).toEqual(before);
  expect(readRecords(all).map(({ id }) => id)).toEqual([idOf('one')]);
});

test('the record of a resumed matrix replaces the earlier one, in either merge order', () => {
  const matrix = { asked: {}, cells: ['a'], rows: [], skipped: [] };
  const id = idOf('same');
  const before = folderWithRun('before', 'same', { id, matrix: { ...matrix, left: [0] } });
  const after = folderWithRun('after', 'same', { id, matrix: { ...matrix, left: [] } });
  for (const order of [
    [before, after],
    [after, before],
  ]) {
    const all = mkdtempSync(join(root, 'all-'));
    for (const from of order) copyResults(from, all);
    expect(readRecords(all)).toMatchObject([{ id, matrix: { left: [] } }]);
  }
});
