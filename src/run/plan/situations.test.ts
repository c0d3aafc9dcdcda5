import { expect, test } from 'vitest';
import { nodeNames } from '../../core/ids.ts';
import { seeded } from '../../core/random.ts';
import { noLimits, largestConnectedGroup } from '../../nemesis/bounds.ts';
import type { Nemesis } from '../../nemesis/nemesis.ts';
import { minorityAway, noMajority, oneDown } from './situations.ts';

/** Returns the size of the largest connected component, for several faults of the situation. */
function largest(situation: Nemesis, count: number): readonly number[] {
  const nodes = nodeNames(count);
  return [1, 2, 3, 4].map((seed) => {
    const view = { nodes, inspections: new Map(), active: [], random: seeded(seed), assumes: noLimits };
    const planned = situation.variants[0]?.plan(view);
    return planned ? largestConnectedGroup([planned.fault], nodes).length : Number.NaN;
  });
}

const counts = [3, 4, 5, 6, 7];

test('minority-away leaves a bare majority', () => {
  for (const count of counts) {
    const rest = Math.floor(count / 2) + 1;
    expect([count, largest(minorityAway, count)]).toEqual([count, [rest, rest, rest, rest]]);
  }
});

test('no-majority leaves no side with more than half of the nodes', () => {
  for (const count of counts)
    for (const size of largest(noMajority, count)) expect(2 * size).toBeLessThanOrEqual(count);
});

test('one-down leaves the other nodes connected', () => {
  for (const count of counts) expect(new Set(largest(oneDown, count))).toEqual(new Set([count - 1]));
});

test('different seeds target different nodes', () => {
  const nodes = nodeNames(5);
  const hit = [1, 2, 3, 4, 5, 6].map((seed) => {
    const view = { nodes, inspections: new Map(), active: [], random: seeded(seed), assumes: noLimits };
    return oneDown.variants[0]?.plan(view)?.targets;
  });
  expect(new Set(hit).size).toBeGreaterThan(2);
});
