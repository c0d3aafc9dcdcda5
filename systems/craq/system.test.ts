import { expect, test } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import type { NodeId } from '../../src/core/ids.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import type { RequestBody } from '../../src/protocol/wire.ts';
import { parseSettings } from './settings.ts';
import { craq } from './system.ts';
import { TestCluster } from './testing/cluster.ts';

const nodes = nodeNames(5);

const given = (values: SystemOptions['values']) => ({ bug: null, values });

const claimed = (values: SystemOptions['values']) => craq.claims(given(values), nodes)[0];

test('craq claims linearizability under bounded clock drift, and progress while a majority is healthy', () => {
  const claim = claimed({});

  expect(claim).toMatchObject({ model: 'linearizable', assumes: { maxDrift: 0.05 } });
  expect(claim?.live(nodes.slice(0, 3), nodes)).toEqual(['read', 'write', 'cas']);
  expect(claim?.live(nodes.slice(0, 2), nodes)).toEqual([]);
  expect(claim?.live(nodes.slice(0, 2), nodes.slice(0, 4))).toEqual([]);
  expect(claimed({ reads: 'tail', maxDrift: 0.2 })).toMatchObject({
    model: 'linearizable',
    assumes: { maxDrift: 0.2 },
  });
  expect(claimed({ reads: 'eventual' })?.model).toBe('eventual');
  expect(claimed({ maxSessions: 23 })?.live(nodes, nodes)).toEqual(['read']);
});

test('inconsistent timeouts are rejected with an explanation', () => {
  expect(() => claimed({ lease: 100 })).toThrow(
    'craq: heartbeat must be shorter than lease, or leases would expire before they are renewed.',
  );
  expect(() => claimed({ heartbeat: 550 })).toThrow('raft: heartbeat must be shorter than electionMin');
});

test('the recovery bound follows from the timeouts, and is omitted if slow replies can exceed them', () => {
  const within = (values: SystemOptions['values']) => (claimed(values)?.recoversWithin ?? Number.NaN) / 1e9;

  expect(within({})).toBeCloseTo(30 + 20 * (1 + 1.05 / 0.95), 6);
  expect(within({ lease: 199 })).toBeNaN();
  expect(within({ failureTimeout: 100 })).toBeNaN();
});

test('the manager outwaits any lease under the maximum clock drift', () => {
  for (const maxDrift of [0, 0.01, 0.2, 0.5]) {
    const { lease, leaseExpiryWait: leaseEnds } = parseSettings(given({ maxDrift }));
    expect(leaseEnds / (1 + maxDrift)).toBeGreaterThanOrEqual(lease / (1 - maxDrift));
  }
});

test('explored option values change neither the claimed model nor the liveness claims', () => {
  for (const { name, explored = [] } of craq.options)
    for (const value of explored) {
      const claim = claimed({ [name]: value });
      expect([name, value, claim?.model]).toEqual([name, value, 'linearizable']);
      expect(claim?.recoversWithin).toBeDefined();
      expect(claim?.live(nodes, nodes)).toEqual(['read', 'write', 'cas']);
    }
});

test('every bug uses valid options, so that its control run can use them too', () => {
  const names = craq.options.map(({ name }) => name);
  for (const { options } of craq.bugs) expect(names).toEqual(expect.arrayContaining(Object.keys(options)));
});

test('the membership adapter adds, removes and lists members, and nodes report the declared roles', () => {
  const cluster = new TestCluster();
  cluster.startChain();
  const manager = cluster.manager();
  const ask = (type: 'add' | 'remove'): unknown => {
    const request = cluster.request(manager, craq.membership?.change({ type, node: 'n2' as NodeId }) as RequestBody);
    cluster.advance(1_000);
    return cluster.response(request)?.type;
  };
  const roles = () => nodeNames(3).map((name) => cluster.machine(name).inspect().role);

  expect(roles()).toEqual(craq.roles);
  expect(ask('remove')).toBe('remove_node_ok');
  expect(craq.membership?.members(cluster.machine('n1').inspect())).toEqual(['n1', 'n3']);
  expect(roles()).toEqual(['head', 'removed', 'tail']);
  expect(ask('add')).toBe('add_node_ok');
  expect(craq.membership?.members(cluster.machine('n1').inspect())).toEqual(['n1', 'n3', 'n2']);
  expect(craq.membership?.members({ role: 'unknown' })).toEqual([]);
  expect(cluster.machine('n1').inspect()).toMatchObject({ leads: true, term: 3 });
  expect(cluster.machine('n3').inspect()).toMatchObject({ leads: false, term: 3 });
});

test('the read counters are summarized as percentages', () => {
  expect(craq.figures?.({ readsAtTail: 20, readsClean: 70, readsAsked: 10 })).toMatchInlineSnapshot(`
    [
      "Of 100 reads, 20.0% were served by the tail, 70.0% by other nodes from a clean version, and 10.0% by other nodes after a version query.",
    ]
  `);
  expect(craq.figures?.({})).toEqual([]);
});
