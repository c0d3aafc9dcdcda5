import { expect, test } from 'vitest';
import { mergeTotals, toTotals } from '../campaigns/seeds/seed-totals.ts';
import { fakeSeedResult } from '../campaigns/testing/seed-results.ts';
import { nodeNames } from '../core/ids.ts';
import type { Test } from '../run/plan/plan.ts';
import { toDefinedStore } from '../store-api/defined-store.ts';
import type { StoreDefinition } from '../store-api/definition.ts';
import { describeReach } from './search-reach.ts';

const totals = [
  fakeSeedResult(1, { leaderChanges: 0 }),
  fakeSeedResult(2, { leaderChanges: 3, proven: { admin: 9 } }),
  fakeSeedResult(3, { provenVariants: { 'pause:thread': 2 } }),
]
  .map(toTotals)
  .reduce(mergeTotals);

function describe(fields: Partial<StoreDefinition>, nodeCount = 3): string {
  const system = toDefinedStore({ name: 'kv', claim: 'linearizable', client: () => ({}), ...fields }).standalone;
  return describeReach({ system, workload: {}, plan: { nodes: nodeNames(nodeCount) } } as Test, totals, true).join(
    '\n',
  );
}

test('counts seeds rather than faults, and names the fields that the definition lacks', () => {
  expect(describe({ converges: false })).toMatchInlineSnapshot(`
    "Of 3 seeds, 2 had a change of leader, 1 a paused thread and 1 an admin call.
    To test more, add to the store's definition:
      status, so that harness sees the leader and aims faults at it
      peek, so that harness compares the replicas at the end of each seed
      admin, so that harness takes snapshots or transfers the leadership around failovers
      members and setMembers, if the store can replace a node, so that harness does so during partitions
      options with explored values, such as a low snapshot threshold, so that short runs reach more code
      anyMajorityServes: true, if any node can lead, so that one that cannot fails the seed"
  `);
});

test('says nothing about a single node', () => {
  expect(describe({}, 1)).toBe('');
});
