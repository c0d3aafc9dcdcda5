import { expect, test } from 'vitest';
import { milliseconds, seconds } from '../core/time.ts';
import type { Nemesis } from './nemesis.ts';
import { nemesis, run } from './testing/schedule-run.ts';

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
  (_, count) => ({ at: milliseconds(20 * count), f: 'write', key: 'k', result: 'changed' }) as const,
);
const shifted = (seed: number, more: Partial<Parameters<typeof run>[0]> = {}, functions = ['write']) =>
  run({
    nemeses: [sidelining, striking],
    strikes: { pace: seconds(1), within: seconds(200), shifts: { moves: 30, functions } },
    stopAt: seconds(200),
    served: writes,
    seed,
    ...more,
  });

test('one of three nodes is away at a time, mostly another one than before', () => {
  let [same, all] = [0, 0];
  for (const seed of seeds) {
    const away = shifted(seed).faults.filter(({ variant }) => variant === 'sideline');
    for (const [index, { nodes, beginAt }] of away.entries()) {
      const before = away[index - 1];
      expect(nodes).toHaveLength(1);
      expect(before?.endAt ?? 0).toBeLessThanOrEqual(beginAt + milliseconds(5));
      if (before?.endAt !== beginAt) continue;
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
    const alone = shifted(seed, { served: [] }).finishedAt ?? 0;
    expect(shifted(seed, { moment: milliseconds(10) }).finishedAt).toBeLessThan(alone / 2);
  }
});

test('clients work at their own rate before the first move, and are called until the last one is over', () => {
  for (const seed of seeds) {
    const { summoned, faults, finishedAt, silentUntil } = shifted(seed, { stopAt: seconds(190) });
    expect(summoned.length).toBeGreaterThan(30);
    expect(summoned[0]?.at).toBeGreaterThanOrEqual(writes[5]?.at ?? Infinity);
    expect(summoned.at(-1)?.at).toBeLessThanOrEqual(finishedAt ?? 0);
    expect(faults.at(-1)?.beginAt).toBeLessThanOrEqual(finishedAt ?? 0);
    expect(silentUntil).toBe(seconds(190));
  }
});

test('the first move waits for every function, but not for one that never comes', () => {
  const firstWith = (served: NonNullable<Parameters<typeof run>[0]['served']>): number =>
    Math.min(...seeds.map((seed) => shifted(seed, { served }, ['write', 'cas']).faults[0]?.beginAt ?? 0)) / 1e9;
  expect(firstWith([...writes, { at: milliseconds(510), f: 'cas', key: 'k', result: 'changed' }])).toBeCloseTo(0.51);
  expect(firstWith(writes)).toBeCloseTo(0.78);
});

test('no more nodes are away than the claims assume', () => {
  for (const seed of seeds) {
    const { faults } = shifted(seed, { assumes: { maxDown: 1, maxDrift: null } });
    const downAt = (at: number): number =>
      new Set(faults.flatMap(({ beginAt, endedAt, nodes }) => (beginAt <= at && at < (endedAt ?? 0) ? nodes : [])))
        .size;
    expect(Math.max(...faults.map(({ beginAt }) => downAt(beginAt)))).toBe(1);
  }
});

test('a stop in the middle leaves no client silent', () => {
  for (const seed of seeds) expect(shifted(seed, { stopAt: seconds(2) }).silentUntil).toBe(seconds(2));
});
