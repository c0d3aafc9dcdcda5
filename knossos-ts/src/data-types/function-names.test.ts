import { expect, test } from 'vitest';
import { renameHint } from './function-names.ts';

test('an unknown function with a common alias gets a suggestion', () => {
  expect(renameHint('Put', 'read, write and cas')).toMatchInlineSnapshot(`"; rename it to write in the history"`);
  expect(renameHint('compare-and-set', 'read, write and cas')).toMatchInlineSnapshot(
    `"; rename it to cas in the history"`,
  );
  expect(renameHint('Get', 'get, put and append')).toMatchInlineSnapshot(`"; rename it to get in the history"`);
});

test('there is no suggestion for a function that the object does not have', () => {
  expect(renameHint('store', 'enqueue, dequeue and drain')).toBe('');
  expect(renameHint('constructor', 'read and write')).toBe('');
});
