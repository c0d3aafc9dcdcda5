import { type HistoryEvent, HistoryError, type Value, transactionModels } from 'knossos-ts';
import { expect, test } from 'vitest';
import type { Workload } from '../../../generators/workload.ts';
import type { AnyConsistencyModel } from '../../../protocol/guarantees.ts';
import { checkModels, findBoundaryModels } from './consistency.ts';
import { scribble } from '../../testing/fake-test.ts';

const operations = ['read', 'txn'];
const bank: Workload = {
  ...scribble,
  decides: transactionModels.map((model) => ({ model, dataModel: 'versioned-registers', operations })),
};
const budget = { milliseconds: 10_000, bytes: 2 ** 26, workers: 0 };

/** Builds a history of sequential transactions. */
const history = (...done: readonly (readonly [process: number, input: Value, output: Value])[]): HistoryEvent[] =>
  done
    .flatMap(([process, input, output]) => [
      { process, f: 'txn', key: null, type: 'invoke' as const, value: input },
      { process, f: 'txn', key: null, type: 'ok' as const, value: { committed: true, parts: output } },
    ])
    .map((event, index) => ({ index, time: index * 1e6, ...event }));

const opens: Value = [
  ['c', 'alice', 0],
  ['w', 'alice', 100],
];
const stale = history([0, opens, opens], [1, [['r', 'alice', null]], [['r', 'alice', { value: null, version: 0 }]]]);

test('a stale read violates only strict serializability, with a counterexample', async () => {
  const found = await checkModels(transactionModels, bank, stale, budget);
  const reports = [...found].map(([model, { valid }]) => ({ model, valid }));

  expect(reports.map(({ valid }) => valid)).toEqual([false, true, true]);
  expect(found.get('strict-serializable')).toMatchObject({
    summary: 'G-single-realtime anomaly in 2 operations',
    refutation: {
      sentence:
        "Process 1's transaction #2 saw version 0 of alice, although process 0's transaction #0 (which writes alice) had " +
        'overwritten it and completed 1 ms earlier.',
      operations: [{ id: 0 }, { id: 2 }],
      verified: true,
    },
  });
  expect(found.get('serializable')?.summary).toBe('no cycles in 2 transactions');
  expect(findBoundaryModels(reports)).toEqual({ holds: ['session-serializable'], breaks: ['strict-serializable'] });
});

test('checks transactions over lists, and lists the levels that still hold', async () => {
  const lists = {
    ...bank,
    decides: transactionModels.map((model) => ({ model, dataModel: 'list-append', operations })),
  };
  const events = history([0, [['append', 'x', 1]], [['append', 'x', 1]]], [1, [['r', 'x', null]], [['r', 'x', []]]]);

  const found = await checkModels(transactionModels, lists, events, budget);

  expect(found.get('strict-serializable')).toMatchObject({
    valid: false,
    summary:
      'G-single-realtime anomaly in 2 operations; still holds: strong-read-committed, strong-session-serializable',
    refutation: { verified: true },
  });
  expect(found.get('serializable')).toMatchObject({ valid: true, summary: 'no cycles in 2 transactions' });
});

test('checks every isolation level for transactions over lists, and names the anomaly', async () => {
  const lists = { ...bank, decides: [{ model: 'serializable', dataModel: 'list-append', operations }] } as const;
  const skew = history(
    [
      0,
      [
        ['r', 'x', null],
        ['append', 'y', 1],
      ],
      [
        ['r', 'x', []],
        ['append', 'y', 1],
      ],
    ],
    [
      1,
      [
        ['r', 'y', null],
        ['append', 'x', 1],
      ],
      [
        ['r', 'y', []],
        ['append', 'x', 1],
      ],
    ],
    [
      2,
      [
        ['r', 'x', null],
        ['r', 'y', null],
      ],
      [
        ['r', 'x', [1]],
        ['r', 'y', [1]],
      ],
    ],
  );
  const levels = ['serializable', 'strong-snapshot-isolation', 'snapshot-isolation', 'read-committed'] as const;

  const found = await checkModels(levels, lists, skew, budget);

  const rest = 'still holds: strong-read-committed, strong-session-snapshot-isolation';
  expect([...found].map(([model, { valid, summary }]) => [model, valid, summary])).toEqual([
    ['serializable', false, `G2-item anomaly in 2 operations; ${rest}`],
    ['strong-snapshot-isolation', false, `G-single-realtime anomaly in 2 operations; ${rest}`],
    ['snapshot-isolation', true, 'no anomalies in 3 transactions'],
    ['read-committed', true, 'no anomalies in 3 transactions'],
  ]);
  expect(found.get('strong-snapshot-isolation')?.refutation?.verified).toBe(true);
  const reports = [...found].map(([model, { valid }]) => ({ model, valid }));
  expect(findBoundaryModels(reports)).toEqual({
    holds: ['snapshot-isolation'],
    breaks: ['serializable', 'strong-snapshot-isolation'],
  });
});

test('checks isolation levels for transactions over unversioned registers', async () => {
  const registers = { ...bank, decides: [{ model: 'serializable', dataModel: 'key-value', operations }] } as const;
  const lost = history(
    [
      0,
      [
        ['read', 'x', null],
        ['write', 'x', 1],
      ],
      [
        ['read', 'x', null],
        ['write', 'x', 1],
      ],
    ],
    [
      1,
      [
        ['read', 'x', null],
        ['write', 'x', 2],
      ],
      [
        ['read', 'x', null],
        ['write', 'x', 2],
      ],
    ],
  );

  const found = await checkModels(['serializable', 'snapshot-isolation', 'read-committed'], registers, lost, budget);

  expect([...found].map(([model, { valid }]) => [model, valid])).toEqual([
    ['serializable', false],
    ['snapshot-isolation', false],
    ['read-committed', true],
  ]);
  expect(found.get('snapshot-isolation')?.summary).toMatch(/^lost-update anomaly in 2 operations; still holds: /);
});

test('models that the workload cannot check are unknown', async () => {
  const models: readonly AnyConsistencyModel[] = ['strict-serializable', 'linearizable'];
  const found = await checkModels(models, { ...bank, decides: [] }, stale, budget);

  expect([...found].map(([model, { valid, summary }]) => [model, valid, summary])).toEqual([
    ['strict-serializable', 'unknown', 'the scribble workload cannot check this model'],
    ['linearizable', 'unknown', 'the scribble workload cannot check this model'],
  ]);
});

test('a history without transactions is an error', async () => {
  const events = stale.map((event) => ({ ...event, f: 'write' }));
  await expect(checkModels(['strict-serializable'], bank, events, budget)).rejects.toThrow(HistoryError);
});

test('read uncommitted holds for registers only with a note on unchecked write cycles', async () => {
  const registers: Workload = { ...scribble, decides: [{ model: 'serializable', dataModel: 'key-value', operations }] };
  const write: Value = [['w', 'x', 1]];
  const found = await checkModels(['read-uncommitted'], registers, history([0, write, write]), budget);
  expect(found.get('read-uncommitted')?.summary).toBe(
    'no anomalies in 1 transaction; most write cycles were not checked, because registers hide the order of writes',
  );
});
