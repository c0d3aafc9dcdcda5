import { expect, test } from 'vitest';
import { SortedKeys } from './sorted-keys.ts';

test('a range leaves out its first bound and includes its second, in whatever order the keys came', () => {
  const keys = new SortedKeys(['d', 'b']);
  for (const key of ['e', 'a', 'c']) keys.add(key);

  expect(keys.between(null, null)).toEqual(['a', 'b', 'c', 'd', 'e']);
  expect(keys.between('b', 'd')).toEqual(['c', 'd']);
  expect(keys.between('bb', null, 2)).toEqual(['c', 'd']);
  expect(keys.between('e', null)).toEqual([]);
});
