import { expect, test } from 'vitest';
import { type Duration, milliseconds, seconds } from '../../core/time.ts';
import { nemesis, nodes, run } from './testing/schedule-run.ts';
import type { Nemesis } from '../../nemesis/nemesis.ts';

const pace = seconds(1);

/** Returns a nemesis whose short faults pause their target node. */
const pausing = (name: string): Nemesis => ({
  ...nemesis(name, ['only']),
  shortFault: (node) => ({ fault: { kind: 'pause', nodes: [node] }, targets: node, nodes: [node] }),
});
const seeds = Array.from({ length: 50 }, (_, seed) => seed);
const runBursts = (seed: number, more: Partial<Parameters<typeof run>[0]> = {}) =>
  run({
    nemeses: [pausing('a'), pausing('b')],
    shortFaults: { pace, within: seconds(20) },
    stopAt: seconds(30),
    seed,
    ...more,
  });

test('faults are short, eventually target every node, and stop in time for a fault-free period', () => {
  const targeted = new Set<string>();
  for (const seed of seeds) {
    const { faults, doneTimes } = runBursts(seed);
    expect(faults.length).toBeGreaterThan(3);
    expect(doneTimes).toBe(1);
    for (const { nodes: some, startAt, endAt, healed, variant } of faults) {
      for (const node of some) targeted.add(node);
      expect(variant).toBe('strike');
      expect(startAt).toBeLessThan(seconds(20));
      expect((endAt ?? 0) - startAt).toBeLessThanOrEqual(5 * pace + milliseconds(5));
      expect(healed).not.toBeNull();
    }
  }
  expect([...targeted].toSorted()).toEqual([...nodes]);
});

test('every nemesis has a turn before any nemesis has a second one', () => {
  for (const seed of seeds) {
    const names = runBursts(seed).faults.map(({ nemesis: name }) => name);
    expect(new Set(names.slice(0, 2))).toEqual(new Set(['a', 'b']));
  }
});

test('faults overlap in some runs and not in others', () => {
  const overlaps = seeds.map((seed) => {
    const { faults } = runBursts(seed);
    return faults.some((one) =>
      faults.some((other) => other.startAt > one.startAt && other.startAt < (one.endAt ?? 0)),
    );
  });
  expect(new Set(overlaps)).toEqual(new Set([true, false]));
});

test('overlapping faults stay within the assumptions', () => {
  const together: number[] = [];
  for (const seed of seeds) {
    const { faults } = runBursts(seed, { assumes: { maxDown: 1, maxDrift: null } });
    for (const one of faults) {
      const active = faults.filter(({ startAt, endedAt }) => startAt <= one.startAt && one.startAt < (endedAt ?? 0));
      together.push(new Set(active.flatMap(({ nodes: some }) => some)).size);
    }
  }
  expect(Math.max(...together)).toBe(1);
});

test('some faults wait for a node input, start as soon as it occurs, and favor its node', () => {
  const counts = (inputDelay: Duration | null) => {
    const faults = seeds.flatMap((seed) => runBursts(seed, { inputDelay }).faults);
    const atFirst = faults.filter(({ targets }) => targets === nodes[0]).length;
    return { all: faults.length, fraction: atFirst / faults.length };
  };
  const never = counts(null);
  const soon = counts(milliseconds(20));
  expect(soon.all).toBeGreaterThan(1.2 * never.all);
  expect(soon.fraction).toBeGreaterThan(never.fraction + 0.05);
});

test('some runs have a background fault, which ends before the bursts do', () => {
  const withBackground: Nemesis = {
    ...pausing('a'),
    background: ({ nodes: all }) => ({ fault: { kind: 'pause', nodes: all }, targets: 'all', nodes: all }),
  };
  const ends = seeds.map((seed) => {
    const { faults } = runBursts(seed, { nemeses: [withBackground] });
    const background = faults.filter(({ variant }) => variant === 'background');
    expect(background.length).toBeLessThanOrEqual(1);
    return background[0]?.endAt ?? null;
  });
  const some = ends.filter((end) => end !== null);
  expect(some.length).toBeGreaterThan(10);
  expect(some.length).toBeLessThan(40);
  for (const end of some) expect(Math.abs(end - seconds(16))).toBeLessThan(seconds(1));
});

test('a nemesis without short faults keeps its periodic faults', () => {
  const { faults } = runBursts(1, { nemeses: [pausing('a'), nemesis('slow', ['only'])], stopAt: seconds(60) });
  const long = faults.filter((fault) => fault.nemesis === 'slow');
  expect(long.length).toBeGreaterThan(0);
  for (const { variant, startedAt, endAt } of long.slice(0, -1)) {
    expect(variant).toBe('only');
    expect((endAt ?? 0) - (startedAt ?? 0)).toBeGreaterThan(5 * pace);
  }
});

test('a script injects exactly its faults at the scripted times, and none after a stop', () => {
  const [n1, n2] = nodes;
  if (n1 === undefined || n2 === undefined) throw new Error('no nodes');
  const fault = (node: typeof n1, at: number, until: number) => ({
    nemesis: 'a',
    variant: 'scheduled',
    fault: { kind: 'pause', nodes: [node] } as const,
    targets: node,
    nodes: [node],
    at: seconds(at),
    until: seconds(until),
  });
  const script = [fault(n2, 4, 8), fault(n1, 1, 5), fault(n1, 20, 40), fault(n2, 50, 60)];
  const { faults } = run({ nemeses: [pausing('a')], script: () => script as never, stopAt: seconds(30) });
  expect(faults.map(({ targets, startAt, endAt }) => [targets, startAt, endAt])).toEqual([
    ['n1', seconds(1), seconds(5)],
    ['n2', seconds(4), seconds(8)],
    ['n1', seconds(20), seconds(30)],
  ]);
});
