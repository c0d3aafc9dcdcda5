import { expect, test } from 'vitest';
import { countUpTo } from '../testing/count-up-to.ts';
import type { BugName } from './bugs.ts';
import { Chaos, type ChaosOptions, findViolation } from './testing/chaos.ts';

const seeds = Array.from({ length: 60 }, (_, index) => index + 1);

const shortTimeout: ChaosOptions = { values: { timeout: 300 } };

/** Each bug with the violation that exposes it and the minimum number of seeds that must find it. */
test.each<[BugName, ChaosOptions, RegExp, number]>([
  ['vote-not-logged', {}, /^Invariant broken: Locking/u, 15],
  ['decision-not-logged', {}, /^Invariant broken: Agreement/u, 15],
  ['unilateral-abort', shortTimeout, /^Invariant broken: Agreement/u, 5],
  ['presume-commit-on-timeout', {}, /^Invariant broken: Locking/u, 10],
  ['read-ignores-lock', {}, /^Not linearizable/u, 8],
  ['release-lock-on-prepare', {}, /^Invariant broken: Locking/u, 20],
  ['ack-before-decision', {}, /^Not linearizable/u, 20],
  ['accept-old-prepare', {}, /^Not quiescent: .*"ready":[1-9]/u, 5],
  ['audit-ignores-locks', { together: true }, /^Not linearizable/u, 5],
  ['redo-first-write', { together: true }, /^Invariant broken: Monotonic versions/u, 20],
])('chaos finds the bug %s', (bug, options, how, minimum) => {
  const isFound = (seed: number): boolean => how.test(findViolation(new Chaos(seed, { ...options, bug })) ?? '');
  expect(countUpTo(minimum, seeds, isFound)).toBe(minimum);
});

test('chaos finds nothing with the same options when the bugs are off', () => {
  for (const seed of seeds) expect([seed, findViolation(new Chaos(seed, shortTimeout))]).toEqual([seed, null]);
});
