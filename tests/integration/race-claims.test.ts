/** The workload `races` refuses a claim that it would pass without checking. */
import { expect, test } from 'vitest';
import { simulated } from '../../src/campaigns/environments.ts';
import { planTest } from '../../src/campaigns/run-test.ts';
import { catalogue as builtIn } from '../../src/catalogue/built-in.ts';
import { stores } from '../../systems/stores/index.ts';

const catalogue = { ...builtIn, systems: stores };

const plan = (system: string, claim: string, nodeCount: number) => () =>
  planTest({ request: { system, claim, nodeCount, workload: 'races', seed: 1 }, chosen: simulated(), catalogue }, 1);

test.each([
  ['postgres', 'linearizable', 1, 'use --claim strict-serializable'],
  ['postgres', 'strict-serializable', 2, 'on several nodes'],
  ['postgres', 'read-committed', 1, 'select it with --set level'],
  ['redis', 'linearizable', 2, 'on several nodes'],
  ['redis', 'snapshot-isolation', 1, 'except for SQL'],
  ['etcd', 'sequential', 3, 'compares each race with serial orders'],
])('%s with the claim %s on %i nodes is refused', (system, claim, nodeCount, reason) => {
  expect(plan(system, claim, nodeCount)).toThrow(reason);
});

test.each([
  ['postgres', 'strict-serializable', 1],
  ['postgres', 'snapshot-isolation', 2],
  ['postgres', 'serializable', 2],
  ['redis', 'linearizable', 1],
  ['etcd', 'linearizable', 3],
])('%s with the claim %s on %i nodes is planned', (system, claim, nodeCount) => {
  expect(plan(system, claim, nodeCount)).not.toThrow();
});
