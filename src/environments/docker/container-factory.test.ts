import type Docker from 'dockerode';
import { expect, test } from 'vitest';
import { nodeNames } from '../../core/ids.ts';
import { ContainerFactory } from './container-factory.ts';
import type { RunContext } from './node-containers.ts';
import { createSidecar } from './create-sidecar.ts';

test("creates a node's volume explicitly before mounting it, so that its labels are not dropped", async () => {
  const orders: unknown[] = [];
  const docker = {
    createVolume: async ({ Name, Labels }: Docker.VolumeCreateOptions) => orders.push({ Name, Labels }),
    createContainer: async ({ HostConfig }: Docker.ContainerCreateOptions) => {
      orders.push(HostConfig?.Mounts);
      throw new Error('enough');
    },
  };
  const labels = { 'harness.run': 'r' };
  const parts = { engine: { docker }, images: { holder: 'holder', faketime: null } };
  const deployment = { system: { kind: 'protocol' }, nodes: nodeNames(1) };
  const network = { name: 'network', address: () => '10.0.0.2' };
  const context = { parts, deployment, network: () => network, run: 'r', labels } as unknown as RunContext;
  const [n1 = expect.fail()] = nodeNames(1);
  const settings = await new ContainerFactory(context).prepareSidecar(n1);
  await expect(createSidecar(context, n1, settings)).rejects.toThrow('enough');
  expect(orders).toEqual([
    { Name: 'harness-r-n1', Labels: labels },
    [{ Type: 'volume', Source: 'harness-r-n1', Target: '/data' }],
  ]);
});
