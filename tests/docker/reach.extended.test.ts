/** Tests engines whose container addresses are unreachable, as in a virtual machine or on another host. */
import { createServer, connect, type AddressInfo, type Socket } from 'node:net';
import { describe, expect, test, vi } from 'vitest';
import type { NodeId } from '../../src/core/ids.ts';
import { nodeNames } from '../../src/core/ids.ts';
import { openDocker } from '../../src/environments/docker/docker.ts';
import { type Engine, requireEngine } from '../../src/environments/container-engine/engine.ts';
import { Sidecar } from '../../src/environments/docker/sidecar/sidecar.ts';
import { TunnelListener } from '../../src/environments/docker/sidecar/tunnel-listener.ts';
import type { Environment } from '../../src/environments/environment.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { type TestCluster, clusterFixture } from '../contract/test-cluster.ts';
import { ledger } from '../fixtures/ledger.ts';
import { ledgerNode } from '../local/programs.ts';
import { engine as possibleEngine, whyNoEngine } from './engine.ts';
import { failuresOf } from '../../src/environments/testing/failures.ts';

const engine = possibleEngine as Engine;
const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];

let environment: Environment;
const { deploy, run } = clusterFixture(() => environment);

async function everythingWorks(testCluster: TestCluster): Promise<void> {
  await testCluster.connected();
  expect(await testCluster.request(n1, { type: 'enter', key: 'k', value: 'x'.repeat(100_000) })).toMatchObject({
    type: 'enter_ok',
  });
  const { id, result } = await testCluster.inject({ kind: 'partition', cut: [[n1, n2]] });
  expect(result).toMatchObject({ ok: true });
  expect(await testCluster.reachedFrom(n1)).toEqual([n3]);
  expect(await testCluster.heal(id)).toMatchObject({ ok: true });
  const open = testCluster.request(n1, { type: 'never' });
  await testCluster.sleep(100);
  const kill = await testCluster.inject({ kind: 'kill', nodes: [n1] });
  // The relay accepted the connection, so it is unknown whether it forwarded the request.
  expect(await open).toBe('undeliverable after');
  expect(await testCluster.request(n1, { type: 'drawn' })).toMatch(/^undeliverable/);
  expect(await testCluster.heal(kill.id)).toMatchObject({ ok: true });
  expect(await testCluster.peek(n1, 'k')).toEqual({ ok: true, value: 'x'.repeat(100_000) });
}

describe('clients connect to the nodes', needs(whyNoEngine), () => {
  test.each(['published', 'tunnels'] as const)('with reach %s', async (reach) => {
    environment = await openDocker(engine, ledgerNode, { reach });
    await run(await deploy(), everythingWorks);
  });

  test('through tunnels that are closed if the deployment is aborted while they are opened', async () => {
    environment = await openDocker(engine, ledgerNode, { reach: 'tunnels' });
    const abort = new AbortController();
    const listeners: TunnelListener[] = [];
    const open = TunnelListener.open.bind(TunnelListener);
    using closing = vi.spyOn(Sidecar.prototype, 'close');
    using spy = vi.spyOn(TunnelListener, 'open');
    spy.mockImplementation(async (sidecar, port) => {
      abort.abort(new Error('enough'));
      // Wait until the cleanup has closed the first sidecar, and with it the existing listeners.
      await expect.poll(() => closing.mock.calls.length).toBeGreaterThan(0);
      const listener = await open(sidecar, port);
      listeners.push(listener);
      return listener;
    });
    const options = { bug: null, values: {} };
    const deployment = { system: ledger, options, bug: null, nodes: nodeNames(3), seed: 1, directory: null };
    await expect(environment.deploy(deployment, abort.signal)).rejects.toThrow('enough');
    expect(listeners.length).toBeGreaterThan(0);
    // A closed listener reports port 1.
    expect(new Set(listeners.map(({ address }) => 'port' in address && address.port))).toEqual(new Set([1]));
  });

  test('on an engine that is reached over TCP', async () => {
    const sockets = new Set<Socket>();
    const path = engine.facts.endpoint.replace('unix://', '');
    // This relay stands in for the network connection to the engine's host.
    const relay = createServer((inbound) => {
      const outbound = connect(path);
      for (const socket of [inbound, outbound]) {
        sockets.add(socket);
        socket.on('error', () => {});
      }
      inbound.pipe(outbound).pipe(inbound);
    });
    await new Promise<void>((resolve) => relay.listen({ host: '127.0.0.1', port: 0 }, resolve));
    try {
      const { port } = relay.address() as AddressInfo;
      const far = await requireEngine({ variables: { DOCKER_HOST: `tcp://127.0.0.1:${port}` } });
      expect(far.facts.remote).toBe(true);
      environment = await openDocker(far, ledgerNode, { reach: 'tunnels' });
      const cluster = await deploy();
      try {
        await run(cluster, everythingWorks);
        relay.close();
        for (const socket of sockets) socket.destroy();
        await expect.poll(() => failuresOf(cluster)).toHaveLength(3);
        expect(failuresOf(cluster).toSorted()[0]).toContain(`${port} stopped responding`);
        expect(cluster.findings()).toEqual([]);
      } finally {
        // Restore the relay, so that the cluster can be removed.
        if (!relay.listening) relay.listen({ host: '127.0.0.1', port });
        await cluster[Symbol.asyncDispose]();
      }
    } finally {
      relay.close();
      for (const socket of sockets) socket.destroy();
    }
  });
});
