/** Engines whose containers have no reachable addresses: in a virtual machine, or on another machine. */
import { createServer, connect, type AddressInfo, type Socket } from 'node:net';
import { describe, expect, test, vi } from 'vitest';
import type { NodeId } from '../../src/core/ids.ts';
import { nodeNames } from '../../src/core/ids.ts';
import { openDocker } from '../../src/environments/docker/docker.ts';
import { type Engine, requireEngine } from '../../src/environments/docker/engine.ts';
import { Holder } from '../../src/environments/docker/holder/holder.ts';
import { TunnelEntrance } from '../../src/environments/docker/tunnel-entrance.ts';
import type { Environment } from '../../src/environments/environment.ts';
import { type TestCluster, clusterFixture } from '../contract/test-cluster.ts';
import { ledger } from '../fixtures/ledger.ts';
import { ledgerNode } from '../local/programs.ts';
import { engine as possibleEngine } from './engine.ts';

const engine = possibleEngine as Engine;
const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];

let environment: Environment;
const { deploy, run: play } = clusterFixture(() => environment);

async function everythingWorks(stage: TestCluster): Promise<void> {
  await stage.connected();
  expect(await stage.request(n1, { type: 'enter', key: 'k', value: 'x'.repeat(100_000) })).toMatchObject({
    type: 'enter_ok',
  });
  const { id, result } = await stage.inject({ kind: 'partition', cut: [[n1, n2]] });
  expect(result).toMatchObject({ ok: true });
  expect(await stage.reachedFrom(n1)).toEqual([n3]);
  expect(await stage.heal(id)).toMatchObject({ ok: true });
  const open = stage.request(n1, { type: 'never' });
  await stage.sleep(100);
  const kill = await stage.inject({ kind: 'kill', nodes: [n1] });
  // The relay has accepted the connection, so it is unknown whether a request was passed on.
  expect(await open).toBe('undeliverable after');
  expect(await stage.request(n1, { type: 'drawn' })).toMatch(/^undeliverable/);
  expect(await stage.heal(kill.id)).toMatchObject({ ok: true });
  expect(await stage.peek(n1, 'k')).toEqual({ ok: true, value: 'x'.repeat(100_000) });
}

describe.skipIf(possibleEngine === null)('clients come to the nodes', () => {
  test.each(['published', 'tunnels'] as const)('by %s', async (reach) => {
    environment = await openDocker(engine, ledgerNode, { reach });
    await play(await deploy(), everythingWorks);
  });

  test('on ways that are closed when a deployment is aborted while they are made', async () => {
    environment = await openDocker(engine, ledgerNode, { reach: 'tunnels' });
    const abort = new AbortController();
    const entrances: TunnelEntrance[] = [];
    const open = TunnelEntrance.open.bind(TunnelEntrance);
    using closing = vi.spyOn(Holder.prototype, 'close');
    using spy = vi.spyOn(TunnelEntrance, 'open');
    spy.mockImplementation(async (holder, port) => {
      abort.abort(new Error('enough'));
      // Closing the first holder closes its entrances, too.
      await expect.poll(() => closing.mock.calls.length).toBeGreaterThan(0);
      const entrance = await open(holder, port);
      entrances.push(entrance);
      return entrance;
    });
    const options = { bug: null, values: {} };
    const deployment = { system: ledger, options, bug: null, nodes: nodeNames(3), seed: 1, directory: null };
    await expect(environment.deploy(deployment, abort.signal)).rejects.toThrow('enough');
    expect(entrances.length).toBeGreaterThan(0);
    // A closed entrance has no port any more.
    expect(new Set(entrances.map(({ address }) => 'port' in address && address.port))).toEqual(new Set([1]));
  });

  test('of an engine that is reached by TCP', async () => {
    const sockets = new Set<Socket>();
    const path = engine.facts.endpoint.replace('unix://', '');
    // Simulates the connection to the engine's machine.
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
        await play(cluster, everythingWorks);
        relay.close();
        for (const socket of sockets) socket.destroy();
        await expect.poll(() => cluster.failures?.()).toHaveLength(3);
        expect(cluster.failures?.().toSorted()[0]).toBe(
          `The engine at tcp://127.0.0.1:${port} does not answer any more: the connection to the network holder of n1 broke.`,
        );
        expect(cluster.findings()).toEqual([]);
      } finally {
        // Restored, so that everything can be removed.
        if (!relay.listening) relay.listen({ host: '127.0.0.1', port });
        await cluster[Symbol.asyncDispose]();
      }
    } finally {
      relay.close();
      for (const socket of sockets) socket.destroy();
    }
  });
});
