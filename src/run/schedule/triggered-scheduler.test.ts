import { expect, test } from 'vitest';
import { microseconds, milliseconds, seconds } from '../../core/time.ts';
import type { Nemesis } from '../../nemesis/nemesis.ts';
import { nemesis, nodes, run } from './testing/schedule-run.ts';
import { shortFaultStyles } from './short-fault-style.ts';

const killAll: Nemesis = {
  ...nemesis('kill', ['only']),
  shortFault: (_node, { active }) =>
    active.length > 0 ? null : { fault: { kind: 'kill', nodes }, targets: nodes.join(' '), nodes },
};
const seeds = Array.from({ length: 20 }, (_, seed) => seed);
const runBursts = (seed: number, more: Partial<Parameters<typeof run>[0]> = {}) =>
  run({
    nemeses: [killAll],
    shortFaults: { pace: seconds(1), within: seconds(20), style: shortFaultStyles.store },
    stopAt: seconds(30),
    seed,
    ...more,
  });

test.each([
  ['a step of a server', { inputDelay: milliseconds(3) }],
  ['its acknowledgement', { completed: [{ at: milliseconds(503), f: 'write', key: 'a', result: 'write-ok' }] }],
] as const)('in some runs, a write is sent and a fault follows within a microsecond of %s', (_, trigger) => {
  const delays = seeds.map((seed) => {
    const { faults, clientRequests } = runBursts(seed, trigger);
    return (faults[0]?.startAt ?? 0) - (clientRequests.find(({ purpose }) => purpose === 'write')?.at ?? 0);
  });
  // The other runs wait for another trigger, until half a pace has passed.
  expect(new Set(delays)).toEqual(new Set([3, 500].map((time) => milliseconds(time) + microseconds(1))));
});

test('faults are injected even if no trigger fires, and stop in time', () => {
  for (const seed of seeds) {
    const { faults, doneTimes, pausedUntil } = runBursts(seed);
    expect(faults.length).toBeGreaterThan(2);
    expect(faults.filter(({ startAt, healed }) => startAt > seconds(22.1) || healed === null)).toEqual([]);
    expect([doneTimes, pausedUntil]).toEqual([1, seconds(30)]);
  }
});

test('the keys that were written last are read back after a restart, latest first', () => {
  const { clientRequests } = runBursts(1, {
    inputDelay: milliseconds(3),
    completed: [
      { at: milliseconds(100), f: 'write', key: 'a', result: 'write-ok' },
      { at: milliseconds(200), f: 'write', key: 'b', result: 'write-not-ok' },
      { at: milliseconds(504), f: 'write', key: 'c', result: 'write-ok' },
      { at: seconds(4), f: 'read', key: 'c', result: 'read-ok' },
    ],
  });
  const reads = clientRequests.filter(({ purpose }) => purpose === 'read');
  expect([...new Set(reads.map(({ key }) => key))]).toEqual(['c', 'a']);
  expect(reads.find(({ key }) => key === 'a')?.at).toBe(seconds(4));
});
