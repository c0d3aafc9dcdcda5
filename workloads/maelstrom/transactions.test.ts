import { expect, test } from 'vitest';
import { noKey } from '../../src/core/ids.ts';
import { type Json, markNumber } from '../../src/core/json.ts';
import { seconds } from '../../src/core/time.ts';
import { invoked, play } from '../../src/generators/testing/play.ts';
import { txnListAppend, txnRwRegister } from './transactions.ts';

const { api } = txnRwRegister;
const call = { f: 'txn', key: noKey, value: JSON.parse('[["read","k1",null],["write","k2",3]]') as Json };
const reply = (txn: string) => ({ type: 'txn_ok', txn: JSON.parse(txn) as Json });

test('a transaction travels with integer keys, and returns with the keys of its call', () => {
  expect(JSON.stringify(api.request(call))).toBe('{"type":"txn","txn":[["r",1,null],["w",2,3]]}');
  expect(JSON.stringify(api.result(call, reply('[["r",1,7],["w",2,3]]')))).toBe(
    '{"committed":true,"parts":[["read","k1",7],["write","k2",3]]}',
  );
});

test.each([
  ['[["r",1,null],["w",2,3]]', null],
  ['[["r",1,7],["w",2,3]]', null],
  ['null', 'the field "txn" must be an array, but is null'],
  ['[["r",1,7]]', 'the field "txn" must have 2 elements, as in the request, but has 1'],
  ['[["w",2,3],["r",1,7]]', 'txn[0] must be ["r",1,VALUE], as in the request, but is ["w",2,3]'],
  ['[["r","1",7],["w",2,3]]', 'txn[0] must be ["r",1,VALUE], as in the request, but is ["r","1",7]'],
  ['[["r",1,7],["w",2,null]]', 'txn[1] must be ["w",2,3], as in the request, but is ["w",2,null]'],
  ['[["r",1,[7]],["w",2,3]]', 'the value read in txn[0] must be an integer or null, but is [7]'],
])('the reply %s has the problem %s', (txn, problem) => {
  expect(api.checkReply(api.request(call), reply(txn))).toBe(problem);
});

test('a whole number may be written as 1.0', () => {
  const txn = [
    ['r', markNumber('1.0'), markNumber('7.0')],
    ['w', 2, markNumber('3.0')],
  ];
  expect(api.checkReply(api.request(call), { type: 'txn_ok', txn })).toBeNull();
  expect(api.result(call, { type: 'txn_ok', txn })).toEqual(api.result(call, reply('[["r",1,7],["w",2,3]]')));
});

test('an absent list may be null or empty', () => {
  const request = { type: 'txn', txn: [['r', 1, null]] };
  const problems = ['null', '[]', '[1]', '1'].map((list) =>
    txnListAppend.api.checkReply(request, reply(`[["r",1,${list}]]`)),
  );
  expect(problems).toEqual([
    null,
    null,
    null,
    'the value read in txn[0] must be an array of integers or null, but is 1',
  ]);
});

test('only writes count toward max-writes-per-key', () => {
  const values = { keys: 1, 'max-writes-per-key': 3, 'max-txn-length': 4, 'read-fraction': 0.8 };
  const generator = txnListAppend.generator({ values, rate: 10, timeLimit: seconds(10), nodeCount: 1, concurrency: 1 });
  const parts = invoked(play({ main: generator, maxCalls: 50 })).flatMap(
    (event) => event.call.value as readonly (readonly Json[])[],
  );
  expect(parts.filter(([f, key]) => f === 'append' && key === 'k1').map((part) => part[2])).toEqual([1, 2, 3]);
});
