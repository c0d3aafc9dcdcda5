import { expect, test } from 'vitest';
import { canonicalize, compareDumps, toDigests } from './dumps.ts';

const compare = (one: unknown, other: unknown, mayDiffer = {}) =>
  compareDumps(canonicalize(one, mayDiffer), canonicalize(other, mayDiffer), 5);

test('the order of fields does not matter, but that of a list does', () => {
  expect(compare({ a: { rows: { x: 1, y: 2 } } }, { a: { rows: { y: 2, x: 1 } } })).toEqual([]);
  expect(compare({ a: { type: 'list', items: [1, 2] } }, { a: { type: 'list', items: [2, 1] } })).toMatchObject([
    { object: 'a', type: 'list', facet: 'items', values: ['[1,2]', '[2,1]'] },
  ]);
});

test('a missing object differs, unless it may expire', () => {
  expect(compare({ a: { value: 1 }, b: null }, {})).toEqual([
    { object: 'a', values: ['{"value":1}', null], rows: [{ facet: 'value', values: [['', '1'], null] }] },
  ]);
});

test('a difference has its smallest part, and a row for each facet that differs', () => {
  const [difference] = compare(
    { a: { items: [1, 2], owner: 'x', size: 2 } },
    { a: { items: [1], owner: 'x', size: 1 } },
  );
  expect(difference?.part).toMatchObject({ kind: 'elements', first: '2' });
  expect(difference?.rows?.map(({ facet }) => facet)).toEqual(['items', 'size']);
});

test('a facet in mayDiffer is ignored only for its type', () => {
  const withHits = (hits: number) => ({ a: { type: 'list', hits }, b: { type: 'set', hits } });
  expect(compare(withHits(1), withHits(2), { 'list.hits': '' }).map(({ object }) => object)).toEqual(['b']);
});

test('long values that differ only at their end have different short digests', () => {
  const digests = ['1', '2'].map((end) => toDigests(canonicalize({ a: { value: 'x'.repeat(1e5) + end } }, {})));
  expect(digests[0]).not.toEqual(digests[1]);
  expect(JSON.stringify(digests[0]).length).toBeLessThan(40);
});

test.each([
  [[], 'but returned a value of the type Array'],
  [{ a: 1 }, 'but the object a is 1'],
  [{ a: { at: new Date() } }, 'the facet at of a contains a value of the type Date'],
  [{ a: { size: Number.NaN } }, 'contains NaN'],
  [Object.fromEntries(Array.from({ length: 10_001 }, (_, name) => [name, {}])), 'the limit is 10000'],
])('an invalid dump is rejected: %#', (dump, message) => {
  expect(() => canonicalize(dump, {})).toThrow(message);
});
