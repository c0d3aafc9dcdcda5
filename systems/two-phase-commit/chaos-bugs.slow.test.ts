import { expect, test } from 'vitest';
import { countUpTo } from '../testing/count-up-to.ts';
import type { BugName } from './bugs.ts';
import { Chaos } from './testing/chaos.ts';
import type { ChaosOptions } from './testing/chaos.ts';
import { wrong } from './testing/trial.ts';

const seeds = Array.from({ length: 60 }, (_, index) => index + 1);

const hasty: ChaosOptions = { values: { timeout: 300 } };

/** How it comes to light, and with how many of the seeds, at least. */
test.each<[BugName, ChaosOptions, RegExp, number]>([
  ['vote-not-logged', {}, /^Invariant broken: Locked/u, 15],
  ['decision-not-logged', {}, /^Invariant broken: One decision/u, 15],
  ['unilateral-abort', hasty, /^Invariant broken: One decision/u, 5],
  ['presume-commit-on-timeout', {}, /^Invariant broken: Locked/u, 10],
  ['read-ignores-lock', {}, /^Not linearizable/u, 8],
  ['release-lock-on-prepare', {}, /^Invariant broken: Locked/u, 20],
  ['ack-before-decision', {}, /^Not linearizable/u, 20],
  ['accept-old-prepare', {}, /^Unrest: .*"ready":[1-9]/u, 5],
  ['audit-ignores-locks', { together: true }, /^Not linearizable/u, 5],
  ['redo-first-write', { together: true }, /^Invariant broken: Never back/u, 20],
])('chaos finds the bug %s', (bug, options, how, least) => {
  const isFound = (seed: number): boolean => how.test(wrong(new Chaos(seed, { ...options, bug })) ?? '');
  expect(countUpTo(least, seeds, isFound)).toBe(least);
});

test('and finds nothing in the correct twins with the options of these bugs', () => {
  for (const seed of seeds) expect([seed, wrong(new Chaos(seed, hasty))]).toEqual([seed, null]);
});
