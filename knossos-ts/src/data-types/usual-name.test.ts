import { expect, test } from 'vitest';
import { renaming } from './usual-name.ts';

test('an unknown function with a common alias gets a suggestion', () => {
  expect(renaming('Put', 'read, write and cas')).toMatchInlineSnapshot(`"; name it write in the history"`);
  expect(renaming('compare-and-set', 'read, write and cas')).toMatchInlineSnapshot(`"; name it cas in the history"`);
  expect(renaming('Get', 'get, put and append')).toMatchInlineSnapshot(`"; name it get in the history"`);
});

test('there is no suggestion for a function that the object does not have', () => {
  expect(renaming('store', 'enqueue, dequeue and drain')).toBe('');
  expect(renaming('constructor', 'read and write')).toBe('');
});
