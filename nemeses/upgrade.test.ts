import { expect, test } from 'vitest';
import { type NodeId, nodeNames } from '../src/core/ids.ts';
import { seeded } from '../src/core/random.ts';
import { noLimits } from '../src/nemesis/bounds.ts';
import type { ActiveFault } from '../src/nemesis/nemesis.ts';
import { upgrade } from './upgrade.ts';

const nodes = nodeNames(3);
const [n1, n2, n3] = nodes as [NodeId, NodeId, NodeId];

const next = (upgraded: readonly NodeId[], active: readonly ActiveFault[] = []): readonly NodeId[] | undefined =>
  upgrade.variants[0]?.plan({
    nodes,
    inspections: new Map([[n1, { role: 'leader', leads: true }]]),
    active,
    upgraded: new Set(upgraded),
    random: seeded(1),
    assumes: noLimits,
  })?.nodes;

test('each node is upgraded once, and the leader last', () => {
  expect([next([n2]), next([n3]), next([n2, n3]), next(nodes)]).toEqual([[n3], [n2], [n1], undefined]);
});

test('the leader waits for an old follower that is down', () => {
  expect(next([n2], [{ id: 1, nemesis: 'kill', fault: { kind: 'kill', nodes: [n3] }, nodes: [n3] }])).toBeUndefined();
});
