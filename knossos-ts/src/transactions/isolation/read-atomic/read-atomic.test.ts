import { expect, test } from 'vitest';
import { checkModelsSync } from '../../../consistency/check-models.ts';
import type { HistoryEvent, Value } from '../../../history/operation.ts';
import { isFracturedRead } from './verify-read-atomic.ts';

type Part = readonly [f: 'read' | 'write' | 'append', key: string, value: Value];

/** Checks transactions that ran one after the other, each in a process of its own. */
function analyze(...transactions: readonly (readonly Part[])[]) {
  const events = transactions.flatMap((parts, process): HistoryEvent[] => {
    const shared = { process, f: 'txn', key: null };
    const input = parts.map(([f, key, value]) => [f, key, f === 'read' ? null : value]);
    return [
      { ...shared, index: 2 * process, time: 2 * process, type: 'invoke', value: input },
      { ...shared, index: 2 * process + 1, time: 2 * process + 1, type: 'ok', value: { committed: true, parts } },
    ];
  });
  return checkModelsSync(events, { models: ['serializable', 'read-atomic', 'read-committed'] }).levels!;
}

function check(...transactions: readonly (readonly Part[])[]) {
  const levels = analyze(...transactions);
  const atomic = levels.get('read-atomic');
  const found = atomic?.valid === false ? atomic.counterexample : undefined;
  return {
    holds: [...levels].flatMap(([level, { valid }]) => (valid === true ? level : [])),
    sentence: found?.verified === true ? found.sentence : undefined,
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
  expect(check(...transactions)).toEqual({
    holds: ['read-atomic', 'read-committed'],
    sentence: undefined,
  });
});

test('reading one write of a transaction and the initial value of its other key is a fractured read', () => {
  expect(check([write('x', 1), write('y', 2)], [read('y', null), read('x', 1)])).toEqual({
    holds: ['read-committed'],
    sentence:
      "Process 1's transaction #2 read 1 from x, which process 0's transaction #0 wrote, but missed its write of 2 to y.",
  });
});

test('reads that need opposite orders of two writers are fractured', () => {
  const writers = [1, 2].map((value) => [write('x', value), write('y', value)]);
  expect(check(...writers, [read('x', 1), read('y', 2)])).toMatchInlineSnapshot(`
    {
      "holds": [
        "read-committed",
      ],
      "sentence": "No order of the writes explains these reads: process 0's transaction #0 must precede process 1's transaction #2, because #4 read 1 from x, which #0 wrote, but 2 from y, so #2 overwrote #0's write to y; process 1's transaction #2 must precede process 0's transaction #0, because #4 read 2 from y, which #2 wrote, but 1 from x, so #0 overwrote #2's write to x.",
    }
  `);
});

test('a list that lacks an append of an observed transaction is a fractured read', () => {
  const writers = [[append('y', 1)], [append('x', 1), append('y', 2)]];
  expect(check(...writers, [read('x', [1]), read('y', [1, 2])]).holds).toHaveLength(3);
  expect(check(...writers, [append('x', 2), read('x', [1, 2]), read('y', [1])])).toEqual({
    holds: ['read-committed'],
    sentence:
      "Process 2's transaction #4 read 1 from x, which process 1's transaction #2 wrote, but missed its append of 2 to y.",
  });
});

test('a transaction that misses its own write violates read atomic', () => {
  expect(check([write('x', 1), read('x', null)]).holds).toEqual(['read-committed']);
});

test('the verifier rejects a cycle that the operations do not support', () => {
  const verdict = analyze([write('x', 1), write('y', 2)], [read('y', null), read('x', 1)]).get('read-atomic');
  const { cycle = [], operations = [] } = verdict?.valid === false ? verdict.counterexample : {};
  const registers = { isOfLists: false, initial: null };
  const withReads = (...output: readonly Part[]) => operations.map((one) => (one.id === 2 ? { ...one, output } : one));

  expect(isFracturedRead(cycle, operations, registers)).toBe(true);
  expect(isFracturedRead(cycle, withReads(read('y', 2), read('x', 1)), registers)).toBe(false);
  expect(isFracturedRead(cycle, withReads(read('y', 7), read('x', 1)), registers)).toBe(false);
  expect(isFracturedRead(cycle, withReads(read('y', null), read('x', null)), registers)).toBe(false);
});
