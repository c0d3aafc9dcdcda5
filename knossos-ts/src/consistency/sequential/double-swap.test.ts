import { expect, test } from 'vitest';
import { checkSync } from '../../check-history.ts';
import { historyOf } from '../testing/history-of.ts';

function sequential(...lines: string[]) {
  const verdict = checkSync(historyOf(...lines), { models: 'all', initial: 0 }).verdicts.get('sequential');
  if (verdict?.valid !== false) return verdict;
  const { sentence, operations, impossible, verified } = verdict.counterexample;
  const offender = operations.find(({ id }) => id === impossible);
  return { sentence, offender: `${offender?.process} ${offender?.f}`, verified, impliedBy: verdict.impliedBy };
}

test('blames two cas operations on one value instead of a later read that violates a weaker model', () => {
  expect(sequential('w x 1; c x 1 2; r x 3; r x 2', '; c x 1 3')).toEqual({
    sentence:
      'Two cas operations both replaced 1 on key x, although the register held that value only once: process 0 wrote 2, and process 1 wrote 3.',
    offender: '1 cas',
    verified: true,
    impliedBy: undefined,
  });
});

test('only one cas can replace the initial value of a key', () => {
  expect(sequential('c y 0 5; c x 0 2; r x 3; r x 2', '; c x 0 3')).toMatchObject({
    sentence:
      'Two cas operations both replaced 0 on key x, although the register held that value only once: process 0 wrote 2, and process 1 wrote 3.',
    verified: true,
  });
});

test('an earlier violation takes precedence', () => {
  expect(sequential('w y 1; r y 0; w x 1; c x 1 2', '; ; ; c x 1 3')).toMatchObject({
    offender: '0 read',
    impliedBy: 'read-your-writes',
  });
});

test('a write that fits neither before nor after a cas is explained without blaming either', () => {
  expect(sequential('w x 1; w x 3; r x 2', '; c x 1 2')).toMatchObject({
    sentence:
      'Processes 0 and 1 disagree about the order of two writes to key x: for process 0, the write of 3 came before the cas from 1 to 2; for process 1, it came after.',
    verified: true,
  });
});

test('a stale read of a value derived by cas is explained in terms of that read', () => {
  expect(sequential('w x 1; w x 5; w y 7', '; c x 1 2; c x 2 3; r y 7; r x 3')).toMatchObject({
    sentence:
      "Process 1 went back to an older state: it read 3 from key x after it had seen process 0's write of 7 to y, which depends on process 0's newer write of 5 to x.",
    offender: '1 read',
  });
});
