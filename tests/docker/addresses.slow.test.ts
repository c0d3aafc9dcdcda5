/** Tests the addresses that nodes in containers listen on and redirect clients to. */
import { describe, expect, test } from 'vitest';
import { type NodeId, nodeNames } from '../../src/core/ids.ts';
import type { DockerCluster } from '../../src/environments/docker/docker-cluster.ts';
import { openDocker } from '../../src/environments/docker/docker.ts';
import type { Engine } from '../../src/environments/container-engine/engine.ts';
import type { Environment } from '../../src/environments/environment.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { translateAddress } from '../../src/protocol/store-node.ts';
import type { System } from '../../src/protocol/system.ts';
import { toDefinedStore } from '../../src/store-api/defined-store.ts';
import { TestCluster } from '../contract/test-cluster.ts';
import { ledger } from '../fixtures/ledger.ts';
import { listeningSockets } from '../fixtures/listening-sockets.ts';
import { ledgerNode } from '../local/programs.ts';
import { engine as possibleEngine, ledgers, whyNoEngine } from './engine.ts';

const engine = possibleEngine as Engine;
const [n1, n2] = nodeNames(2) as [NodeId, NodeId];

const deploy = (environment: Environment, system: System, nodes: readonly NodeId[]) =>
  environment.deploy(
    { system, options: { bug: null, values: {} }, bug: null, nodes, seed: 1, directory: null },
    new AbortController().signal,
  );

/** A server that redirects every client to the first node. A write makes the node's second program exit. */
const server = `
const [me, first] = process.argv.slice(1);
const [host, port] = me.split(':');
require('node:http').createServer((request, response) => {
  if (request.method === 'PUT') require('node:fs').writeFileSync('/data/exit', '');
  response.end(first);
}).listen(Number(port), host);`;
const agent = `setInterval(() => require('node:fs').existsSync('/data/exit') && process.exit(3), 20);`;

const redirecting = toDefinedStore({
  name: 'redirecting',
  ports: { client: 8080 },
  command: (me, all) => ({
    server: ['node', '-e', server, me.client, all[0]?.client ?? ''],
    agent: ['node', '-e', agent],
  }),
  async client(address) {
    const [host = '', port] = (await (await fetch(address.url)).text()).split(':');
    const announced = { host, port: Number(port) };
    const primary = translateAddress(address, announced);
    const url = `http://${primary.host}:${primary.port}`;
    return {
      announced,
      read: async () => ((await fetch(url)).ok ? primary.host : null),
      write: () => fetch(url, { method: 'PUT' }),
    };
  },
  answeredBy: ({ announced }) => announced,
  claim: 'linearizable',
}).standalone;

describe('a node in a container', needs(whyNoEngine), () => {
  test('listens on its own address', async () => {
    await using cluster = await deploy(ledgers as Environment, ledger, [n1]);
    const sidecar = await engine.docker.getContainer(`harness-${(cluster as DockerCluster).runName}-n1-net`).inspect();
    const host = Object.values(sidecar.NetworkSettings.Networks)[0]?.IPAddress;
    // Ignore the engine's DNS resolver, which listens on loopback.
    const sockets = listeningSockets(sidecar.State.Pid).filter((socket) => !socket.host.startsWith('127.'));
    expect(sockets.toSorted((one, other) => one.port - other.port)).toEqual([
      { host, port: 7000 },
      { host, port: 7001 },
    ]);
  });

  test('can redirect a client through a tunnel, and exits when any of its programs does', async () => {
    const environment = await openDocker(engine, ledgerNode, { reach: 'tunnels' });
    await using cluster = await deploy(environment, redirecting, [n1, n2]);
    const testCluster = new TestCluster(cluster);
    await expect
      .poll(() => testCluster.request(n2, { type: 'read', key: 'k' }))
      .toEqual({ type: 'read_ok', value: '127.0.0.1', answered_by: n1 });
    await testCluster.request(n1, { type: 'write', key: 'k', value: 1 }, 60_000);
    await expect
      .poll(() => cluster.findings()[0]?.text)
      .toMatch(/^n1 exited with code 3: Error: the program agent exited with status 3\./);
  });
});
