import { expect, test } from 'vitest';
import type { Operation, Value } from '../../../history/operation.ts';
import { isolationAnalysis, judgeLists } from './check-lists.ts';
import { buildListHistory, restrictLists } from './list-transactions.ts';

const transaction = (id: number, parts: Value, [called, returned] = [2 * id, 2 * id + 1]): Operation =>
  ({ id, process: id, f: 'txn', key: null, type: 'ok', input: parts, output: parts, called, returned }) as Operation;

/** A write skew on x and y, followed by a hundred appends to z. */
const operations = [
  transaction(
    0,
    [
      ['r', 'x', []],
      ['append', 'y', 1],
    ],
    [0, 2],
  ),
  transaction(
    1,
    [
      ['r', 'y', []],
      ['append', 'x', 1],
    ],
    [1, 3],
  ),
  ...Array.from({ length: 100 }, (_, count) => transaction(2 + count, [['append', 'z', count]])),
];

test('a group of transactions is checked without the transactions on other keys', () => {
  const holds = (numbers: readonly number[]): unknown =>
    judgeLists(restrictLists(buildListHistory(operations), Int32Array.from(numbers)), () => false).levels.get(
      'serializable',
    );
  expect(holds([0, 1])).toBe(false);
  expect(holds([...operations.keys()].slice(2))).toBe(true);
});

test('verifying a proof materializes only the operations on its keys', () => {
  const asked = new Set<number>();
  const whole = buildListHistory(operations);
  const history = { ...whole, operation: (one: number) => (asked.add(one), whole.operation(one)) };
  const { anomalies } = isolationAnalysis(
    history,
    judgeLists(history, () => false),
  );
  expect(anomalies).toMatchObject([{ anomaly: 'G2-item', verified: true }]);
  expect(asked).toEqual(new Set([0, 1]));
});

test('a cycle is reported even if it takes the version orders of two keys to rule out snapshot isolation', () => {
  const x = ['r', 'x', []] as const;
  const y = ['r', 'y', [2]] as const;
  const all: readonly Value[] = [
    [x, ['append', 'y', 1]],
    [
      ['r', 'y', []],
      ['append', 'y', 2],
    ],
    [['append', 'x', 3], y],
    [['append', 'y', 5], x],
    [y, ['append', 'x', 7]],
  ];
  const { levels, proofs } = judgeLists(
    buildListHistory(all.map((parts, id) => transaction(id, parts, [id, 10 + id]))),
    () => false,
  );

  expect(levels.get('snapshot-isolation')).toBe(false);
  expect(proofs).toMatchObject([{ anomaly: 'G2-item', level: 'serializable' }]);
});
