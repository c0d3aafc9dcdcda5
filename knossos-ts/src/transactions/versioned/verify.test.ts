import { expect, test } from 'vitest';
import { pairOperations } from '../../intake/pair-operations.ts';
import type { Value } from '../../history/operation.ts';
import { Script } from '../../testing/script.ts';
import type { TransactionEdge } from '../anomalies.ts';
import { verifyDirect, verifyCycle } from './verify.ts';

const write = (key: string, over: number, value: Value): Value => [
  ['c', key, over],
  ['w', key, value],
];
const done = (parts: Value): Value => ({ committed: true, parts });

/**
 * Process 1 creates two versions of alice, and process 2 then reads the first. The write of process 4 is never
 * observed.
 */
const script = new Script(null)
  .does(1, 'txn', write('alice', 0, 'a1'), done(write('alice', 0, 'a1')))
  .does(1, 'txn', write('alice', 1, 'a2'), done(write('alice', 1, 'a2')))
  .does(2, 'txn', [['r', 'alice', null]], done([['r', 'alice', { value: 'a1', version: 1 }]]))
  .invoke(4, 'txn', write('bob', 0, 'b1'))
  .info(4, 'txn');
const history = pairOperations(script.events);

const edge = (from: number, to: number, rule: TransactionEdge['rule']): TransactionEdge => ({
  from,
  to,
  rule,
  why: '',
});
const stale = [edge(2, 4, 'realtime'), edge(4, 2, 'rw')];

const holds = (
  cycle: readonly TransactionEdge[],
  model: 'strict-serializable' | 'serializable' = 'strict-serializable',
) => verifyCycle(model, cycle, history, null);

test('a cycle is verified if every edge follows from the operations', () => {
  expect(holds(stale)).toBe(true);
});

test.each<[string, readonly TransactionEdge[]]>([
  ['it has only one edge', [edge(2, 2, 'rw')]],
  ['its edges do not connect', [edge(0, 4, 'realtime'), edge(4, 2, 'rw')]],
  ['a realtime edge points backward in time', [edge(2, 4, 'rw'), edge(4, 2, 'realtime')]],
  ['an rw edge has no overwritten read', [edge(2, 4, 'rw'), edge(4, 2, 'rw')]],
  ['a wr edge has no matching read', [edge(2, 4, 'wr'), edge(4, 2, 'rw')]],
  ['a ww edge has no overwritten write', [edge(4, 2, 'ww'), edge(2, 4, 'realtime')]],
  ['a process edge connects two processes', [edge(2, 4, 'process'), edge(4, 2, 'rw')]],
  ['an indeterminate transaction was never observed', [edge(4, 6, 'realtime'), edge(6, 4, 'rw')]],
  ['an operation does not exist', [edge(2, 40, 'realtime'), edge(40, 2, 'rw')]],
])('a cycle is rejected if %s', (_why, cycle) => {
  expect(holds(cycle)).toBe(false);
});

test('a realtime edge does not refute serializability', () => {
  expect(holds(stale, 'serializable')).toBe(false);
});

test('an anomaly without a cycle is verified from the operations', () => {
  const [first, second, read] = history;
  expect(verifyDirect('garbage', [read!], history, null)).toBe(false);
  expect(verifyDirect('garbage', [read!], history.slice(2), null)).toBe(true);
  expect(verifyDirect('lost-update', [first!, second!], history, null)).toBe(false);
  const rival = { ...second!, id: 20, input: write('alice', 1, 'a3') };
  expect(verifyDirect('lost-update', [second!, rival], [...history, rival], null)).toBe(true);
});
