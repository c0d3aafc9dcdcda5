import { expect, test } from 'vitest';
import { countUpTo } from '../testing/count-up-to.ts';
import type { BugName } from './bugs.ts';
import { Chaos, type ChaosOptions, all, type Claims, linearizable, findViolation } from './testing/chaos.ts';

const seeds = Array.from({ length: 60 }, (_, index) => index + 1);

test('random faults show that R = W = 1 is not linearizable', () => {
  const isRefuted = (seed: number): boolean => {
    const chaos = new Chaos(seed, { values: { read: 1, write: 1 } });
    return findViolation(chaos, { linearizable: true, converges: true }) !== null;
  };
  const majority = seeds.length / 2 + 1;
  expect(countUpTo(majority, seeds, isRefuted)).toBe(majority);
});

const unrepaired = { antiEntropy: 'off', readRepair: 'off' };

/** The planted bugs that such a small cluster exposes, each with the minimum number of seeds that must find it. */
test.each<[BugName, ChaosOptions, Claims, number]>([
  ['ack-before-quorum', {}, all, 4],
  ['stale-quorum', {}, all, 10],
  ['wall-clock-versions', {}, all, 10],
  ['forget-on-restart', {}, all, 30],
  ['lost-hint', { values: { ...unrepaired, timeout: 300, repairInterval: 100 }, crashes: false }, all, 2],
  ['repair-with-older', {}, all, 10],
  ['reused-stamp', {}, all, 5],
])('chaos finds the bug %s', (bug, options, claims, minimum) => {
  const isFound = (seed: number): boolean => findViolation(new Chaos(seed, { ...options, bug }), claims) !== null;
  expect(countUpTo(minimum, seeds, isFound)).toBe(minimum);
});

test('chaos finds nothing with the same options when the bugs are off', () => {
  const handoffOnly = { values: { ...unrepaired, timeout: 300, repairInterval: 100 }, crashes: false };
  for (const seed of seeds) {
    expect([seed, findViolation(new Chaos(seed, { values: unrepaired }), linearizable)]).toEqual([seed, null]);
    expect([seed, findViolation(new Chaos(seed, handoffOnly), all)]).toEqual([seed, null]);
  }
});
