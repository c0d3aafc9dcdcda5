import { expect, test } from 'vitest';
import type { Value } from '../history/operation.ts';
import { Script } from '../testing/script.ts';
import { checkModelsSync } from './check-models.ts';

const append = (element: number): Value => [['append', 'x', element]];
const read = (...list: number[]): Value => [['r', 'x', list]];
const readRequest: Value = [['r', 'x', null]];

test('a stale transaction violates linearizability but not sequential consistency', () => {
  const { events } = new Script(null).does(1, 'txn', append(1), append(1)).does(2, 'txn', readRequest, read());

  const { holds, breaks, transactions } = checkModelsSync(events, { models: 'all' });

  expect({ holds, breaks }).toEqual({ holds: ['sequential'], breaks: ['linearizable'] });
  expect(transactions?.isolation?.breaks).toEqual(['strong-snapshot-isolation']);
});

test('models weaker than sequential consistency are not defined for transactions', () => {
  const { events } = new Script(null).does(1, 'txn', append(1), append(1)).does(1, 'txn', readRequest, read());

  const { verdicts } = checkModelsSync(events, { models: ['sequential', 'causal'] });

  expect(verdicts.get('sequential')?.valid).toBe(false);
  expect(verdicts.get('causal')).toMatchInlineSnapshot(`
    {
      "detail": "this model is defined only for single operations, but the history contains transactions",
      "reason": "error",
      "valid": "unknown",
    }
  `);
});

test('a register transaction may read its own writes', () => {
  const parts: Value = [
    ['w', 'x', 1],
    ['r', 'x', 1],
  ];
  const request: Value = [
    ['w', 'x', 1],
    ['r', 'x', null],
  ];
  const { events } = new Script(null).does(1, 'txn', request, parts);

  expect(checkModelsSync(events, { models: 'all' }).holds).toEqual(['linearizable']);
});

test('lists may have initial elements', () => {
  const { events } = new Script(null).does(0, 'txn', [['r', 'x', null]], [['r', 'x', [0]]]);

  expect(checkModelsSync(events, { models: 'all', initial: [0] }).holds).toEqual(['linearizable']);
});
