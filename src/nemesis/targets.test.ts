import { describe, expect, test } from 'vitest';
import { nodeNames, type NodeId } from '../core/ids.ts';
import type { Fault } from '../environments/faults.ts';
import { follower, leader, makeView } from './testing/view.ts';
import { anyNode, choose, describeNodes, overlap, primary, untouchedBy } from './targets.ts';

describe('the primary', () => {
  test('is the leader of the highest term', () => {
    const view = makeView(5, { inspections: { n1: leader(3), n2: follower, n4: leader(7), n5: leader(5) } });

    expect(primary(view)).toBe('n4');
    expect(choose('primary', view, view.nodes)).toEqual(['n4']);
  });

  test('is the node that claims to lead, under any role name', () => {
    const view = makeView(3, {
      inspections: {
        n1: leader(3),
        n2: { role: 'head', term: 4, leads: true },
        n3: { role: 'leader', term: 9, leads: false },
      },
    });

    expect(primary(view)).toBe('n2');
  });

  test('is null if no node claims to lead, in which case choose picks a random node', () => {
    const chosen = Array.from({ length: 60 }, (_, seed) => {
      const view = makeView(3, { seed, inspections: { n1: follower } });
      expect(primary(view)).toBe(null);
      return choose('primary', view, view.nodes)?.[0];
    });

    expect(new Set(chosen)).toEqual(new Set(['n1', 'n2', 'n3']));
  });

  test('is not replaced by another node if it is unavailable', () => {
    const view = makeView(3, { inspections: { n1: leader(1) } });

    expect(choose('primary', view, ['n2', 'n3'] as NodeId[])).toBe(null);
  });
});

test.for([
  ['one', [1, 1, 1, 1, 1]],
  ['minority', [null, null, 1, 1, 2]],
  ['majority', [1, 2, 2, 3, 3]],
  ['all', [1, 2, 3, 4, 5]],
] as const)('%s selects these counts out of 1, 2, 3, 4 and 5 nodes: %o', ([name, sizes]) => {
  expect([1, 2, 3, 4, 5].map((count) => choose(name, makeView(count), nodeNames(count))?.length ?? null)).toEqual(
    sizes,
  );
});

test('choose returns null rather than a smaller set if too few nodes are available', () => {
  const view = makeView(5);
  const two = view.nodes.slice(0, 2);

  expect(choose('minority', view, two)).toEqual(two);
  expect(choose('majority', view, two)).toBe(null);
  expect(choose('all', view, view.nodes.slice(1))).toBe(null);
  expect(choose('one', view, [])).toBe(null);
});

test('untouchedBy considers only faults of the given kinds', () => {
  const [n1, n2, n3, n4] = nodeNames(4) as [NodeId, NodeId, NodeId, NodeId];
  const view = makeView(4, {
    active: [
      { kind: 'kill', nodes: [n1] },
      { kind: 'pause', nodes: [n2] },
      { kind: 'partition', cut: [[n3, n4]] },
    ],
  });

  expect(untouchedBy(['kill', 'pause'], view)).toEqual([n3, n4]);
  expect(untouchedBy(['kill'], view)).toEqual([n2, n3, n4]);
});

describe('anyNode', () => {
  const chosen = (active: readonly Fault[]): Record<string, number> => {
    const counts: Record<string, number> = {};
    for (let seed = 0; seed < 1000; seed++) {
      const node = anyNode(makeView(5, { seed, active }));
      counts[node] = (counts[node] ?? 0) + 1;
    }
    return counts;
  };

  test('is uniform if there are no faults or most nodes are affected', () => {
    const most: Fault = { kind: 'pause', nodes: nodeNames(3) };

    for (const counts of [chosen([]), chosen([most])])
      expect(Object.values(counts).map((count) => Math.round(count / 100))).toEqual([2, 2, 2, 2, 2]);
  });

  test('favors the nodes of a fault that affects a minority', () => {
    const { n2 = 0, ...rest } = chosen([{ kind: 'pause', nodes: nodeNames(2).slice(1) }]);

    expect(n2).toBeGreaterThan(500);
    expect(Object.keys(rest).toSorted()).toEqual(['n1', 'n3', 'n4', 'n5']);
  });
});

test.for([
  ['n1', 'n1', true],
  ['n1', 'n1 n2 n3 n4 n5', true],
  ['n1 n2', 'n2', true],
  ['n1', 'n2', false],
  ['n1 n2', 'n2 n3', false],
  ['n1 n2 n3', 'n1 n2 n3', false],
  ['', 'n1', false],
] as const)('"%s" and "%s" overlap in a cluster of five: %s', ([one, other, expected]) => {
  const named = (text: string): NodeId[] => text.split(' ').filter((name) => name !== '') as NodeId[];

  expect([overlap(named(one), named(other), 5), overlap(named(other), named(one), 5)]).toEqual([expected, expected]);
});

test('the description marks the primary', () => {
  const view = makeView(3, { inspections: { n2: leader(1) } });

  expect(describeNodes(view.nodes, view)).toBe('n1 n2 (primary) n3');
});
