import { expect, test } from 'vitest';
import { linKv } from './lin-kv.ts';

const { api } = linKv;

test('only the errors that the protocol defines for a function are observations', () => {
  const observe = (f: string) => [20, 21, 22].map((code) => api.observation?.({ f, key: 'k1', value: null }, code));
  expect(['read', 'write', 'cas'].map(observe)).toEqual([
    [null, undefined, undefined],
    [undefined, undefined, undefined],
    [{ swapped: false, current: null }, undefined, { swapped: false }],
  ]);
});

test('a read must return an integer or null', () => {
  const replies = [{ value: 3 }, { value: null }, {}, { value: '3' }];
  expect(replies.map((fields) => api.checkReply({ type: 'read', key: 1 }, { type: 'read_ok', ...fields }))).toEqual([
    null,
    null,
    'the field "value" is missing',
    'the field "value" must be an integer, as it was written, but is "3"',
  ]);
});
