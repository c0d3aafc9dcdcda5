import { expect, test } from 'vitest';
import { sequentialEdn } from '../cli/testing/sequential-edn.ts';
import { readHistory } from '../formats/read-history.ts';
import type { InvariantName } from './catalogue.ts';
import { InvariantCheck } from './invariant-check.ts';

type Options = ConstructorParameters<typeof InvariantCheck>[1];

/** Returns `true`, the sentence of a violation, or the reason why the history is undecided. */
function outcome(name: InvariantName, line: string, options: Options = {}): true | string | undefined {
  const check = new InvariantCheck(name, options);
  for (const event of readHistory(sequentialEdn(line))) check.add(event);
  const verdict = check.judge().keys.at(-1)?.verdict;
  if (verdict?.valid === 'unknown') return `unknown: ${verdict.detail}`;
  return verdict?.valid === false ? verdict.counterexample.sentence : verdict?.valid;
}

test.each<[string, Options, true | string]>([
  ['read -> {0 5, 1 5}; transfer {}; read -> {0 2, 1 8}; read -> {0 5, 1 5}', {}, true],
  ['read -> [[:a 5] [:b 5]]; transfer {}; read -> {:a 10}', { initial: { a: 5, b: 5 } }, true],
  ['read [1 nil] -> [1 [3]]; read [2 nil] -> [2 [4]]; transfer [2 {}]; read [2 nil] -> [2 [4]]', {}, true],
  ['read -> [5 5]; transfer {}; read -> [-1 11]', { allowNegativeBalances: true }, true],
  [
    'read -> [5 5]; transfer {}; read -> [2 5]; read -> [2 5]',
    {},
    "Process 2 read [2, 5], a total of 7, but process 0's first read showed a total of 10, and transfers do not change the total. 2 of 3 reads show a different total.",
  ],
  [
    'read -> [5 5]',
    { initial: 100 },
    'Process 0 read [5, 5], a total of 10, but the accounts started with 100, and transfers do not change the total.',
  ],
  [
    'read -> [9007199254740992 1]; read -> [9007199254740992 0]',
    { initial: 9_007_199_254_740_993n },
    'Process 1 read [9007199254740992, 0], a total of 9007199254740992, but the accounts started with 9007199254740993, and transfers do not change the total.',
  ],
  [
    'read -> [-1 11]',
    {},
    'Process 0 read [-1, 11], in which account 0 has the negative balance -1. If transfers may overdraw an account, use --allow-negative-balances.',
  ],
  ['read -> [nil 10]', {}, 'Process 0 read [null, 10], in which account 0 has no balance.'],
  ['read -> [5 5 0]', { initial: [5, 5] }, 'Process 0 read [5, 5, 0], in which account 2 is not an initial account.'],
  ['read; read -> {}; read -> [5 5]; transfer {}; read -> [2 8]', {}, true],
  [
    'read -> [5 5]; transfer {}; read -> []',
    {},
    "Process 2 read [], a total of 0, but process 0's first read showed a total of 10, and transfers do not change the total.",
  ],
  [
    'read [0 1 2] -> {0 5, 1 5, 2 5}; transfer {}; read [1 2 3] -> {1 5, 2 5, 3 7}',
    {},
    'unknown: the reads cover different accounts, so their totals cannot be compared; read all accounts',
  ],
  [
    'read -> [5 5]; transfer {} -> false; read -> [5 5]',
    {},
    'unknown: no transfer succeeded, so the invariant was not tested',
  ],
  ['transfer {}; fail read', {}, 'unknown: no read returned a balance, so no total was checked'],
  [
    'read -> [5 5]; fail transfer {}; read -> [5 5]',
    {},
    'unknown: no transfer succeeded, so the invariant was not tested',
  ],
  ['read -> [5 5]; read -> [5 5]; transfer {}', {}, 'unknown: no read succeeded after a transfer'],
  [
    'transfer {}; read -> [5 5]',
    {},
    'unknown: only one read succeeded, and the total is unknown; specify it with --init',
  ],
  [
    'read -> [5]; deposit 1; read -> [6]',
    {},
    'unknown: The model bank supports only read and transfer, but operation 2 is deposit',
  ],
  [
    'read -> [0.1 0.2]',
    {},
    'unknown: Operation 0: expected the result of a read to be a map or a list of whole numbers, found [0.1, 0.2]',
  ],
])('bank: %s', (line, options, expected) => {
  expect(outcome('bank', line, options)).toBe(expected);
});

test.each<[string, true | string]>([
  ['add 1; info add 2; read -> []; read -> [1 1]', true],
  [
    'add 1; add 2; read -> []',
    "Element 1 was lost: process 0's add of it had been acknowledged, but process 2's final read misses it. In all, 2 elements were lost.",
  ],
  [
    'info add 1; read -> [1]; read -> []',
    "Element 1 was lost: process 1 had read it, but process 2's final read misses it.",
  ],
  ['add 1; read -> [1 7]', 'Process 1 read a set with 7, but no add of it was ever invoked.'],
  ['fail add 1; read -> [1]', "Process 1 read a set with 1, but process 0's add of it failed."],
  [
    'add 1; read -> []; add 2',
    'unknown: the last read misses 1 element, which may be delayed or lost; end the history with a read after all adds',
  ],
])('eventual-set: %s', (line, expected) => {
  expect(outcome('eventual-set', line)).toBe(expected);
});

test.each<[string, true | string]>([
  ['add 2; info add 3; add -1; read -> 0; read -> 4', true],
  ['add 2; read -> 3', 'Process 1 read 3, but the adds up to that point allow only 0 to 2.'],
  [
    'add 2; add 3; read -> 2',
    "Process 2's final read returned 2, but with all acknowledged adds the count is 5, so an add was lost.",
  ],
])('eventual-counter: %s', (line, expected) => {
  expect(outcome('eventual-counter', line)).toBe(expected);
});
