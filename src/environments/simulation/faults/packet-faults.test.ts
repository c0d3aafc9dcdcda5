import { expect, test } from 'vitest';
import { clusterFixture, ok } from '../../../../tests/contract/test-cluster.ts';
import { type NodeId, nodeNames } from '../../../core/ids.ts';
import { milliseconds, seconds } from '../../../core/time.ts';
import type { Fault } from '../../faults.ts';
import { simulation } from '../simulation.ts';

const [n1, n2] = nodeNames(2) as [NodeId, NodeId];

const { deploy, run } = clusterFixture(() => {
  const environment = simulation({ yieldEvery: 1 });
  const networkProfile = { delay: [milliseconds(1), milliseconds(200)], slowShare: 0 } as const;
  return {
    ...environment,
    deploy: (given, signal) => environment.deploy({ ...given, networkProfile, quickChecks: true }, signal),
  };
});

test.each([100, 250])('reordering within %d ms is confirmed if normal delays vary by 199 ms', async (within) => {
  const weather = { type: 'reorder', share: 0.25, within: milliseconds(within) } as const;
  const fault: Fault = { kind: 'packets', links: [[n1, n2]], weather };
  await run(await deploy(), async (driver) => {
    const { id, result } = await driver.inject(fault);
    expect(result).toEqual(ok(/^\d+ of \d+ probes exceeded the normal delay \(before: 0 of \d+\)$/));
    expect(await driver.heal(id)).toEqual(ok(/^0 of \d+ probes exceeded the normal delay after healing$/));
  });
});

const slowLink = (link: readonly [NodeId, NodeId]): Fault => ({
  kind: 'packets',
  links: [link],
  weather: { type: 'delay', delay: seconds(30), jitter: seconds(0) },
});

test.each<Fault>([{ kind: 'partition', cut: [[n1, n2]] }, slowLink([n1, n2])])(
  'the healing of a fault of the kind $kind is confirmed in time, although another link has a long delay',
  async (fault) => {
    const cluster = await deploy();
    await run(cluster, async (driver) => {
      await driver.inject(slowLink([n2, n1]));
      const { id } = await driver.inject(fault);
      const start = cluster.world.now();
      expect(await driver.heal(id)).toEqual(ok(/^1 of 1 links deliver again$|^probes take/));
      expect(cluster.world.now() - start).toBeLessThan(seconds(25));
    });
  },
);
