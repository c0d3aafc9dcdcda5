import { expect, test } from 'vitest';
import { milliseconds, seconds } from '../../core/time.ts';
import type { Nemesis } from '../nemesis.ts';
import { nemesis, run } from '../testing/schedule-run.ts';

const striking: Nemesis = {
  ...nemesis('striking', ['only']),
  strike: (node) => ({ fault: { kind: 'pause', nodes: [node] }, targets: node, nodes: [node] }),
};
const sidelining: Nemesis = {
  ...striking,
  name: 'sidelining',
  shifts: { sideline: (nodes) => ({ fault: { kind: 'pause', nodes }, targets: nodes.join(' '), nodes }) },
};
const seeds = Array.from({ length: 20 }, (_, seed) => seed);
const writes = Array.from(
  { length: 4000 },
  (_, count) => ({ at: milliseconds(20 * count), f: 'write', key: 'k', result: 'write-ok' }) as const,
);
const shifted = (seed: number, more: Partial<Parameters<typeof run>[0]> = {}, functions = ['write']) =>
  run({
    nemeses: [sidelining, striking],
    shortFaults: { pace: seconds(1), within: seconds(200), churn: { transitions: 30, functions } },
    stopAt: seconds(200),
    completed: writes,
    seed,
    ...more,
  });

test('one of three nodes is away at a time, mostly another one than before', () => {
  let [same, all] = [0, 0];
  for (const seed of seeds) {
    const sidelined = shifted(seed).faults.filter(({ variant }) => variant === 'sideline');
    for (const [index, { nodes, startAt }] of sidelined.entries()) {
      const before = sidelined[index - 1];
      expect(nodes).toHaveLength(1);
      expect(before?.endAt ?? 0).toBeLessThanOrEqual(startAt + milliseconds(5));
      if (before?.endAt !== startAt) continue;
      all++;
      if (before.nodes[0] === nodes[0]) same++;
    }
  }
  expect(same).toBeLessThan(all / 6);
});

test('every nemesis has a fault, and all are healed', () => {
  for (const seed of seeds) {
    const { faults, doneTimes } = shifted(seed);
    expect(new Set(faults.map((fault) => fault.nemesis))).toEqual(new Set(['sidelining', 'striking']));
    expect(faults.filter(({ healed }) => healed?.ok !== true)).toEqual([]);
    expect(doneTimes).toBe(1);
  }
});

test('writes bring the moves sooner, and without them the moves are made all the same', () => {
  for (const seed of seeds) {
    const alone = shifted(seed, { completed: [] }).finishedAt ?? 0;
    expect(shifted(seed, { inputDelay: milliseconds(10) }).finishedAt).toBeLessThan(alone / 2);
  }
});

test('clients work at their own rate before the first move, and are called until the last one is over', () => {
  for (const seed of seeds) {
    const { clientRequests, faults, finishedAt, pausedUntil } = shifted(seed, { stopAt: seconds(190) });
    expect(clientRequests.length).toBeGreaterThan(30);
    expect(clientRequests[0]?.at).toBeGreaterThanOrEqual(writes[5]?.at ?? Infinity);
    expect(clientRequests.at(-1)?.at).toBeLessThanOrEqual(finishedAt ?? 0);
    expect(faults.at(-1)?.startAt).toBeLessThanOrEqual(finishedAt ?? 0);
    expect(pausedUntil).toBe(seconds(190));
  }
});

test('the first move waits for every function, but not for one that never comes', () => {
  const firstWith = (completed: NonNullable<Parameters<typeof run>[0]['completed']>): number =>
    Math.min(...seeds.map((seed) => shifted(seed, { completed }, ['write', 'cas']).faults[0]?.startAt ?? 0)) / 1e9;
  expect(firstWith([...writes, { at: milliseconds(510), f: 'cas', key: 'k', result: 'write-ok' }])).toBeCloseTo(0.51);
  expect(firstWith(writes)).toBeCloseTo(0.78);
});

test('no more nodes are away than the claims assume', () => {
  for (const seed of seeds) {
    const { faults } = shifted(seed, { assumes: { maxDown: 1, maxDrift: null } });
    const downAt = (at: number): number =>
      new Set(faults.flatMap(({ startAt, endedAt, nodes }) => (startAt <= at && at < (endedAt ?? 0) ? nodes : [])))
        .size;
    expect(Math.max(...faults.map(({ startAt }) => downAt(startAt)))).toBe(1);
  }
});

test('a stop in the middle leaves no client silent', () => {
  for (const seed of seeds) expect(shifted(seed, { stopAt: seconds(2) }).pausedUntil).toBe(seconds(2));
});
