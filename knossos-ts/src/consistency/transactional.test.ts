import { expect, test } from 'vitest';
import type { Value } from '../history/operation.ts';
import { Script } from '../testing/script.ts';
import { checkModelsSync } from './check-models.ts';

const append = (element: number): Value => [['append', 'x', element]];
const read = (...list: number[]): Value => [['r', 'x', list]];
const asked: Value = [['r', 'x', null]];

test('a stale transaction breaks linearizability, and keeps what follows from sequential consistency', () => {
  const { events } = new Script(null).does(1, 'txn', append(1), append(1)).does(2, 'txn', asked, read());

  const { holds, breaks, transactions } = checkModelsSync(events, { models: 'all' });

  expect({ holds, breaks }).toEqual({ holds: ['sequential'], breaks: ['linearizable'] });
  expect(transactions?.isolation?.breaks).toEqual(['strong-snapshot-isolation']);
});

test('below sequential consistency, models are not defined for transactions', () => {
  const { events } = new Script(null).does(1, 'txn', append(1), append(1)).does(1, 'txn', asked, read());

  const { verdicts } = checkModelsSync(events, { models: ['sequential', 'causal'] });

  expect(verdicts.get('sequential')?.valid).toBe(false);
  expect(verdicts.get('causal')).toMatchInlineSnapshot(`
    {
      "detail": "it is defined for single operations, and these are transactions",
      "reason": "error",
      "valid": "unknown",
    }
  `);
});

test('a transaction on registers may read what it has written before', () => {
  const parts: Value = [
    ['w', 'x', 1],
    ['r', 'x', 1],
  ];
  const asks: Value = [
    ['w', 'x', 1],
    ['r', 'x', null],
  ];
  const { events } = new Script(null).does(1, 'txn', asks, parts);

  expect(checkModelsSync(events, { models: 'all' }).holds).toEqual(['linearizable']);
});

test('lists that begin with elements are judged from there', () => {
  const { events } = new Script(null).does(0, 'txn', [['r', 'x', null]], [['r', 'x', [0]]]);

  expect(checkModelsSync(events, { models: 'all', initial: [0] }).holds).toEqual(['linearizable']);
});
