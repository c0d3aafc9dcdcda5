import { expect, test } from 'vitest';
import { checkDataType } from '../../check/check-data-type.ts';
import { checkSync } from '../../check/check.ts';
import { casRegister } from '../../data-types/register.ts';
import { pairOperations } from '../../intake/pair-operations.ts';
import { Script } from '../../testing/script.ts';
import { analysisText } from '../../text/analysis-text.ts';
import { verifyShortage } from './verify.ts';

/** Two distant reads of 3 both need the same indeterminate write. The acknowledged writes of 3 help neither. */
const script = new Script(null)
  .invoke(9, 'write', 3)
  .info(9, 'write')
  .does(0, 'write', 1, null)
  .does(1, 'read', null, 3);
for (let round = 0; round < 10; round++) script.does(0, 'write', 3, null).does(0, 'write', 1, null);
script.does(1, 'read', null, 3);

test('a count lists the intervals and the possible writes', () => {
  const analysis = { ...checkSync(script.events, { model: 'cas-register' }), milliseconds: 1 };

  expect(analysisText(analysis, { model: 'cas-register' })).toMatchInlineSnapshot(`
    "linearizable as cas-register: false (violated)
    By the time process 1 read 3, the value must have changed to 3 in 2 separate intervals, but only 1 operation can have written it in any of them, even if every indeterminate write took effect.

    Each of these intervals needs its own write of 3:
       1. #2 write 1 (process 0) [2, 3], then #4 read → 3 (process 1) [4, 5]
       2. #44 write 1 (process 0) [44, 45], then #46 read → 3 (process 1) [46, 47]

    Possible writes (? marks an indeterminate outcome):
       1. #0 write 3 ? (process 9) [0, ∞]

    # is the index of the invocation. Brackets show the positions of the invocation and the completion in real-time order.

    An independent check confirms the count against the whole history.

    Decided by counting. Total time: 1 ms."
  `);
});

const first = { before: 2, after: 4 };
const second = { before: 44, after: 46 };

test.for([
  ['a correct count', true, {}],
  ['enough writes', false, { changes: [first] }],
  ['an omitted write', false, { writers: [] }],
  ['overlapping intervals', false, { changes: [first, first] }],
  ['a reversed interval', false, { changes: [{ before: 8, after: 4 }, second] }],
  ['an interval that ends without observing the value', false, { value: 7 }],
  ['an unknown operation', false, { changes: [first, { before: 44, after: 99 }] }],
] as const)('verifying %s returns %s', ([, expected, altered]) => {
  const shortage = { value: 3, changes: [first, second], writers: [0], ...altered };

  expect(verifyShortage(casRegister(null), shortage, pairOperations(script.events))).toBe(expected);
});

test('the verifier rejects an interval that starts with the value', () => {
  const history = pairOperations(new Script().does(0, 'read', null, 3).does(0, 'read', null, 3).events);

  expect(verifyShortage(casRegister(3), { value: 3, changes: [{ before: 0, after: 2 }], writers: [] }, history)).toBe(
    false,
  );
});

test('a count that cannot be verified does not replace the shrunk counterexample', () => {
  const register = { ...casRegister(null) };
  delete register.leaves;

  const { verdict } = checkDataType(script.events, register);

  expect(verdict).toMatchObject({ counterexample: { impossible: 46 } });
  expect(verdict).not.toHaveProperty('counterexample.shortage');
});
