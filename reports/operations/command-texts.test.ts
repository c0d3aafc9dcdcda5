import type { Operation } from 'knossos-ts';
import { expect, test } from 'vitest';
import { applyFilter, noFilter } from '../html/client/operation-filter.ts';
import { displayOutcome } from '../html/client/operations/details.ts';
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
    ['dump of 1 object; differing: k3', ''],
  ]);
});

test.each([
  ['k3', [0, 2]],
  ['out of range', [1]],
  ['rejected', [1]],
])('a search for %s finds its operations', (text, found) => {
  expect([...applyFilter(columns, { ...noFilter, text })]).toEqual(found);
});

test('the functions have no internal names', () => {
  expect(columns.f.names).toEqual(['command', 'dump']);
});

test('a race shows its purpose and its result, and is not ok if no serial order gives that result', () => {
  const replies = (...values: string[]) => values.map((value) => ({ value }));
  const data = (balance: string) => ({ b: { balance } });
  const serialRuns = [
    { order: [0, 1], replies: replies('6', '14'), data: data('14') },
    { order: [1, 0], replies: replies('8', '14'), data: data('14') },
  ];
  const races = ['14', '8'].map((last, id) => {
    const results = [
      {
        replies: replies('6', last),
        spans: [
          [0, 2],
          [1, 3],
        ],
        data: data(last),
        count: 3,
      },
    ];
    const input = { race: { setup: [], sessions: [[6], [8]] }, stage: id === 0 ? 'search' : 'shrink' };
    return { ...operations[0], id, input, output: { record: { model: 'serializable', runs: 3, results, serialRuns } } };
  });
  const rows = toColumns(races as unknown as Operation[], marks, new Map(), { 0: 'A: +6 | B: +8', 1: 'A: +6 | B: +8' });
  expect([0, 1].map((index) => [rows.text(index), displayOutcome(rows, index).label, rows.error(index)])).toEqual([
    ['new race: A: +6 | B: +8 → A: 6 | B: 14 · data afterward: b: balance=14', 'ok', ''],
    ['shrinking: A: +6 | B: +8 → A: 6 | B: 8 · data afterward: b: balance=8', 'unexplained', 'in 3 of 3 runs'],
  ]);
});
