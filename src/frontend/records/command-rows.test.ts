import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readRecords } from '../../run/results/records.ts';
import { rowOf } from '../../report/testing/rows.ts';
import { CommandRows } from './command-rows.ts';

test('saving writes the rows so far to the index, in case the command is killed', async () => {
  const store = mkdtempSync(join(tmpdir(), 'harness-rows-'));
  const notes: string[] = [];
  const note = (text: string): void => void notes.push(text);
  const rows = new CommandRows({
    command: 'matrix',
    store,
    history: undefined,
    reporters: [],
    files: [],
    isQuiet: true,
    note,
  });
  rows.add(rowOf({ title: 'raft × pause' }));
  rows.save(2, (record) => record);
  const list = join(store, 'index.html');
  await expect.poll(() => existsSync(list) && readFileSync(list, 'utf8')).toContain('raft × pause');
  expect(readRecords(store).map(({ isOpen }) => isOpen)).toEqual([true]);
  const { isOpen } = await rows.end(0);
  expect([isOpen, notes]).toEqual([undefined, []]);
  rmSync(store, { recursive: true });
});
