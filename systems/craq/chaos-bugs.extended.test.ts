import { expect, test } from 'vitest';
import { countUpTo } from '../testing/count-up-to.ts';
import type { BugName } from './bugs.ts';
import { Chaos, findViolation } from './testing/chaos.ts';

const seeds = Array.from({ length: 12 }, (_, index) => index + 1);

/**
 * Each bug with its symptom and the minimum number of seeds that must find it. The other two bugs need more nodes and
 * readers than this test has.
 */
test.each<[BugName, RegExp, number]>([
  ['ack-at-head', /^Not linearizable/u, 6],
  ['skip-resend-after-repair', /^Not converged/u, 4],
  ['removed-node-serves', /^Invariant broken: One epoch serves/u, 4],
  ['forget-dirty-on-restart', /^Invariant broken: One order/u, 5],
  ['apply-out-of-order', /^(Invariant broken: Update propagation|Not linearizable)/u, 5],
  ['cas-on-dirty', /^Not linearizable/u, 2],
])('chaos finds the bug %s', (bug, how, minSeeds) => {
  const isFound = (seed: number): boolean => how.test(findViolation(new Chaos(seed, { bug })) ?? '');
  expect(countUpTo(minSeeds, seeds, isFound)).toBe(minSeeds);
});
