import type { Value } from 'knossos-ts';
import { expect, test } from 'vitest';
import { markNumber } from '../../src/core/json.ts';
import { operationsOf } from '../testing/operations.ts';
import { uniqueIds } from './unique-ids.ts';

const check = (...ids: readonly Value[]) =>
  uniqueIds.property?.check(
    operationsOf(ids.map((output, node) => ({ f: 'generate', from: 100 * node, node, output }))),
    null,
  );

test('ids of different types are distinct', () => {
  expect(check(1, '1', [1], ['1'], { a: 1 }, null, 'null', true)).toEqual({
    valid: true,
    summary: 'all 8 ids are distinct',
  });
});

test('objects with the same fields in another order are the same id', () => {
  expect(check({ a: 1, b: [2] }, 7, { b: [2], a: 1 }, 7)).toMatchObject({
    valid: false,
    summary: '2 of 4 ids had been returned before',
    violation: {
      sentence:
        'The id {"b": [2], "a": 1} was returned twice: by the generate on n0 at 0.00 s and by the generate on n2 at 0.20 s.',
    },
  });
});

test('a 64-bit id is shown with its digits', () => {
  const id = markNumber('9223372036854775801');

  expect(check(id, id)).toMatchObject({
    violation: { sentence: expect.stringMatching(/^The id 9223372036854775801 /) },
  });
});

test('a single id does not test uniqueness', () => {
  expect(check(1)?.valid).toBe('unknown');
});
