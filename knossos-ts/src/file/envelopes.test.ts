/** The results of real clients are not mistaken for violations. */
import { expect, test } from 'vitest';
import { run } from '../cli/testing/run-command.ts';
import { sequentialEdn } from '../cli/testing/sequential-edn.ts';

const envelope = 'record only the message';
const refusal = 'was refused, record false';

test.each([
  ['enqueue "a"; dequeue -> ["q" "a"]', [], 2, envelope],
  ['enqueue "a"; dequeue -> {:tag 1, :content "a"}', ['--model', 'fifo-queue'], 2, envelope],
  ['enqueue "a"; enqueue "b"; dequeue -> "a"; dequeue -> {:content "b"}', [], 1, 'dequeued'],
  ['enqueue "a"; dequeue -> "x"', [], 1, 'dequeued'],
  ['acquire -> "OK"; acquire -> nil', [], 2, refusal],
  ['acquire -> "OK"; acquire -> nil; acquire -> "OK"', [], 1, 'acquired'],
])('%s with the flags %j has the exit code %i', async (line, flags, expected, text) => {
  const { code, out } = await run(['check', '-', '--no-independent', ...flags], sequentialEdn(line));

  expect([code, out]).toEqual([expected, expect.stringContaining(text)]);
});
