import { expect, test } from 'vitest';
import { type NodeId, nodeNames } from '../core/ids.ts';
import { milliseconds } from '../core/time.ts';
import type { Fault, Link, PacketInterference } from '../environments/faults.ts';
import { explainExcess, isMinorityOfEach, keepsMajorities, largestConnectedGroup, noLimits } from './bounds.ts';

const nodes = nodeNames(5);
const [n1, n2, n3] = nodes as [NodeId, NodeId, NodeId];
const kill = (...killed: NodeId[]): Fault => ({ kind: 'kill', nodes: killed });
const links = nodes.filter((node) => node !== n1).map((node): Link => [n1, node]);
const packets = (weather: PacketInterference): Fault => ({ kind: 'packets', links, weather });
const drift = (rate: number, ...of: NodeId[]): Fault => ({ kind: 'clock', nodes: of, skew: { type: 'drift', rate } });
const disk = (type: 'torn' | 'full'): Fault => ({ kind: 'disk', nodes: [n3], trouble: { type } });

test('a node is unreachable if it is killed, paused, removed or cut off, its disk fails, or its frames are held', () => {
  const unreachable = (...active: Fault[]): number => nodes.length - largestConnectedGroup(active, nodes).length;
  expect(unreachable()).toBe(0);
  expect(unreachable(kill(n1, n2), { kind: 'pause', nodes: [n2, n3] })).toBe(3);
  expect(unreachable(disk('torn'))).toBe(1);
  expect(unreachable(disk('full'), { kind: 'membership', node: n2 })).toBe(2);
  expect(unreachable({ kind: 'membership', node: n2, leads: true })).toBe(0);
  expect(unreachable({ kind: 'partition', cut: links })).toBe(1);
  expect(unreachable(packets({ type: 'hold' }), kill(n1))).toBe(1);
});

test('slow disks, packet loss and wrong clocks make no node unreachable', () => {
  const active: Fault[] = [
    { kind: 'disk', nodes, trouble: { type: 'slow', sync: milliseconds(50) } },
    packets({ type: 'loss', share: 0.5 }),
    drift(0.1, n1, n2),
  ];
  expect(largestConnectedGroup(active, nodes)).toEqual(nodes);
});

test('the combined effect of all active faults is compared with the assumptions about nodes and clocks', () => {
  expect(explainExcess({ ...noLimits, maxDown: 2 }, [kill(n1, n2)], nodes)).toBe(null);
  expect(explainExcess({ ...noLimits, maxDown: 1 }, [kill(n1), kill(n2)], nodes)).toMatchInlineSnapshot(
    `"2 nodes were down or cut off at once, and the claim assumes at most 1"`,
  );
  expect(explainExcess({ ...noLimits, maxDrift: 0.01 }, [drift(-0.01, n1), drift(0.01, n2)], nodes)).toBe(null);
  expect(
    explainExcess({ ...noLimits, maxDrift: 0.01 }, [drift(0.01, n1, n2), drift(0.01, n2)], nodes),
  ).toMatchInlineSnapshot(`"a clock drifted by 2.01%, and the claim assumes at most 1%"`);
  expect(explainExcess({ ...noLimits, maxDrift: 0.01 }, [drift(-0.02, n1)], nodes)).toContain('drifted by 2%');
});

test('if no crash is assumed, only kills, stops and failing disks exceed the assumptions', () => {
  const assumes = { ...noLimits, noCrash: true } as const;
  const stop = { kind: 'kill', nodes: [n1], graceful: true } as const;
  const faults = [kill(n1), disk('torn'), disk('full'), stop, { ...stop, upgrade: true } as const];
  expect(faults.map((fault) => explainExcess(assumes, [fault], nodes))).toEqual([
    'a node crashed, and the claim assumes that none does',
    'a node crashed, and the claim assumes that none does',
    'a node had a disk error, and the claim assumes that none does',
    'a node was stopped, and the claim assumes that none restarts',
    'a node was upgraded, and the claim assumes that none restarts',
  ]);
  const active: Fault[] = [
    { kind: 'pause', nodes: [n1] },
    { kind: 'partition', cut: links },
    { kind: 'disk', nodes, trouble: { type: 'slow', sync: milliseconds(50) } },
    drift(0.1, n1),
  ];
  expect(explainExcess(assumes, active, nodes)).toBe(null);
});

test('if no faults are assumed, every fault exceeds the assumptions', () => {
  const assumes = { ...noLimits, noFaults: true } as const;
  const slow: Fault = { kind: 'disk', nodes, trouble: { type: 'slow', sync: milliseconds(50) } };
  const message = 'there was a fault, and the claim assumes that there is none';
  expect([[slow], []].map((active) => explainExcess(assumes, active, nodes))).toEqual([message, null]);
});

test('no fault exceeds noLimits', () => {
  expect(explainExcess(noLimits, [kill(...nodes), drift(5, n1)], nodes)).toBe(null);
});

test('corrupted nodes must be a minority of every replica set, also while a node is removed', () => {
  const sets = [['a', 'b', 'c'], ['d', 'e', 'f', 'g'], ['h']];
  const allowed = (changesMembers: boolean): readonly string[] =>
    ['a', 'd', 'h', 'a d', 'a b', 'd e'].filter((names) => isMinorityOfEach(names.split(' '), sets, changesMembers));
  expect([allowed(false), allowed(true)]).toEqual([['a', 'd', 'a d'], ['d']]);
});

test('during a removal, a majority must be connected both with and without the removed node', () => {
  const active: Fault[] = [{ kind: 'membership', node: n1 }, kill(n2)];
  expect([3, 4, 5].map((count) => keepsMajorities(active, nodeNames(count), []))).toEqual([false, false, true]);
});
