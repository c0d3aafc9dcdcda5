import { expect, test } from 'vitest';
import { rowOf, shrunkOf } from '../../src/report/testing/rows.ts';
import { briefText, formatSentence } from './brief.ts';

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

test('a row with a shrunk run describes that run, and keeps the command of its seed', () => {
  const found = { exitCode: 1, brief: 'failed', sentence: 'As found.', during: 'kill n5', failures: 4 } as const;
  expect(briefText(rowOf({ ...found, folder: 'a/1', shrunk: shrunkOf('a/2') }), 'store')).toMatchInlineSnapshot(`
    "✗ raft × partition   failed
      Process 1 read null from key k1. The failure needs a kill of n1.
      shrunk to: 1 fault, 2 operations, 2 clients, 3 nodes
      repeat: ./bin/harness test --system raft --nemesis partition --env sim --seed 1
      report: store/a/2/index.html"
  `);
});
