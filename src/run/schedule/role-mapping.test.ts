import { expect, test } from 'vitest';
import { type NodeId, nodeNames } from '../../core/ids.ts';
import { instant, milliseconds, seconds } from '../../core/time.ts';
import type { Fault } from '../../environments/faults.ts';
import { type RecordedFault, RoleMapping } from './role-mapping.ts';
import { nemesis, run } from './testing/schedule-run.ts';
import { follower, leader, makeView, member } from '../../nemesis/testing/view.ts';

const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];

const isolation = (node: NodeId, rest: readonly NodeId[]): Fault => ({
  kind: 'partition',
  cut: rest.flatMap((other) => [[node, other] as const, [other, node] as const]),
});
const isolateLeader: RecordedFault = {
  fault: isolation(n3, [n1, n2]),
  targets: 'n3 (primary) | n1 n2',
  nodes: [n3],
  variant: 'primary',
  primary: n3,
};
const kill = (node: NodeId, primary: NodeId): RecordedFault => ({
  fault: { kind: 'kill', nodes: [node] },
  targets: node === primary ? `${node} (primary)` : node,
  nodes: [node],
  variant: 'one',
  primary,
});
const ledBy = (node: NodeId, ...active: Fault[]) =>
  makeView(3, { inspections: { n1: follower, n2: follower, n3: follower, [node]: leader(2) }, active });

test('a fault that hit the leader hits the current leader', () => {
  expect(new RoleMapping().apply(isolateLeader, ledBy(n1))).toEqual({
    fault: isolation(n1, [n3, n2]),
    targets: 'n1 (primary) | n3 n2',
    nodes: [n1],
  });
});

test('a fault that hit a follower spares the current leader', () => {
  expect(new RoleMapping().apply(kill(n1, n3), ledBy(n1)).targets).toBe('n3');
});

test('without a leader, earlier swaps remain and no node is called the primary', () => {
  const mapping = new RoleMapping();
  mapping.apply(isolateLeader, ledBy(n1));
  expect(mapping.apply(kill(n3, n3), makeView(3)).targets).toBe('n1');
});

test('nodes are swapped during a fault only if that fault stays the same', () => {
  const active = isolateLeader.fault;
  expect(new RoleMapping().apply(kill(n1, n1), ledBy(n2, active)).targets).toBe('n2 (primary)');
  expect(new RoleMapping().apply(kill(n1, n1), ledBy(n3, active)).targets).toBe('n1');
});

test('a fault aimed at a named role hits the node with that role', () => {
  const recorded = { ...kill(n3, n1), variant: 'tail', targets: 'n3 (tail)' };
  const view = makeView(3, { inspections: { n1: leader(1), n2: { role: 'tail' } } });
  expect(new RoleMapping().apply(recorded, view).targets).toBe('n2 (tail)');
  expect(new RoleMapping().apply(recorded, ledBy(n1)).targets).toBe('n3');
});

test.each([
  ['respond', milliseconds(1), 1001],
  ['never respond', null, 1500],
])('a scheduled fault starts after the inspection if the nodes %s', (_name, inspect, startMs) => {
  const script = () => [{ ...kill(n1, n1), nemesis: 'a', at: instant(seconds(1)), until: instant(seconds(3)) }];
  const { faults } = run({ nemeses: [nemesis('a', ['one'])], script, matchesRoles: true, inspect, stopAt: seconds(9) });
  expect(faults.map(({ targets, startAt, endAt }) => [targets, startAt, endAt])).toEqual([
    ['n1', milliseconds(startMs), seconds(3)],
  ]);
});

test('the primary of a group is replaced by the current primary of the same group', () => {
  const view = makeView(3, {
    inspections: { n1: member('a', true, 9), n2: member('b', true), n3: member('b', false) },
  });
  const planned = new RoleMapping().apply({ ...isolateLeader, targets: 'n3 (primary of b) | n1 n2' }, view);

  expect(planned).toMatchObject({ nodes: ['n2'], targets: 'n2 (primary of b) | n1 n3' });
});
