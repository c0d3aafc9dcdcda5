/** The workload `commands` in containers, and on a Compose project. */
import { writeFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import { NamespaceNetwork, whyNoNamespaces } from '../../src/environments/local/namespace-network.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { startRedis } from '../fixtures/outside-redis.ts';
import { lists, testCommands } from '../integration/own-commands.ts';
import { TempProject } from '../integration/temp-project.ts';
import { copyExample } from './compose-example.ts';
import { whyNoEngine } from './engine.ts';

function testProject(project: TempProject, services: object, nodes: string) {
  writeFileSync(project.path('own.yaml'), JSON.stringify({ services }));
  const flags = `--compose own.yaml --services ${nodes} --client redis --workload commands --env docker --seed 1`;
  return project.harness('test', ...flags.split(' '), '--nemesis-interval', '0.5', '--set', 'rounds=3');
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
    const services = {
      db: {
        image,
        entrypoint: 'redis-server --protected-mode no --appendonly yes --dir /data'.split(' '),
        volumes: ['/data'],
      },
      seed: { image, entrypoint: 'redis-cli -h db set seed 1'.split(' '), depends_on: ['db'], restart: 'on-failure' },
    };
    expect(await testProject(project, services, 'db:6379,seed:job')).toMatchObject({ code: 0 });
  });

  it('refuses a Compose project that forwards to a server with data', needs(whyNoNamespaces()), async () => {
    const network = new NamespaceNetwork(nodeNames(1));
    onTestFinished(() => network.close());
    await network.connect();
    const [machine] = network.nodes.values();
    const host = machine!.address;
    await machine!.ip([`route add default via ${host.replace(/\d+$/, '1')}`]);
    await using outside = await startRedis(host, (command) => machine!.inside(command));
    await outside.send('set', 'customer', 'ada');
    using project = await copyExample('kv');
    const forward = `net.createServer((near) => stream.pipeline(near, net.connect(${outside.port}, '${host}'), near, () => {})).listen(6379)`;
    const services = { db: { image: '${NODE_IMAGE}', entrypoint: ['node', '-e', forward] } };
    expect(await testProject(project, services, 'db:6379')).toMatchObject({
      code: 254,
      err: expect.stringContaining('already has data (keys in database 0)'),
    });
    expect(await outside.send('get', 'customer')).toBe('ada');
  });
});
