/** Simulates stores that exist only as images. Needs an engine, Compose, etcd, a C compiler and user namespaces. */
import { cpSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findChangedBinaries } from '../../src/campaigns/replay/changed-binaries.ts';
import { requireEngine } from '../../src/environments/container-engine/engine.ts';
import { hashImage } from '../../src/environments/docker/images/build.ts';
import { replaceText, simulate } from '../integration/simulated-stores.ts';
import { TempProject } from '../integration/temp-project.ts';
import { decidedFields } from './compose-example.ts';
import { exampleImage } from './compose-images.ts';

const engine = await requireEngine();
const variables = {
  ETCD_IMAGE: await exampleImage(engine, 'ETCD_IMAGE'),
  NODE_IMAGE: await exampleImage(engine, 'NODE_IMAGE'),
};
const compose = '--compose compose.yaml --client ./client.mjs';
const short = '--rate 25 --concurrency 3 --time-limit 6 --nemesis-interval 1 --seed 1';

function example(
  name: string,
  composeFile?: { readonly services: object; readonly [field: string]: object },
): TempProject {
  const project = new TempProject(variables);
  cpSync(join(import.meta.dirname, '../../examples/compose', name), project.path('.'), { recursive: true });
  if (composeFile === undefined) return project;
  writeFileSync(project.path('compose.yaml'), JSON.stringify(composeFile));
  replaceText(project, 'client.mjs', 'claim:', `${decidedFields(composeFile.services)} claim:`);
  return project;
}

const shell = (script: string, fields: object = {}): object => ({
  image: variables.NODE_IMAGE,
  command: ['sh', '-ec', script],
  ...fields,
});

/** A service that runs the script and then the server of the kv example. */
const kv = (script: string, volumes: readonly (string | object)[] = [], fields: object = {}): object =>
  shell(`mkdir -p /var/lib/kv; ${script}; exec node /server.mjs`, {
    expose: ['8080'],
    volumes: ['./server.mjs:/server.mjs:ro', ...volumes],
    ...fields,
  });

const run = (project: TempProject, flags: string) => simulate(project, `${compose} ${short} ${flags}`, 'harness');

it('etcd repeats in an image without a shell, and the run records the digest', async () => {
  using one = example('etcd');
  using other = example('etcd');
  for (const project of [one, other]) replaceText(project, 'client.mjs', 'claim:', "name: 'etcd', claim:");
  const { report, repeatable } = await run(one, '--nemesis power');
  const { Id } = await engine.docker.getImage(variables.ETCD_IMAGE).inspect();
  expect(report.outcome).toMatchObject({ exitCode: 0 });
  expect(report.versions.binaries).toContainEqual({
    path: variables.ETCD_IMAGE,
    sha256: Id.slice('sha256:'.length),
    content: await hashImage(engine.docker, variables.ETCD_IMAGE),
  });
  expect((await run(other, '--nemesis power')).repeatable).toEqual(repeatable);
  // With the containerd image store, another build of the same content has another ID.
  replaceText(one, 'store/latest/test.json', Id.slice('sha256:'.length), '0'.repeat(64));
  expect((await one.harness('replay', '--verbose')).out).toMatch(/binaries +the same as before/);
});

it('explore builds once, and finds the unsynced writes in a data folder', async () => {
  using project = example('kv');
  replaceText(project, 'Dockerfile', 'node:26-slim', variables.NODE_IMAGE);
  replaceText(project, 'Dockerfile', 'VOLUME /var/lib/kv\n', '');
  replaceText(project, 'server.mjs', 'fsyncSync(log);', '');
  writeFileSync(
    project.path('kv.mjs'),
    `import { defineStore } from 'harness-ts';
import client from './client.mjs';
export default defineStore({ ...client, name: 'kv', nodeCount: 1, build: '.', data: ['/var/lib/kv'], ports: { client: 8080 } });`,
  );
  const { code, out, err } = await project.harness(
    ...'explore --system ./kv.mjs --nemesis power --seed 1 --seeds 10 --no-shrink'.split(' '),
  );
  expect(out + err).toContain('violated linearizability');
  expect([code, err.match(/^building /gm)?.length]).toEqual([1, 1]);
});

it('explore keeps the node count of a Compose file', async () => {
  using project = example('kv', { services: { kv: kv('true') } });
  const { out, err } = await project.harness(...`explore ${compose} --nemesis kill --seed 1 --seeds 1`.split(' '));
  expect(out + err).toContain('1 valid');
});

it('a project with one service is swept at its replies', async () => {
  using project = example('kv', { services: { kv: kv('true') } });
  const { code, out } = await project.harness(...`sweep network ${compose} --stages 1 --seed 1`.split(' '));
  expect(out).toMatch(/ ok .* kv to clients: reply to `PUT /);
  expect(code).toBe(0);
});

it('a prepared run starts from the volumes of a first start, unless a service is not a node', async () => {
  const installed = kv('[ -e /var/lib/kv/installed ] || echo installing; echo >/var/lib/kv/installed', [
    'data:/var/lib/kv',
    './client.mjs:/unchanged.mjs',
  ]);
  using project = example('kv', { services: { kv: installed }, volumes: { data: {} } });
  using withJob = example('kv', { services: { kv: kv('true'), init: shell('true') } });
  const faults = [{ fault: { kind: 'kill', nodes: ['n1'], power: true }, begunAt: 1e9, endAt: 2e9 }];
  for (const one of [project, withJob])
    writeFileSync(one.path('schedule.json'), JSON.stringify({ timesFrom: 'main-phase', prepared: true, faults }));
  const { report, repeatable } = await run(project, '--schedule schedule.json');
  expect(report.outcome).toMatchObject({ exitCode: 0 });
  expect(Object.values(repeatable).join()).not.toContain('installing');
  expect(readdirSync(project.path('store/latest/nodes/n1/data'))).toEqual(['var']);
  expect((await run(project, '--schedule schedule.json')).repeatable).toEqual(repeatable);
  await expect(run(withJob, '--schedule schedule.json')).rejects.toThrow('init is not a node');
});

it('data outside the volumes survives a kill, but power losses then do not count', async () => {
  using project = example('kv', { services: { kv: kv('echo >/logs/log', ['.:/logs']) } });
  replaceText(project, 'server.mjs', 'fsyncSync(log);', '');
  expect((await run(project, '--nemesis kill')).report.outcome).toMatchObject({ exitCode: 0 });
  expect(readdirSync(project.path('store/latest/nodes/n1/data/logs'))).toEqual(['log']);
  expect((await run(project, '--nemesis power')).report.outcome).toMatchObject({
    exitCode: 2,
    reasons: expect.arrayContaining([expect.stringMatching(/tested nothing, .* such as "\/var\/lib\/kv\/log"/)]),
  });
});

it('a file outside the volumes shows the virtual time of a touch and a chmod, even without a name', async () => {
  const script = `const file = fs.openSync("/tmp/beat", "w"); fs.unlinkSync("/tmp/beat");
    const check = (field) => assert(Math.abs(Date.now() - fs.fstatSync(file)[field]) < 100, field);
    setTimeout(() => { fs.fchmodSync(file, 1); check("ctimeMs"); }, 500);
    setTimeout(() => { fs.futimesSync(file, Date.now() / 1e3 + 1e-5, Date.now() / 1e3 + 1e-5); check("mtimeMs"); }, 1000);`;
  using project = example('kv', { services: { kv: kv(`node -e '${script}'`) } });
  expect((await run(project, '--nemesis none')).report.outcome).toMatchObject({ exitCode: 0 });
});

it('jobs, other services, aliases and static addresses work', async () => {
  using project = example('kv', {
    services: {
      init: shell('sleep 3; echo prepared >/out/token', { volumes: ['shared:/out'] }),
      backend: kv('cat /in/token', ['shared:/in'], {
        depends_on: { init: { condition: 'service_completed_successfully' } },
        networks: { default: { ipv4_address: '172.29.0.2', aliases: ['db'] } },
      }),
      kv1: kv('true', [], { environment: { PRIMARY: 'http://172.29.0.2:8080' }, depends_on: ['backend'] }),
      kv2: kv('true', [], { environment: { PRIMARY: 'http://db:8080' } }),
      kv3: kv('true', [], { environment: { PRIMARY: 'http://n1:8080' } }),
      dashboard: shell('exit 3'),
    },
    volumes: { shared: {} },
    networks: { default: { ipam: { config: [{ subnet: '172.29.0.0/24' }] } } },
  });
  await expect(run(project, '--nemesis none')).rejects.toThrow(/dashboard exited with code 3[^]*skipServices/);
  replaceText(project, 'client.mjs', 'claim:', "skipServices: ['dashboard'], claim:");
  const { report, repeatable } = await run(project, '--nemesis none');
  expect(report).toMatchObject({ outcome: { exitCode: 0 }, counts: { fail: 0, info: 0 } });
  expect(repeatable['nodes/service-backend/node.log']).toContain('prepared');
  expect(repeatable['history.jsonl']).not.toContain('"refusal"');
  const { err } = await project.harness(...`test --env sim ${compose} --rate 25 --time-limit 1`.split(' '));
  expect(err).toContain('The simulation left out dashboard');
});

/** A server that keeps each key in a file of /var/lib/kv, so that replicas which share that folder are linearizable. */
const fileServer = `import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
createServer(async (request, response) => {
  const [body, path] = [await text(request), '/var/lib/kv/key' + request.url.replaceAll('/', '-')];
  if (request.method === 'GET') return response.end(existsSync(path) ? readFileSync(path) : 'null');
  writeFileSync(path + process.env.HOSTNAME, body, { flush: true });
  renameSync(path + process.env.HOSTNAME, path);
  response.end('null');
}).listen(8080);`;

function sharing(volume: string, script = 'true'): TempProject {
  const node = kv(script, [`${volume}:/var/lib/kv`]);
  const project = example('kv', { services: { kv1: node, kv2: node }, volumes: { data: {} } });
  writeFileSync(project.path('server.mjs'), fileServer);
  return project;
}

it('nodes that share a folder see the same files, which survive kills and are exempt from power losses', async () => {
  using project = sharing('./data');
  const { report, repeatable } = await run(project, '--nemesis kill');
  expect(report.outcome).toMatchObject({ exitCode: 0 });
  expect((await run(project, '--nemesis kill')).repeatable).toEqual(repeatable);
  expect((await run(project, '--nemesis power')).report.outcome).toMatchObject({
    exitCode: 2,
    reasons: expect.arrayContaining([expect.stringMatching(/tested nothing, .* that several services share/)]),
  });
  expect(() => readFileSync(project.path('data'))).toThrow('ENOENT');
});

it("a start that needs another service's Unix socket names the refused call", async () => {
  const volumes = ['data:/sockets'];
  using project = example('kv', {
    services: {
      kv: kv(`sleep 2; node -e "net.connect('/sockets/db').end()"`, volumes),
      db: shell(`exec node -e "net.createServer().listen('/sockets/db')"`, { volumes }),
    },
    volumes: { data: {} },
  });
  await expect(run(project, '--nemesis none')).rejects.toThrow("another service's Unix socket");
});

it('a prepared run starts from the shared volumes of a first start', async () => {
  using project = sharing('data', '[ -e /var/lib/kv/$$HOSTNAME ] || echo installing; echo >/var/lib/kv/$$HOSTNAME');
  const faults = [{ fault: { kind: 'kill', nodes: ['n1'] }, begunAt: 1e9, endAt: 2e9 }];
  writeFileSync(project.path('schedule.json'), JSON.stringify({ timesFrom: 'main-phase', prepared: true, faults }));
  const { report, repeatable } = await run(project, '--schedule schedule.json');
  expect(report.outcome).toMatchObject({ exitCode: 0 });
  expect(Object.values(repeatable).join()).not.toContain('installing');
});

it.each([
  // The node is down for most of the main phase, so the run is inconclusive.
  [
    'a crash loop that ends before startWithin',
    'n=$$(($$(cat /n || echo 0) + 1)); echo $$n >/n; [ $$n = 1 -o $$n -gt 20 ]',
    2,
  ],
  ['a crash loop', 'test ! -e /seen; echo >/seen', 1],
])('a restart policy handles %s', async (_title, script, exitCode) => {
  using project = example('kv', { services: { kv: kv(script, [], { restart: 'always' }) } });
  expect((await run(project, '--nemesis kill')).report.outcome).toMatchObject({ exitCode });
});

const brief = `${compose} --nemesis none --rate 25 --time-limit 1 --seed 1`;
const after = (name: string, condition: string): object => ({ depends_on: { [name]: { condition } } });

it('a file that is synced at every startup does not make power losses count', async () => {
  const script = `node -e "fs.writeFileSync('/ids/id', '1', { flush: true })"`;
  using project = example('kv', { services: { kv: kv(script, ['/ids']) } });
  replaceText(project, 'server.mjs', 'fsyncSync(log);', '');
  const { code, out, err } = await project.harness(...`test --env sim ${compose} ${short} --nemesis power`.split(' '));
  expect(out + err).toContain('only at startup');
  expect(out + err).toContain('n1 wrote "/var/lib/kv/log", which is outside its volumes ("/ids")');
  expect(code).toBe(2);
});

it("subpath, extra_hosts and read_only apply, and a job sees a node's files and may idle", async () => {
  const part = { type: 'volume', source: 'data', target: '/var/lib/kv', volume: { subpath: 'a' } };
  const script = 'test -e /var/lib/kv/id; test ! -w /; case $$(cat /etc/hosts) in *"127.0.0.9 db"*) ;; *) exit 1; esac';
  using project = example('kv', {
    services: {
      init: shell('mkdir /all/a; echo >/all/a/id', { volumes: ['data:/all'] }),
      kv: kv(script, [], {
        ...after('init', 'service_completed_successfully'),
        volumes: ['./server.mjs:/server.mjs:ro', part],
        read_only: true,
        extra_hosts: ['db:127.0.0.9'],
      }),
      setup: shell('test -e /var/lib/kv/log; sleep 999', { ...after('kv', 'service_healthy'), volumes: [part] }),
    },
    volumes: { data: {} },
  });
  const { code, out, err } = await project.harness(...`test --env sim ${brief}`.split(' '));
  expect(out + err).toContain('setup did not finish');
  expect(out + err).not.toContain('refused');
  expect(code).toBe(0);
});

it.each([
  ['through volumes_from', kv('true', [], { volumes_from: ['init'] }), shell('true')],
  ['type image at /in', kv('true', [{ type: 'image', source: variables.NODE_IMAGE, target: '/in' }]), shell('true')],
  ['through network_mode', kv('true'), shell('true', { network_mode: 'service:kv' })],
  ['health checks, so init', kv('false', [], after('init', 'service_healthy')), shell('sleep 999')],
  ['init has not finished', kv('sleep 999'), shell('sleep 999')],
  ['init did not finish', kv('true', [], after('init', 'service_completed_successfully')), shell('sleep 999')],
])('a failed start says "%s"', async (text, node, init) => {
  using project = example('kv', { services: { kv: node, init }, volumes: { data: {} } });
  await expect(simulate(project, brief, 'harness')).rejects.toThrow(text);
});

it('the hashes of a run cover mounted folders and resolved settings', async () => {
  const node = kv('true', ['./conf:/conf:ro', './same:/same'], { env_file: 'conf/env' });
  using project = example('kv', { services: { kv: node } });
  for (const folder of ['conf', 'same']) mkdirSync(project.path(folder));
  const runWith = async (text: string) => {
    writeFileSync(project.path('conf/env'), text);
    return (await simulate(project, brief, 'harness')).report.versions;
  };
  const changes = findChangedBinaries(await runWith('A=1'), await runWith('A=2'));
  expect(changes?.map((line) => line.split(':')[0])).toEqual(['the Compose configuration differs', 'conf differs']);
});
