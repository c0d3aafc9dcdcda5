import { expect, test } from 'vitest';
import { countUpTo } from '../testing/count-up-to.ts';
import type { BugName } from './bugs.ts';
import { Chaos } from './testing/chaos.ts';
import type { ChaosOptions } from './testing/chaos.ts';
import { all, type Claims, linearizable, wrong } from './testing/trial.ts';

const seeds = Array.from({ length: 60 }, (_, index) => index + 1);

test('R = W = 1 is not linearizable, and that shows', () => {
  const isRefuted = (seed: number): boolean => {
    const chaos = new Chaos(seed, { values: { read: 1, write: 1 } });
    return wrong(chaos, { linearizable: true, converges: true }) !== null;
  };
  const most = seeds.length / 2 + 1;
  expect(countUpTo(most, seeds, isRefuted)).toBe(most);
});

const unrepaired = { antiEntropy: 'off', readRepair: 'off' };

/** Of the planted bugs, those that so small a world shows; with how many of the seeds, at least. */
test.each<[BugName, ChaosOptions, Claims, number]>([
  ['ack-before-quorum', {}, all, 4],
  ['stale-quorum', {}, all, 10],
  ['wall-clock-versions', {}, all, 10],
  ['forget-on-restart', {}, all, 30],
  ['lost-hint', { values: { ...unrepaired, timeout: 300, repairInterval: 100 }, crashes: false }, all, 2],
  ['repair-with-older', {}, all, 10],
  ['reused-stamp', {}, all, 5],
])('chaos finds the bug %s', (bug, options, claims, least) => {
  const isFound = (seed: number): boolean => wrong(new Chaos(seed, { ...options, bug }), claims) !== null;
  expect(countUpTo(least, seeds, isFound)).toBe(least);
});

test('and finds nothing in the correct twins with the options of these bugs', () => {
  const handsOff = { values: { ...unrepaired, timeout: 300, repairInterval: 100 }, crashes: false };
  for (const seed of seeds) {
    expect([seed, wrong(new Chaos(seed, { values: unrepaired }), linearizable)]).toEqual([seed, null]);
    expect([seed, wrong(new Chaos(seed, handsOff), all)]).toEqual([seed, null]);
  }
});
