import { expect, test } from 'vitest';
import { nodeNames, type NodeId } from '../src/core/ids.ts';
import { milliseconds } from '../src/core/time.ts';
import type { Fault } from '../src/environments/faults.ts';
import { leader, type ViewOptions, makeView } from '../src/nemesis/testing/view.ts';
import { membership } from './membership.ts';

const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];
const down = (...nodes: NodeId[]): Fault => ({ kind: 'kill', nodes });

const removed = (name: string, nodeCount: number, options: ViewOptions = {}): Set<string> =>
  new Set(
    Array.from({ length: 100 }, (_, seed) => {
      const variant = membership.variants.find((it) => it.name === name);
      const fault = variant?.plan(makeView(nodeCount, { ...options, seed }))?.fault;
      return fault?.kind === 'membership' ? fault.node : 'none';
    }),
  );

/** Returns the planned leadership transfers, as the targets followed by the new leader. */
const transfers = (nodeCount: number, options: ViewOptions): Set<string> =>
  new Set(
    Array.from({ length: 100 }, (_, seed) => {
      const planned = membership.variants
        .find((it) => it.name === 'transfer')
        ?.plan(makeView(nodeCount, { ...options, seed }));
      const fault = planned?.fault;
      return fault?.kind === 'membership' && fault.leads === true ? `${planned?.targets} ${fault.node}` : 'none';
    }),
  );

test('any node can be removed while all nodes are healthy', () => {
  expect(removed('one', 3)).toEqual(new Set(['n1', 'n2', 'n3']));
  expect(removed('primary', 3, { inspections: { n2: leader(1) } })).toEqual(new Set(['n2']));
  expect(removed('primary', 3)).toEqual(new Set(['none']));
});

test('a removal always leaves a healthy majority of the remaining members', () => {
  expect(removed('one', 3, { active: [down(n1)] })).toEqual(new Set(['n1']));
  expect(removed('one', 4, { active: [down(n1)] })).toEqual(new Set(['n1', 'n2', 'n3', 'n4']));
  expect(removed('one', 5, { active: [down(n1, n2)] })).toEqual(new Set(['n1', 'n2']));
});

test('no node is removed without a healthy majority', () => {
  expect(removed('one', 3, { active: [down(n1, n2)] })).toEqual(new Set(['none']));
  expect(removed('one', 5, { active: [down(n1, n2), { kind: 'pause', nodes: [n3] }] })).toEqual(new Set(['none']));
});

test('a removed node is neither removed again nor counted as a member', () => {
  const active: Fault[] = [{ kind: 'membership', node: n3 }];
  expect(removed('one', 5, { active })).toEqual(new Set(['n1', 'n2', 'n4', 'n5']));
  expect(removed('one', 5, { active: [...active, down(n1)] })).toEqual(new Set(['n1', 'n2', 'n4', 'n5']));
});

test('leadership is transferred to any other healthy member that the leader can reach', () => {
  const inspections = { n2: leader(1) };
  expect(transfers(3, { inspections })).toEqual(new Set(['n2 (primary) to n1 n1', 'n2 (primary) to n3 n3']));
  expect(transfers(3, { inspections, active: [down(n1)] })).toEqual(new Set(['n2 (primary) to n3 n3']));
  const out: Fault = { kind: 'membership', node: n1 };
  expect(transfers(3, { inspections, active: [out] })).toEqual(new Set(['n2 (primary) to n3 n3']));
  const slow: Fault = { kind: 'disk', nodes: [n3], trouble: { type: 'slow', sync: milliseconds(500) } };
  expect(transfers(3, { inspections, active: [slow] })).toEqual(new Set(['n2 (primary) to n1 n1']));
});

test('leadership is not transferred if there is no leader or the leader cannot reach a majority', () => {
  expect(transfers(3, {})).toEqual(new Set(['none']));
  expect(transfers(1, { inspections: { n1: leader(1) } })).toEqual(new Set(['none']));
  const inspections = { n2: leader(1) };
  expect(transfers(3, { inspections, active: [down(n2)] })).toEqual(new Set(['none']));
  expect(transfers(3, { inspections, active: [down(n1, n3)] })).toEqual(new Set(['none']));
});

test('the target of a leadership transfer is still a member', () => {
  const active: Fault[] = [{ kind: 'membership', node: n3, leads: true }];
  expect(removed('one', 3, { active })).toEqual(new Set(['n1', 'n2', 'n3']));
});

test('a node is removed by its role only if a healthy majority remains', () => {
  const options = { inspections: { n3: { role: 'tail', term: 1 } } };
  const tail = membership.ofRole?.('tail');

  expect(tail?.plan(makeView(3, options))?.fault).toEqual({ kind: 'membership', node: 'n3' });
  expect(tail?.plan(makeView(3, { ...options, active: [down(n1)] }))).toBeNull();
  expect(tail?.plan(makeView(3))).toBeNull();
});

/** Returns the operator requests that quorum churn sends to a leader with these members. */
const requested = (members: readonly NodeId[], fewest: number, active: readonly Fault[] = []): readonly string[] => {
  const targets = Array.from({ length: 200 }, (_, seed) => {
    const view = makeView(3, { inspections: { n1: leader(1) }, active, seed });
    const support = { members: () => members, fewest };
    const context = { pace: milliseconds(100), variants: [] };
    return membership.churn?.request?.([n2, n3], { ...view, membership: support }, context)?.targets ?? [];
  });
  return [...new Set(targets.flat())].toSorted();
};

test("quorum churn removes members down to the system's minimum, and adds only reachable nodes", () => {
  expect(requested([n1, n2, n3], 2)).toEqual(['remove n2', 'remove n3']);
  expect(requested([n1, n2], 2)).toEqual(['add n3']);
  expect(requested([n1, n2], 1)).toEqual(['add n3', 'remove n2']);
  expect(requested([n1, n2], 2, [down(n3)])).toEqual([]);
});
