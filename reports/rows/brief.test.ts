import { expect, test } from 'vitest';
import { formatSentence } from './brief.ts';

const reason = `kv:1: ${'denied '.repeat(100).trim()}`;
const sentence = `The engine has no image kv:1:\n  ${reason}\nRun "docker pull kv:1" first.`;

test('the error of a plan that could not be run is shown in full, with its advice', () => {
  expect(formatSentence({ sentence, failures: 1, seeds: { first: 1, count: 0, failed: 0 } })).toBe(
    `The engine has no image kv:1: ${reason}. Run "docker pull kv:1" first.`,
  );
});

test('a run that has a report shows only the first line', () => {
  expect(formatSentence({ sentence, failures: 1, seeds: { first: 1, count: 1, failed: 1 } })).toMatchInlineSnapshot(
    `"The engine has no image kv:1:"`,
  );
});
