import { expect, test } from 'vitest';
import { dataTypeNames, dataTypes } from '../data-types/catalogue.ts';
import { hasLegalOrder } from '../explain/brute-force.ts';
import type { Operation, Value } from '../history/operation.ts';
import { pending, until } from '../history/prefix.ts';
import { mustBeFirstViolation, mustBeLegalOrder } from '../testing/legal-order.ts';
import { randomHistory } from '../testing/random-history.ts';
import { seeded } from '../testing/seeded.ts';
import { linearize } from './linearize.ts';

const milliseconds = 600_000;

/** Builds ok operations that run one after the other, each on its own process. */
const sequential = (calls: readonly (readonly [f: string, input: Value, output: Value])[]): readonly Operation[] =>
  calls.map(([f, input, output], process) => {
    const called = 2 * process;
    const returned = 2 * process + 1;
    const times = { called, returned, invokedAt: called, completedAt: returned };
    return { id: 10 * process, process, f, key: null, input, type: 'ok', output, ...times };
  });

test.each(dataTypeNames)('%s: the order is legal, and ends at the first violation that brute force finds', (model) => {
  for (let seed = 0; seed < 40; seed++) {
    const { initial, operations } = randomHistory(model, seeded(seed));
    if (operations.some(({ f }) => f === 'drain')) continue;
    const dataType = dataTypes[model](initial);
    const found = linearize(operations, { model, initial, milliseconds });
    expect({ seed, valid: found.valid }).toEqual({ seed, valid: hasLegalOrder(dataType, operations) });
    if (found.valid === 'unknown') continue;
    const last = operations.find(({ id }) => !found.valid && id === found.impossible);
    if (last !== undefined) mustBeFirstViolation(dataType, operations, last.id);
    const prefix =
      last === undefined ? operations : until(last, operations).map((one) => (one === last ? pending(one) : one));
    const order = found.order.map(({ operation }) => prefix.find(({ id }) => id === operation) as Operation);
    mustBeLegalOrder(dataType, prefix, order);
  }
});

test('a violated register has the states of its longest legal prefix', () => {
  const operations = sequential([
    ['get', null, 0],
    ['put', 1, 1],
    ['put', 2, 2],
    ['get', null, 1],
    ['put', 3, 3],
  ]);
  expect(linearize(operations, { model: 'register', initial: 0, milliseconds })).toEqual({
    valid: false,
    impossible: 30,
    order: [
      { operation: 0, state: '0' },
      { operation: 10, state: '1' },
      { operation: 20, state: '2' },
    ],
  });
});

test('transactions on independent keys form one order, whose states show the keys that were touched', () => {
  const calls = [[['append', 'x', 1]], [['append', 'y', 2]], [['append', 'x', 3]], [['r', 'y', [2]]], [['r', 'z', []]]];
  const found = linearize(sequential(calls.map((parts) => ['txn', parts, parts])), {
    model: 'list-append',
    milliseconds,
  });
  expect(found.valid === true && found.order.map(({ state }) => state)).toEqual([
    'x: [1]',
    'y: [2]',
    'x: [1, 3]',
    'y: [2]',
    'initial',
  ]);
});

test('a drain has a step for each value, and one that finds the queue empty', () => {
  const operations = sequential([
    ['enqueue', 1, 1],
    ['drain', null, [1]],
  ]);
  const found = linearize(operations, { model: 'fifo-queue', milliseconds });
  expect(found.valid === true && found.order.map(({ operation }) => operation)).toEqual([0, 10, 10]);
});
