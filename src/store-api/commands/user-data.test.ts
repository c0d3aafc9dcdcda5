import { expect, test } from 'vitest';
import { describeUserData, isInNodeFolder } from './user-data.ts';

test.each([
  [{}, null],
  [null, 'or may have, because it gives no dump'],
  [{ counter: { type: 'counter', value: 0 }, queue: { items: [], name: '' } }, null],
  [{ a: { value: 10 }, b: null, c: { type: 'bitmap' }, d: { value: 0 } }, '3 objects in its dump'],
])('the dump %j has the data %s', async (dump, expected) => {
  expect(await describeUserData({ dump: async () => dump as never }, null, {} as never)).toBe(expected);
});

test.each([
  ['/run/n1', true],
  ['/run/n1/conf/redis.conf', true],
  ['/run/n10/redis.conf', false],
  ['/run/n1/../../project/redis.conf', false],
  ['/run', false],
  ['', false],
])('the path %s is in the folder of the node: %s', (path, expected) => {
  expect([isInNodeFolder({ folder: '/run/n1' }, path), isInNodeFolder({}, path)]).toEqual([expected, false]);
});
