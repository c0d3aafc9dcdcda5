/** The part of the contract that `npm test` checks. `npm run test:slow` checks all of it. */
import { expect, test } from 'vitest';
import type { NodeId } from '../../src/core/ids.ts';
import { nodeNames } from '../../src/core/ids.ts';
import type { Environment } from '../../src/environments/environment.ts';
import { ok, clusterFixture } from './test-cluster.ts';

const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];

export function shortContract(name: string, environment: () => Environment): void {
  const { deploy, run } = clusterFixture(environment);

  test(`in the ${name} environment, nodes store values and a partition is confirmed and healed`, async () => {
    await run(await deploy(), async (driver) => {
      expect(await driver.request(n1, { type: 'enter', key: 'k', value: 7 })).toMatchObject({ type: 'enter_ok' });
      expect(await driver.peek(n1, 'k')).toEqual({ ok: true, value: 7 });
      await driver.connected();
      const { id, result } = await driver.inject({ kind: 'partition', cut: [[n1, n2]] });
      expect(result).toEqual(ok(/^1 of 1 cut links dropped .*; 5 of 5 open links delivered/));
      expect(await driver.reachedFrom(n1)).toEqual([n3]);
      expect(await driver.heal(id)).toEqual(ok(/^1 of 1 links deliver again/));
      expect(await driver.reachedFrom(n1)).toEqual([n2, n3]);
    });
  });
}
