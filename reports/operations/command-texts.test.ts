import type { Operation } from 'knossos-ts';
import { expect, test } from 'vitest';
import { applyFilter, noFilter } from '../html/client/operation-filter.ts';
import { toColumns } from './columns.ts';

const command = `SET ${'x'.repeat(500)} k3`;
const error = `${'e'.repeat(500)} out of range`;
const operations = [
  { f: 'runCommand', output: { result: 'accepted', reply: '"OK"' } },
  { f: 'runCommand', output: { rejected: error, isAtomic: true } },
  { f: 'readDump', output: { digests: { k3: {} }, differences: [{ object: 'k3' }], changes: [], absent: [] } },
].map((one, id) => ({ id, process: 0, key: null, type: 'ok', input: {}, invokedAt: id, completedAt: id, ...one }));
const marks = { impossible: new Set<number>(), stale: new Set<number>() };
const columns = toColumns(operations as unknown as Operation[], marks, new Map(), { 0: command, 1: 'INCR\n  k4' });

test("the history has whole commands in the store's syntax, with their replies and errors", () => {
  expect([0, 1, 2].map((index) => [columns.text(index), columns.error(index)])).toEqual([
    [`${command} → "OK"`, ''],
    ['INCR k4', error],
    ['readDump of 1 object; differing: k3', ''],
  ]);
});

test.each([
  ['k3', [0, 2]],
  ['out of range', [1]],
  ['rejected', [1]],
])('a search for %s finds its operations', (text, found) => {
  expect([...applyFilter(columns, { ...noFilter, text })]).toEqual(found);
});
