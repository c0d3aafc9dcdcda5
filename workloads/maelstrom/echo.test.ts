import { expect, test } from 'vitest';
import { type Step, operationsOf } from '../testing/operations.ts';
import { echo } from './echo.ts';

const check = (...steps: readonly Step[]) => echo.property?.check(operationsOf(steps), null);

test('a reply with another text is a violation', () => {
  const result = check(
    { f: 'echo', from: 0, input: 'a', output: 'a' },
    { f: 'echo', from: 99, input: 'b', output: 'a' },
  );

  expect(result).toMatchObject({
    valid: false,
    summary: '1 of 2 requests got a wrong reply',
    violation: { name: 'wrong reply', sentence: 'The echo on n0 at 0.10 s returned "a" instead of "b".' },
  });
});

test('an unanswered echo is no wrong reply, and tests nothing', () => {
  const unanswered: Step = { f: 'echo', from: 0, input: 'a', type: 'fail' };

  expect(check(unanswered)?.valid).toBe('unknown');
  expect(check(unanswered, { f: 'echo', from: 5, input: 'b', output: 'b' })?.valid).toBe(true);
});
