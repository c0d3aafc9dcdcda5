import { expect, test } from 'vitest';
import { writtenHistory } from '../testing/written-history.ts';
import { toColumns } from './columns.ts';

const { operations } = writtenHistory([
  { process: 1, f: 'write', key: 'x', input: 42, from: 0.5, to: 0.75, node: 'n2' },
  { process: 2, f: 'cas', key: 'y', input: [3, 4], output: { swapped: false, current: 7 }, from: 0.625, to: 1 },
  { process: 1, f: 'read', key: 'x', from: 1.5, to: 1.75, type: 'fail', node: 'n1' },
  { process: 2, f: 'write', key: ['x'], input: 5, from: 2, to: null },
  { process: 3, f: 'read', key: '["x"]', output: 42, from: 2.5, to: 2.75, node: 'n2' },
]);

test('each operation has an entry in every column', () => {
  const marks = { impossible: new Set([4, 7]), stale: new Set([7]) };
  const { text, error, ...columns } = toColumns(operations, marks, new Map([[4, 'no\nleader']]));
  expect(columns).toEqual({
    length: 5,
    id: Float64Array.of(0, 1, 4, 6, 7),
    invoked: Float64Array.of(0.5, 0.625, 1.5, 2, 2.5),
    latency: Float64Array.of(0.25, 0.375, 0.25, Infinity, 0.25),
    process: Float64Array.of(1, 2, 1, 2, 3),
    f: { names: ['write', 'cas', 'read'], index: Uint32Array.of(0, 1, 2, 0, 2) },
    key: { names: ['x', 'y', '["x"]', '"[\\"x\\"]"'], index: Uint32Array.of(0, 1, 0, 2, 3) },
    node: { names: ['n2', '', 'n1'], index: Uint32Array.of(0, 1, 2, 1, 0) },
    type: Uint8Array.of(0, 0, 1, 2, 0),
    marked: Uint8Array.of(0, 0, 1, 0, 3),
  });
  expect(operations.map((_, index) => text(index))).toEqual([
    'write 42',
    'cas 3→4 found 7',
    'read',
    'write 5',
    'read 42',
  ]);
  expect(operations.map((_, index) => error(index))).toEqual(['', '', 'no\\u000aleader', '', '']);
});

test('a transaction has no key, and is shown with all of its parts', () => {
  const parts = ['alice', 'bob', 'carol', 'dave'].map((name) => ['w', name, 70]);
  const { operations: transactions } = writtenHistory([
    { process: 1, f: 'txn', key: null, input: parts, from: 0, to: null },
  ]);
  const { key, text } = toColumns(transactions, { impossible: new Set(), stale: new Set() });
  expect(key.names).toEqual(['']);
  expect(text(0)).toBe('txn alice := 70, bob := 70, carol := 70, dave := 70');
});
