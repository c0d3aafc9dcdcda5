import type { HistoryEvent, Value } from 'knossos-ts';
import { expect, test } from 'vitest';
import { checkTransactionModels } from './transactions.ts';

type Part = readonly [f: 'read' | 'write' | 'append', key: string, value: Value];

/** Checks transactions that ran one after the other, each in a process of its own. */
function check(dataModel: string, ...transactions: readonly (readonly Part[])[]) {
  const events = transactions.flatMap((parts, process): HistoryEvent[] => {
    const shared = { process, f: 'txn', key: null };
    const input = parts.map(([f, key, value]) => [f, key, f === 'read' ? null : value]);
    return [
      { ...shared, index: 2 * process, time: 2 * process, type: 'invoke', value: input },
      { ...shared, index: 2 * process + 1, time: 2 * process + 1, type: 'ok', value: { committed: true, parts } },
    ];
  });
  const decides = [{ model: 'serializable', dataModel, operations: ['txn'] }] as const;
  const results = checkTransactionModels(
    ['repeatable-read', 'read-atomic', 'read-committed'],
    { decides },
    events,
    60_000,
  );
  return {
    holds: [...results].flatMap(([model, { valid }]) => (valid === true ? model : [])),
    sentence: results.get('read-atomic')?.refutation?.sentence,
  };
}

const read = (key: string, value: Value): Part => ['read', key, value];
const write = (key: string, value: number): Part => ['write', key, value];
const append = (key: string, value: number): Part => ['append', key, value];

test('read atomic allows stale reads and lost updates', () => {
  const transactions = [
    [write('x', 1), write('y', 1)],
    [read('x', 1), write('x', 2), read('x', 2)],
    [read('x', 1), write('x', 3)],
    [read('x', 2), read('y', 1)],
    [read('x', null), read('y', null)],
  ];
  expect(check('key-value', ...transactions)).toEqual({
    holds: ['read-atomic', 'read-committed'],
    sentence: undefined,
  });
});

test('reading one write of a transaction and the initial value of its other key is a fractured read', () => {
  expect(check('key-value', [write('x', 1), write('y', 2)], [read('y', null), read('x', 1)])).toEqual({
    holds: ['read-committed'],
    sentence:
      "Process 1's transaction #2 read 1 from x, which process 0's transaction #0 wrote, but missed its write of 2 to y.",
  });
});

test('reads that need opposite orders of two writers are fractured', () => {
  const writers = [1, 2].map((value) => [write('x', value), write('y', value)]);
  expect(check('key-value', ...writers, [read('x', 1), read('y', 2)])).toMatchInlineSnapshot(`
    {
      "holds": [
        "read-committed",
      ],
      "sentence": "No order of the writes explains these reads: process 2's transaction #4 read 1 from x, which process 0's transaction #0 wrote, and 2 from y, so process 1's transaction #2 wrote y after #0; process 2's transaction #4 read 2 from y, which process 1's transaction #2 wrote, and 1 from x, so process 0's transaction #0 wrote x after #2.",
    }
  `);
});

test('a list that lacks an append of an observed transaction is a fractured read', () => {
  const writers = [[append('y', 1)], [append('x', 1), append('y', 2)]];
  expect(check('list-append', ...writers, [read('x', [1]), read('y', [1, 2])]).holds).toHaveLength(3);
  expect(check('list-append', ...writers, [append('x', 2), read('x', [1, 2]), read('y', [1])])).toEqual({
    holds: ['read-committed'],
    sentence:
      "Process 2's transaction #4 read 1 from x, which process 1's transaction #2 wrote, but missed its append of 2 to y.",
  });
});

test('a transaction that misses its own write violates read atomic', () => {
  expect(check('key-value', [write('x', 1), read('x', null)]).holds).toEqual(['read-committed']);
});
