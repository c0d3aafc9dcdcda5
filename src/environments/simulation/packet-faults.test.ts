import { expect, test } from 'vitest';
import { clusterFixture, ok } from '../../../tests/contract/test-cluster.ts';
import { type NodeId, nodeNames } from '../../core/ids.ts';
import { milliseconds } from '../../core/time.ts';
import type { Fault } from '../faults.ts';
import { simulation } from './simulation.ts';

const [n1, n2] = nodeNames(2) as [NodeId, NodeId];

const { deploy, run } = clusterFixture(() => {
  const environment = simulation({ yieldEvery: 1 });
  const networkProfile = { delay: [milliseconds(1), milliseconds(200)], slowShare: 0 } as const;
  return { ...environment, deploy: (given, signal) => environment.deploy({ ...given, networkProfile }, signal) };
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
