import { expect, test } from 'vitest';
import { UsageError } from './errors.ts';
import { unknownName } from './suggest.ts';

test('an error for a misspelled name suggests the nearest name and lists all known names in alphabetical order', () => {
  const error = unknownName('system', 'rfat', ['raft', 'craq']);

  expect(error).toBeInstanceOf(UsageError);
  expect(error.message).toMatchInlineSnapshot(`"Unknown system "rfat". Did you mean raft? Known: craq, raft."`);
});

test('of two equally near names, the one with the same letters is suggested', () => {
  expect(unknownName('kind', 'srot', ['drop', 'sort']).message).toContain('Did you mean sort?');
});

test('a name without a close match gets no suggestion', () => {
  expect(unknownName('system', 'zookeeper', ['raft', 'craq']).message).toBe(
    'Unknown system "zookeeper". Known: craq, raft.',
  );
});

test('an empty name gets no suggestion', () => {
  expect(unknownName('nemesis', '', ['kill']).message).toBe('Unknown nemesis "". Known: kill.');
});
