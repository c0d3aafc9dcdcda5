import { expect, test } from 'vitest';
import { countUpTo } from '../testing/count-up-to.ts';
import type { BugName } from './bugs.ts';
import { Chaos, type ChaosOptions, findViolation } from './testing/chaos.ts';

const seeds = Array.from({ length: 60 }, (_, index) => index + 1);

/** The planted bugs that this small test can expose, each with the minimum number of seeds that must find it. */
test.each<[BugName, ChaosOptions['values'], number]>([
  ['stale-read', {}, 5],
  ['forget-vote', {}, 5],
  ['vote-for-shorter-log', {}, 4],
  ['apply-retry-twice', {}, 2],
  ['snapshot-loses-session', {}, 30],
  ['no-leader-noop', {}, 10],
  ['truncate-committed', {}, 30],
])('chaos finds the bug %s', (bug, values = {}, minSeeds) => {
  const isFound = (seed: number): boolean => findViolation(new Chaos(seed, { bug, values }), 'linearizable') !== null;
  expect(countUpTo(minSeeds, seeds, isFound)).toBe(minSeeds);
});

test.each<[BugName, number]>([
  ['repeat-transaction', 2],
  ['read-before-log', 30],
])('chaos over transactions finds the bug %s', (bug, minSeeds) => {
  const isFound = (seed: number): boolean =>
    findViolation(new Chaos(seed, { bug, transactional: true }), 'strict-serializable') !== null;
  expect(countUpTo(minSeeds, seeds, isFound)).toBe(minSeeds);
});
