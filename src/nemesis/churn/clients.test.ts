import { expect, test } from 'vitest';
import { type NodeId, nodeNames } from '../../core/ids.ts';
import { seeded } from '../../core/random.ts';
import { ChurnClients } from './clients.ts';
import { ClusterView } from './cluster-view.ts';
import { drawChurnProfile } from './profile.ts';
import { follower, leader } from '../testing/view.ts';

const nodes = nodeNames(3);
const [n1, n2, n3] = nodes as [NodeId, NodeId, NodeId];

/** The reads after a write at n2, which has replaced n1 as the leader. */
function witnesses(sidelined: readonly NodeId[], then: (cluster: ClusterView) => void = () => {}): readonly string[] {
  const cluster = new ClusterView(nodes);
  cluster.observe(n1, leader(1));
  cluster.observe(n2, leader(2));
  cluster.observe(n3, follower);
  then(cluster);
  const profile = { ...drawChurnProfile('leaderBased', seeded(1)), readAfterWrite: 0 };
  const calls: string[] = [];
  new ChurnClients(cluster, () => sidelined, profile, seeded(1)).readBack(
    { sendRequest: (node, purpose, key) => void calls.push(`${node} ${purpose} ${key}`) },
    { f: 'write', key: 'k7', node: n2, result: 'write-ok' },
  );
  return calls;
}

test('a write is read at a leader that was replaced, for as long as it believes that it leads', () => {
  expect(witnesses([n1])).toEqual(['n1 read k7']);
  expect(witnesses([n1], (cluster) => cluster.observe(n1, follower))).toEqual([]);
  expect(witnesses([n1], (cluster) => cluster.forget(n1))).toEqual([]);
});

test('a node that is away is asked only if its role has answered reads', () => {
  expect(witnesses([n3])).toEqual(['n1 read k7']);
  expect(witnesses([n3], (cluster) => cluster.recordRead(n3))).toEqual(['n1 read k7', 'n3 read k7']);
});
