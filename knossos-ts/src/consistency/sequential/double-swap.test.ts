import { expect, test } from 'vitest';
import { checkSync } from '../../check-history.ts';
import { historyOf } from '../testing/history-of.ts';

function sequential(...lines: string[]) {
  const verdict = checkSync(historyOf(...lines), { models: 'all', initial: 0 }).verdicts.get('sequential');
  if (verdict?.valid !== false) return verdict;
  const { sentence, operations, impossible, verified } = verdict.counterexample;
  const accused = operations.find(({ id }) => id === impossible);
  return { sentence, accused: `${accused?.process} ${accused?.f}`, verified, impliedBy: verdict.impliedBy };
}

test('two swaps of one value explain the violation, and not the later read that breaks a weaker model', () => {
  expect(sequential('w x 1; c x 1 2; r x 3; r x 2', '; c x 1 3')).toEqual({
    sentence:
      'Two cas operations both swapped 1 on key x, which held it only once: process 0 for 2, and process 1 for 3.',
    accused: '1 cas',
    verified: true,
    impliedBy: undefined,
  });
});

test('the initial value of one key can be swapped once', () => {
  expect(sequential('c y 0 5; c x 0 2; r x 3; r x 2', '; c x 0 3')).toMatchObject({
    sentence:
      'Two cas operations both swapped 0 on key x, which held it only once: process 0 for 2, and process 1 for 3.',
    verified: true,
  });
});

test('a violation that came earlier stays the explanation', () => {
  expect(sequential('w y 1; r y 0; w x 1; c x 1 2', '; ; ; c x 1 3')).toMatchObject({
    accused: '0 read',
    impliedBy: 'read-your-writes',
  });
});

test('a write that fits on neither side of a swap is explained without blaming one of them', () => {
  expect(sequential('w x 1; w x 3; r x 2', '; c x 1 2')).toMatchObject({
    sentence:
      "Process 0's write of 3 to x fits neither before nor after process 1's cas of 1 to 2 on x: before, it would have replaced the 1 that the cas found; after, it would have replaced the 2 that process 0's read of 2 from x found later.",
    verified: true,
  });
});

test('a read of a value that swaps have made of an older one is told from that read', () => {
  expect(sequential('w x 1; w x 5; w y 7', '; c x 1 2; c x 2 3; r y 7; r x 3')).toMatchObject({
    sentence:
      "Process 1 read 3 from key x, although process 0's write of 5 to x came before that read (by way of process 0's write of 7 to y, then process 1's read of 7 from y), and only cas operations lead to that value from process 0's write of 1 to x, which is older.",
    accused: '1 read',
  });
});
