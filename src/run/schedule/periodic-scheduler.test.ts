import { expect, test, describe } from 'vitest';
import { seeded } from '../../core/random.ts';
import { seconds, instant, type Instant } from '../../core/time.ts';
import type { FaultRecord } from './fault-record.ts';
import type { NemesisVariant, Nemesis, PlannedFault } from '../../nemesis/nemesis.ts';
import { VariantBag } from './periodic-scheduler.ts';
import { run, nemesis, nodes, paused } from './testing/schedule-run.ts';

const variants = ['a', 'b', 'c', 'd'].map((name): NemesisVariant => ({
  name,
  summary: '',
  minimumNodes: 1,
  favoured: name === 'a',
  plan: () => null,
}));

const deal = (bag: VariantBag, possible: (name: string) => boolean = () => true): string | null =>
  bag.deal(({ name }) => (possible(name) ? name : null))?.planned ?? null;

test('a cycle deals the favored variants and then all variants', () => {
  for (let seed = 0; seed < 20; seed++) {
    const bag = new VariantBag(variants, seeded(seed));
    const cycle = Array.from({ length: 5 }, () => deal(bag));

    expect(cycle[0]).toBe('a');
    expect(cycle.slice(1).map(String).toSorted()).toEqual(['a', 'b', 'c', 'd']);
  }
});

test('a variant that could not be planned is dealt as soon as it can be, even after several cycles', () => {
  for (let seed = 0; seed < 20; seed++) {
    const bag = new VariantBag(variants, seeded(seed));
    for (let turn = 0; turn < 4 + seed; turn++) expect(deal(bag, (name) => name !== 'c')).not.toBe('c');

    expect(deal(bag), `seed ${seed}`).toBe('c');
  }
});

test('if nothing can be planned, nothing is dealt and no variant is lost', () => {
  const bag = new VariantBag(variants, seeded(1));
  for (let turn = 0; turn < 100; turn++) expect(deal(bag, () => false)).toBe(null);

  const next = Array.from({ length: 4 }, () => deal(bag));
  expect(next.map(String).toSorted()).toEqual(['a', 'b', 'c', 'd']);
});

/** Counts how often a pause and a removal of the first node were active together. */
function countOverlaps(stopsRemoved: boolean): number {
  let count = 0;
  const always = (name: 'pause' | 'membership'): Nemesis => {
    const plan = (): PlannedFault => {
      const targeted = nodes.slice(0, 1);
      return {
        fault: name === 'pause' ? { kind: name, nodes: targeted } : { kind: name, node: targeted[0]! },
        targets: '',
        nodes: targeted,
      };
    };
    return { name, summary: '', needs: [name], variants: [{ name: 'first', summary: '', minimumNodes: 1, plan }] };
  };
  const active = new Set<number>();
  const { changes } = run({ nemeses: [always('pause'), always('membership')], stopAt: seconds(200), stopsRemoved });
  for (const { change, fault } of changes) {
    if (change === 'ended') active.delete(fault.id);
    else active.add(fault.id);
    if (active.size > 1) count++;
  }
  return count;
}

test('a removed node that is stopped is never paused, because the pause could not be confirmed', () => {
  expect(countOverlaps(false)).toBeGreaterThan(0);
  expect(countOverlaps(true)).toBe(0);
});

describe('a fault that is active when another fault starts', () => {
  const onAll: PlannedFault = { fault: { kind: 'pause', nodes }, targets: 'all', nodes };
  const other: PlannedFault = { ...paused, targets: 'n2', nodes: nodes.slice(1, 2) };
  /**
   * For each fault of `b` that started during a fault of `a`, reports whether the fault of `a` lasted until it ended.
   */
  const outlasts = (a: PlannedFault, b: PlannedFault): Set<boolean> => {
    const pair = [nemesis('a', ['x'], { plan: () => a }), nemesis('b', ['x'], { plan: () => b })];
    const { faults } = run({ nemeses: pair, stopAt: seconds(1000) });
    const of = (name: string) => faults.filter((fault) => fault.nemesis === name && (fault.endAt ?? 0) < seconds(990));
    const ends = (fault: FaultRecord): Instant => fault.endAt ?? instant(0);
    const met = of('a').flatMap((held) =>
      of('b')
        .filter(({ startedAt }) => startedAt !== null && held.startedAt !== null && startedAt > held.startedAt)
        .filter(({ startedAt }) => startedAt !== null && startedAt < ends(held))
        .map((late) => ends(held) >= ends(late)),
    );
    expect(met.length).toBeGreaterThan(5);
    return new Set(met);
  };

  test('is extended until the new fault ends if both target the same minority', () => {
    expect(outlasts(paused, paused)).toEqual(new Set([true]));
    expect(outlasts(onAll, paused)).toEqual(new Set([true]));
  });

  test('is not extended if the faults target different nodes, or both target all nodes', () => {
    expect(outlasts(other, paused)).toEqual(new Set([true, false]));
    expect(outlasts(onAll, onAll)).toEqual(new Set([true, false]));
  });
});
