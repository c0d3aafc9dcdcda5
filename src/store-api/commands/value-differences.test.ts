import { expect, test } from 'vitest';
import { findPart, markDifferences } from './value-differences.ts';

const part = (one: unknown, other: unknown) => findPart(JSON.stringify(one), JSON.stringify(other));

/** Returns both values with their marked pieces in angle brackets. */
const marked = (one: unknown, other: unknown) =>
  markDifferences(JSON.stringify(one), JSON.stringify(other)).map(
    (pieces) => pieces?.map((piece, index) => (index % 2 === 0 ? piece : `<${piece}>`)).join('') ?? null,
  );

test.each([
  [1, 2, undefined],
  [[1], undefined, undefined],
  [[1, 2, 3], [1, 5, 3], { kind: 'value', path: '[1]', values: ['2', '5'] }],
  [[1, 2, 3], [1, 3, 2], { kind: 'order', path: '[1]', values: ['2', '3'] }],
  [[1, 2, 3, 4], [1, 4], { kind: 'elements', path: '', side: 0, first: '2', count: 2 }],
  [[], ['a'], { kind: 'elements', path: '', side: 1, first: '"a"', count: 1 }],
  [[1], [1, 1], { kind: 'value', path: '[1]', values: [null, '1'] }],
  [[['f', 1]], [['f', 2]], { kind: 'value', path: '[0]', values: ['["f",1]', '["f",2]'] }],
  [
    { a: 1, b: [{ c: 1 }] },
    { a: 1, b: [{}] },
    { kind: 'value', path: '.b[0].c', values: ['1', null] },
  ],
])('the part in which %j and %j differ is the smallest one', (one, other, expected) => {
  expect(part(one, other)).toEqual(expected);
});

test.each([
  [
    [1, 2, 3],
    [1, 3],
    ['[1,<2>,3]', '[1,3]'],
  ],
  [
    [1, 2, 3],
    [2, 1, 3],
    ['[<1>,<2>,3]', '[<2>,<1>,3]'],
  ],
  [{ a: 1, b: 2 }, { a: 1 }, ['{"a":1,<"b":2>}', '{"a":1}']],
  ['x', undefined, ['<"x">', null]],
  [
    'CREATE TABLE t (a INT NOT NULL)',
    'CREATE TABLE t (a TEXT NOT NULL)',
    ['"CREATE TABLE t (a <INT> NOT NULL)"', '"CREATE TABLE t (a <TEXT> NOT NULL)"'],
  ],
])('only the differences of %j and %j are marked', (one, other, expected) => {
  expect(marked(one, other)).toEqual(expected);
});

test('a long list is shortened around the element that differs', () => {
  const numbers = Array.from({ length: 5000 }, (_, index) => index);
  const [text] = marked(numbers, numbers.toSpliced(2500, 1));
  expect(text).toMatch(/^\[0,1,.* … .*2499,<2500>,2501.* … .*4999]$/);
  expect(text?.length).toBeLessThan(200);
});

test('a text that a redaction has broken is compared as a whole', () => {
  expect(findPart('[[redacted]]', '[1]')).toBeUndefined();
});
