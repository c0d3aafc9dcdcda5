/** The workload `commands` in containers, and on a Compose project. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import { NamespaceNetwork, whyNoNamespaces } from '../../src/environments/local/namespace-network.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { startRedis } from '../fixtures/outside-redis.ts';
import { createOutside } from '../fixtures/outside.ts';
import { lists, testCommands } from '../integration/own-commands.ts';
import { TempProject } from '../integration/temp-project.ts';
import { copyExample } from './compose-example.ts';
import { whyNoEngine } from './engine.ts';

/** Without `nodes`, harness finds the nodes by itself. */
function testProject(project: TempProject, services: object, nodes?: string) {
  writeFileSync(project.path('own.yaml'), JSON.stringify({ services }));
  const listed = nodes === undefined ? '' : ` --services ${nodes}`;
  const flags = `--compose own.yaml${listed} --client redis --workload commands --env docker --seed 1`;
  return project.harness('test', ...flags.split(' '), '--nemesis-interval', '0.5', '--set', 'rounds=3');
}

/** Starts a Redis server on a host that containers reach through their gateway. */
async function startOutside() {
  const network = new NamespaceNetwork(nodeNames(1));
  onTestFinished(() => network.close());
  await network.connect();
  const [machine] = network.nodes.values();
  const host = machine!.address;
  await machine!.ip([`route add default via ${host.replace(/\d+$/, '1')}`]);
  return { host, ...(await startRedis(host, (command) => machine!.inside(command))) };
}

describe('the workload commands', needs(whyNoEngine), () => {
  it.each([
    ['none', 0, '10 injected, all confirmed and healed'],
    ['unlogged-sort', 1, 'data changed (list items)'],
    ['crash-at-stop', 1, 'crashed after its stop signal'],
  ])('in containers, with the planted bug %s', async (bug, code, text) => {
    using project = new TempProject();
    const flags = `--env docker --seed 1 --node-count 1 --nemesis-interval 0.5 --set mistake=${bug}`;
    expect(await testCommands(project, lists, flags)).toMatchObject({
      code,
      out: expect.stringContaining(text),
    });
  });

  it.each(['docker', 'sim'])('passes on the Compose project of etcd with --env %s', async (environment) => {
    using project = await copyExample('etcd');
    const command = `test --compose compose.yaml --client etcd --env ${environment} --workload commands --seed 1`;
    const { code, out } = await project.harness(...command.split(' '), '--set', 'rounds=4,burst=40,avoid=kv/txn');
    expect([code, out]).toEqual([0, expect.stringMatching(/Comparisons: [1-9]/)]);
  });

  it('tests a Compose project that seeds its own data', async () => {
    using project = await copyExample('redis-sentinel');
    const image = '${REDIS_IMAGE}';
    const replica = 'redis-server --protected-mode no --dir /data --replicaof db 6379'.split(' ');
    const services = {
      db: {
        image,
        entrypoint: 'redis-server --protected-mode no --appendonly yes --dir /data'.split(' '),
        volumes: ['/data'],
      },
      seed: { image, entrypoint: 'redis-cli -h db set seed 1'.split(' '), depends_on: ['db'], restart: 'on-failure' },
    };
    expect(await testProject(project, services, 'db:6379,seed:job')).toMatchObject({ code: 0 });
    expect(
      await testProject(project, { ...services, copy: { image, entrypoint: replica, volumes: ['/data'] } }),
    ).toMatchObject({
      code: 0,
    });
  });

  it('keeps a service cut off from other hosts when its policy restarts it', needs(whyNoNamespaces()), async () => {
    await using outside = await startOutside();
    using project = await copyExample('redis-sentinel');
    const image = '${REDIS_IMAGE}';
    // The service reports each start to the outside, and exits when the first fault stops the node.
    const relay = `redis-cli -h ${outside.host} -p ${outside.port} incr starts
      until redis-cli -h db ping; do sleep 0.1; done; redis-cli -h db subscribe news`;
    const services = {
      db: {
        image,
        entrypoint: 'redis-server --protected-mode no --appendonly yes --dir /data'.split(' '),
        volumes: ['/data'],
      },
      seed: {
        image,
        entrypoint: 'redis-cli -h db set seed 1'.split(' '),
        depends_on: ['db', 'relay'],
        restart: 'on-failure',
      },
      relay: { image, entrypoint: ['sh', '-c', relay], restart: 'always' },
    };
    const { code, out, err } = await testProject(project, services, 'db:6379,seed:job');
    expect(await outside.send('get', 'starts')).toBe('1');
    expect([code, out + err]).toEqual([0, expect.stringContaining(`${outside.host}:${outside.port} by relay`)]);
  });

  it(
    'blocks a Compose project that forwards to a server outside, even to an empty one',
    needs(whyNoNamespaces()),
    async () => {
      await using outside = await startOutside();
      using project = await copyExample('kv');
      const forward = `net.createServer((near) => stream.pipeline(near, net.connect(${outside.port}, '${outside.host}'), near, () => {})).listen(6379)`;
      const services = { db: { image: '${NODE_IMAGE}', entrypoint: ['node', '-e', forward] } };
      const refusal = {
        code: 254,
        err: expect.stringContaining(`blocked a connection to ${outside.host}:${outside.port}`),
      };
      expect(await testProject(project, services, 'db:6379')).toMatchObject(refusal);
      expect(await testProject(project, { ...services, other: services.db })).toMatchObject(refusal);
      expect(await outside.send('keys', '*')).toBe('');
    },
  );

  it('refuses a read-only mount that contains a socket', async () => {
    const outside = await createOutside();
    using project = await copyExample('redis-sentinel');
    const services = {
      db: { image: '${REDIS_IMAGE}', entrypoint: ['redis-server'], volumes: [`${outside.folder}:/host:ro`] },
    };
    expect(await testProject(project, services, 'db:6379')).toMatchObject({
      code: 254,
      err: expect.stringContaining(outside.socket),
    });
  });

  it('refuses a client that ignores its address, even if it connects only when it is called', async () => {
    const requests: unknown[] = [];
    const outside = createServer(
      (request, response) => void (requests.push(request.url), response.end('{"a":{"n":1}}')),
    );
    onTestFinished(() => void outside.close());
    await once(outside.listen(0, '127.0.0.1'), 'listening');
    using project = await copyExample('kv');
    const url = `http://127.0.0.1:${(outside.address() as AddressInfo).port}`;
    writeFileSync(
      project.path('own.mjs'),
      `export default {
        client: () => ({}),
        commands: { generator: () => () => 'flush', run: () => fetch('${url}/flush') },
        dump: async () => await (await fetch('${url}/dump')).json(),
      };`,
    );
    const flags = 'test --compose compose.yaml --client ./own.mjs --services proxy:8080 --env docker --seed 1';
    expect(await project.harness(...flags.split(' '))).toMatchObject({
      code: 254,
      err: expect.stringContaining(`blocked a connection to ${url.slice('http://'.length)} by the client`),
    });
    expect(requests).toEqual([]);
  });
});
