import { chmodSync, existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { execa } from 'execa';
import { describe, expect, onTestFinished, test } from 'vitest';
import { defineClientStore } from '../../src/catalogue/client-store.ts';
import { readComposeOrigin } from '../../src/catalogue/resolve-store.ts';
import type { ComposeOrigin } from '../../src/protocol/origin.ts';
import { nodeNames } from '../../src/core/ids.ts';
import { openDocker } from '../../src/environments/docker/docker.ts';
import { ledgerNode } from '../local/programs.ts';
import { runCompose } from '../../src/environments/docker/compose/program.ts';
import { requireEngine } from '../../src/environments/container-engine/engine.ts';
import { type TempProject, program } from '../integration/temp-project.ts';
import {
  composeFlags,
  copyExample,
  decidedFields,
  expectNothingLeft,
  listResources,
  testCompose,
} from './compose-example.ts';
import { exampleImage } from './compose-images.ts';

const engine = await requireEngine();
const image = await exampleImage(engine, 'NODE_IMAGE');

const read = (project: TempProject, path: string): string => readFileSync(project.path(path), 'utf8');
const edit = (project: TempProject, path: string, from: string | RegExp, to: string): void =>
  writeFileSync(project.path(path), read(project, path).replace(from, to));

/** The example store as one service, which first runs `script`. */
const kv = (script: string, more: object = {}): object => ({
  image,
  command: ['sh', '-c', `${script}; mkdir -p /var/lib/kv; exec node /server.mjs`],
  configs: ['server.mjs'],
  expose: [8080],
  ...more,
});

async function withServices(services: object, more: object = {}): Promise<TempProject> {
  const project = await copyExample('kv');
  const configs = { 'server.mjs': { file: 'server.mjs' }, greeting: { content: 'costs $$5' } };
  writeFileSync(project.path('compose.yaml'), JSON.stringify({ services, configs, ...more }));
  edit(project, 'client.mjs', 'claim:', `${decidedFields(services)} claim:`);
  return project;
}

test('the example etcd passes under partitions, kills and pauses', async () => {
  using project = await copyExample('etcd');
  const flags = '--nemesis partition,kill,pause --time-limit 30 --nemesis-interval 3';
  expect(await testCompose(project, flags)).toMatchObject({ code: 0 });
});

test("leaves the user's running project, image, volume and bind mounts alone", async () => {
  const service = kv('echo started >>/folder/starts; echo started >>/file; cat /folder/starts', {
    image: 'harness-test-own-tag',
    build: { context: '.', args: { NODE_IMAGE: image } },
    user: 'root',
    container_name: 'harness-test-own-name',
    ports: ['127.0.0.1:28731-28732:8080'],
    volumes: ['data:/var/lib/kv', './folder:/folder', './file:/file'],
  });
  using project = await withServices({ kv: service }, { volumes: { data: { name: 'harness-test-own-data' } } });
  mkdirSync(project.path('folder'));
  writeFileSync(project.path('file'), '');
  edit(project, 'client.mjs', /\$\{url\}/g, 'http://127.0.0.1:28731');
  const compose = (...words: string[]) =>
    runCompose({ words: ['-f', project.path('compose.yaml'), ...words], failure: 'Failed' });
  const observe = async () => ({
    state: (await engine.docker.getContainer('harness-test-own-name').inspect()).State,
    image: (await engine.docker.getImage('harness-test-own-tag').inspect()).Id,
    files: [read(project, 'file'), read(project, 'folder/starts')],
    data: await compose('exec', '-T', 'kv', 'cat', '/var/lib/kv/log'),
  });
  try {
    await compose('up', '--detach');
    await expect.poll(observe).toMatchObject({ data: '' });
    const before = await observe();
    expect(await testCompose(project, '--time-limit 5')).toMatchObject({ code: 0 });
    expect(read(project, 'store/latest/nodes/n1/node.log')).toContain('started\nstarted\n');
    expect(await observe()).toEqual(before);
  } finally {
    await compose('down', '--volumes', '--timeout', '0', '--rmi', 'all');
  }
});

test('honors jobs, health checks, static addresses, aliases, configs and dollar signs', async () => {
  const volumes = ['./missing:/shared'];
  const services = {
    prepare: { image, volumes, command: ['sh', '-c', 'sleep 1; echo prepared >/shared/a; echo done'] },
    kv1: kv('cat /shared/a /etc/hostname; sleep 1; echo healthy >/shared/b', {
      volumes,
      hostname: 'first',
      depends_on: { prepare: { condition: 'service_completed_successfully' } },
      healthcheck: { test: 'cat /shared/b', interval: '1s', retries: 60 },
      networks: { default: { ipv4_address: '198.19.7.2', aliases: ['leader'] } },
    }),
    kv2: kv('cat /shared/b /proc/sys/net/core/somaxconn /greeting; echo " $$PRIMARY"', {
      volumes,
      tty: true,
      configs: ['server.mjs', 'greeting'],
      sysctls: { 'net.core.somaxconn': 777 },
      environment: { PRIMARY: 'http://leader:8080' },
      depends_on: { kv1: { condition: 'service_healthy' } },
    }),
    kv3: kv('true', { environment: { PRIMARY: 'http://fixed:8080' }, extra_hosts: ['fixed:198.19.7.2'] }),
  };
  using project = await withServices(services, {
    networks: { default: { ipam: { config: [{ subnet: '198.19.7.0/24' }] } } },
  });
  expect(await testCompose(project, '--time-limit 5 --node-memory 512m')).toMatchObject({ code: 0 });
  expect(read(project, 'store/latest/nodes/service-prepare/node.log')).toBe('done\n');
  expect(read(project, 'store/latest/nodes/n1/node.log')).toContain('prepared\nfirst\n');
  expect(read(project, 'store/latest/nodes/n2/node.log')).toContain('healthy\n777\ncosts $5 http://leader:8080\n');
  expect(existsSync(project.path('missing'))).toBe(false);
});

test('copies unreadable files, keeps the owners and modes of secrets, and mounts nothing from TMPDIR', async () => {
  const report = `
    for (const path of process.argv.slice(1)) {
      const { uid, gid, mode } = fs.statSync(path);
      console.log(path, uid + ':' + gid, (mode & 0o777).toString(8), fs.readFileSync(path, 'utf8'));
    }
    console.log('from TMPDIR:', fs.readFileSync('/proc/self/mountinfo', 'utf8').includes('harness-docker'));`;
  const job = (paths: readonly string[], more: object): object => ({
    image,
    command: ['node', '-e', report, ...paths],
    configs: ['greeting'],
    secrets: [{ source: 'key', uid: '1000', gid: '999', mode: 0o440 }],
    ...more,
  });
  const files = ['/run/secrets/key', '/greeting'];
  const volumes = ['./data:/data', './open:/open', './open/closed:/closed', './open/plain:/plain'];
  const services = {
    // Like Compose, harness writes inline files to the container, where they can be replaced.
    kv: kv(`node -e "fs.renameSync('/greeting', '/moved')" || exit`, { configs: ['server.mjs', 'greeting'] }),
    init: job([...files, '/data/log', '/open/closed', '/open/plain', '/closed', '/plain'], { volumes }),
    setup: job(files, { read_only: true }),
  };
  using project = await withServices(services, { secrets: { key: { environment: 'KEY' } } });
  for (const folder of ['data', 'open']) mkdirSync(project.path(folder));
  for (const [file, mode] of Object.entries({ 'data/log': 0o600, 'open/closed': 0o040, 'open/plain': 0o640 }))
    writeFileSync(project.path(file), file, { mode });
  chmodSync(project.path('data'), 0o070);
  // Without these capabilities, root is subject to permissions too.
  const asUser = process.getuid?.() === 0 ? ['setpriv', '--bounding-set=-dac_override,-dac_read_search'] : [];
  const [command, ...words] = [...asUser, process.execPath, program, 'test', ...composeFlags, '--time-limit', '3'];
  const { exitCode, stderr } = await execa(command, words, { cwd: project.folder, reject: false, env: { KEY: 'k' } });
  chmodSync(project.path('data'), 0o700);
  expect({ exitCode, stderr }).toMatchObject({ exitCode: 0 });
  const inline = ['/run/secrets/key 1000:999 440 k', '/greeting 0:0 444 costs $5'];
  const owner = `${process.getuid?.()}:${process.getgid?.()}`;
  const log = (name: string): readonly string[] =>
    read(project, `store/latest/nodes/service-${name}/node.log`).trim().split('\n');
  expect(log('setup')).toEqual([...inline, 'from TMPDIR: false']);
  expect(log('init')).toEqual([
    ...inline,
    `/data/log ${owner} 600 data/log`,
    `/open/closed ${owner} 40 open/closed`,
    `/open/plain ${owner} 640 open/plain`,
    `/closed ${owner} 40 open/closed`,
    `/plain ${owner} 640 open/plain`,
    'from TMPDIR: false',
  ]);
});

async function draftProject(file: string, client: unknown, entries: readonly string[]) {
  const defined = defineClientStore({ files: [file], client: '', name: 'kv' }, { claim: 'linearizable', client });
  return (await readComposeOrigin(defined, defined.origin as ComposeOrigin))(entries);
}

test.each(['published', 'tunnels'] as const)('a client reaches a service by name with reach %s', async (reach) => {
  using project = await withServices({ kv: kv('true') });
  const answers = new Set<string>();
  const client = () => ({ read: async () => void answers.add(await (await fetch('http://kv:8080/key')).text()) });
  const { store: system } = await draftProject(project.path('compose.yaml'), client, ['kv:8080']);
  const environment = await openDocker(engine, ledgerNode, { reach });
  const deployment = {
    system,
    options: { bug: null, values: {} },
    bug: null,
    nodes: nodeNames(1),
    seed: 1,
    directory: null,
  };
  await using cluster = await environment.deploy(deployment, new AbortController().signal);
  expect({ answers: [...answers], findings: cluster.findings() }).toEqual({ answers: ['null'], findings: [] });
});

describe('discovery', () => {
  const replica = (script: string, more: object = {}): object =>
    kv(script, { expose: [], environment: { PRIMARY: 'http://a:8080' }, ...more });
  const discover = async (services: object): Promise<TempProject> => {
    const project = await withServices(services);
    edit(project, 'client.mjs', /services: .*?\],/, '');
    return project;
  };

  test('finds nodes without ports and a late replica, and tells them from a cache, a proxy and a job', async () => {
    // The copy of Node stays in Node's folder, relative to which it may look for its libraries.
    const relay = `"$$(node -p 'path.dirname(process.execPath)')/relay"`;
    const proxy = ['sh', '-c', `cp /usr/local/bin/node ${relay}; mkdir -p /var/lib/kv; exec ${relay} /server.mjs`];
    using project = await discover({
      a: kv('true', { expose: [] }),
      b: replica('sleep 8'),
      c: kv('echo cache'),
      d: replica('', { command: proxy }),
      e: { image, command: 'sleep 1' },
      f: { image, command: 'sleep infinity' },
    });
    const { code, err } = await testCompose(project, '--time-limit 2');
    expect({ code, err }).toEqual({ code: 0, err: expect.stringMatching(/--services a:8080,b:8080,e:job$/m) });
  });

  test('passes --upgrade-from to the check that precedes it', async () => {
    using project = await discover({ a: kv('true') });
    const { err } = await testCompose(project, '--nemesis upgrade --upgrade-from ./old');
    expect(err).toMatch(/does not define version|only from an image/);
  });

  test('asks which of two groups to test, and keeps the logs', async () => {
    using project = await discover({ a: kv('true'), b: kv('true') });
    edit(project, 'client.mjs', 'claim:', 'startWithin: 10, claim:');
    const { code, err } = await testCompose(project, '--time-limit 2');
    expect({ code, err }).toEqual({ code: 254, err: expect.stringContaining('add --services a:8080,b:8080.') });
    expect(readdirSync(project.path('store/discovery'))).toEqual(['service-a', 'service-b']);
  });

  test('works without direct access to the containers', async () => {
    using project = await discover({ a: kv('true', { expose: [] }) });
    const client = ({ url }: { url: string }) => ({ read: async () => (await fetch(`${url}/key`)).json() });
    const { store: system, open } = await draftProject(project.path('compose.yaml'), client, []);
    const environment = await openDocker(engine, ledgerNode, { reach: 'published' });
    const request = {
      system,
      open: open!,
      options: { bug: null, values: {} },
      logFolder: project.path('logs'),
      start: undefined,
    };
    expect(await environment.discover?.(request, new AbortController().signal)).toMatchObject({ services: ['a:8080'] });
  });
});

test('refuses a client that connects only to another server, before it writes there', async () => {
  const methods = new Set<unknown>();
  const server = createServer(({ method }, response) => (methods.add(method), response.end('null'))).listen(
    0,
    '127.0.0.1',
  );
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  using project = await withServices({ kv: kv('true') });
  edit(project, 'client.mjs', /\$\{url\}/g, `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  expect(await testCompose(project, '--time-limit 2')).toMatchObject({
    code: 254,
    err: expect.stringContaining('is not part of the test'),
  });
  expect([...methods]).toEqual(['GET']);
});

test('warns about a node without clients and a dependency without faults', async () => {
  using project = await withServices({ kv1: kv('true'), kv2: kv('true', { depends_on: ['db'] }), db: kv('true') });
  edit(project, 'client.mjs', /\$\{url\}/g, 'http://kv1:8080');
  const { out, err } = await testCompose(project, '--time-limit 2');
  expect(out + err).toMatch(/depend on db.*connected to n2/s);
});

test("never builds on the user's tag of another service's image", async () => {
  const base = { build: { args: { NODE_IMAGE: image } }, image: 'harness-test-base' };
  const node = { build: { dockerfile: 'node' } };
  using project = await withServices({ base, kv: { ...node, expose: [8080] } });
  // Only the new base image has this file.
  writeFileSync(project.path('node'), 'FROM harness-test-base\nRUN cat /app/server.mjs\n');
  await engine.docker.getImage(image).tag({ repo: base.image });
  onTestFinished(async () => void (await engine.docker.getImage(base.image).remove()));
  expect(await testCompose(project, '--time-limit 5')).toMatchObject({ code: 0 });
});

describe('a node that exits by itself', () => {
  const exitAtSecondStart =
    'n=$$(($$(cat /n || echo 0) + 1)); echo $$n >/n; [ $$n = 2 ] && echo Error: bad log && exit 3';
  const run = async (restart: string) => {
    using project = await withServices({ kv: kv(exitAtSecondStart, { restart }) });
    edit(project, 'client.mjs', 'claim:', 'startWithin: 15, claim:');
    const { code, out, err } = await testCompose(project, '--nemesis kill --time-limit 15 --nemesis-interval 3');
    return { code, text: out + err };
  };

  test('is a finding without a restart policy', async () => {
    expect(await run('no')).toEqual({
      code: 1,
      text: expect.stringContaining('exited with code 3: Error: bad log'),
    });
  });

  test('is excused if its policy restarts it', async () => {
    const { code, text } = await run('always');
    expect(text).toContain('restart policy, n1');
    expect(code).not.toBe(1);
  });
});

test.each([
  [
    { kv: kv('true'), init: kv('echo Error: no table; exit 4', { expose: [] }) },
    'init exited with code 4: Error: no table',
  ],
  [
    {
      kv: kv('true', { depends_on: { db: { condition: 'service_healthy' } } }),
      db: kv('true', { healthcheck: { test: 'echo not yet; exit 1', interval: '1s', retries: 1 } }),
    },
    'db is unhealthy',
  ],
  [
    {
      kv: kv('true', { depends_on: ['db'], environment: { PRIMARY: 'http://127.0.0.1:2' } }),
      db: kv('echo Error: no disk; exit 5'),
    },
    'db exited with code 5: Error: no disk',
  ],
])('explains failed start %#', async (services, message) => {
  using project = await withServices(services);
  expect(await testCompose(project, '--time-limit 1')).toMatchObject({
    code: 254,
    err: expect.stringContaining(message),
  });
});

test('names a stuck job before the node that may be waiting for it', async () => {
  using project = await withServices({ kv: kv('sleep 999'), init: kv('sleep 999', { expose: [] }) });
  edit(project, 'client.mjs', 'claim:', 'startWithin: 5, claim:');
  expect(await testCompose(project, '--time-limit 1')).toMatchObject({
    code: 254,
    err: expect.stringContaining('init has not finished'),
  });
});

test('publishes no port, and removes everything after SIGKILL', async () => {
  const volumes = ['/anonymous', './client.mjs:/file', './folder:/folder'];
  using project = await withServices({
    kv: kv('true', { volumes, ports: ['8080'] }),
    other: kv('true', { ports: ['8080'] }),
  });
  mkdirSync(project.path('tmp'));
  const before = await listResources();
  const options = { cwd: project.folder, reject: false, env: { TMPDIR: project.path('tmp') } };
  const running = execa(process.execPath, [program, 'test', ...composeFlags], options);
  const own = () => engine.docker.listContainers({ filters: { label: [`harness.owner.pid=${running.pid}`] } });
  await expect.poll(own).toHaveLength(3);
  const published = (await own()).flatMap(({ Ports }) => Ports.filter(({ PublicPort }) => PublicPort));
  running.kill('SIGKILL');
  await expectNothingLeft(before);
  expect(published).toEqual([]);
  expect(readdirSync(project.path('tmp')).filter((name) => name.startsWith('harness-docker'))).toEqual([]);
});

describe('a store with build and no command', () => {
  const run = async (fields: string, flags: string) => {
    using project = await copyExample('kv');
    edit(project, 'Dockerfile', 'node:26-slim', image);
    edit(project, 'Dockerfile', 'VOLUME /var/lib/kv', '');
    const store = `import { defineStore } from 'harness-ts';
      import fields from './client.mjs';
      export default defineStore({
        ...fields, name: 'kv', build: '.', ports: { client: 8080 }, nodeCount: 3, ${fields}
        environment: (me) => ({ STARTS: String(me.life), PRIMARY: me.name === 'n1' ? '' : 'http://n1:8080' }),
      });`;
    writeFileSync(project.path('kv.mjs'), store);
    return await project.harness('test', '--system', './kv.mjs', '--seed', '1', ...flags.split(' '));
  };

  test('keeps its data although each restart needs a new container', async () => {
    const { code, out } = await run("data: ['/var/lib/kv'],", '--nemesis kill:n1 --time-limit 15 --nemesis-interval 2');
    expect([code, out]).toEqual([0, expect.stringContaining('✓')]);
  });

  test('is asked for its data folder instead of losing it', async () => {
    expect(await run('', '--time-limit 1')).toMatchObject({
      code: 254,
      err: expect.stringContaining("data: ['/var/lib/kv']"),
    });
  });

  test('is refused as a local process', async () => {
    expect(await run('', '--env local')).toMatchObject({
      code: 254,
      err: expect.stringContaining('runs only in its image'),
    });
  });
});
