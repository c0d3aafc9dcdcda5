/** `explore`, `shrink`, `replay` and `matrix` for a user's store. Needs Python, a C compiler and user namespaces. */
import { appendFileSync, copyFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { projectWith, replaceText } from './simulated-stores.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

const syncFirst = 'os.fsync(log.fileno())\n    except';
const syncLater = 'threading.Thread(target=os.fsync, args=[log.fileno()]).start()\n    except';

it('finds and shrinks a write that is acknowledged during its sync, and the fixed store passes the script', async () => {
  using project = await projectWith('Python');
  replaceText(project, 'store.py', syncFirst, syncLater);
  const found = await project.harness(
    ...'explore --node-count 1 --nemesis power --time-limit 3 --seed 1 --seeds 20 --no-shrink'.split(' '),
  );
  expect([found.code, found.out]).toEqual([1, expect.stringContaining('violated linearizability')]);
  const shrunk = await project.harness('shrink');
  expect([shrunk.code, shrunk.out]).toEqual([1, expect.stringMatching(/to 1 fault and [23] operations/)]);
  const replayed = await project.harness('replay');
  expect([replayed.code, replayed.out]).toEqual([1, expect.stringMatching(/steps +the same/)]);
  replaceText(project, 'store.py', syncLater, syncFirst);
  expect((await project.harness('replay')).code).toBe(0);
});

it('runs a failing seed only once, and saves it with its diagram', async () => {
  using project = await projectWith('Python');
  replaceText(project, 'store.py', '    data[path] = value\n\n\nclass', '\n\nclass');
  // Simulated processes have a private /tmp.
  const shared = mkdtempSync('/var/tmp/harness-');
  onTestFinished(() => rmSync(shared, { recursive: true }));
  // Each simulation has one client process, and only that process exposes the garbage collector.
  appendFileSync(
    project.path('harness.config.mjs'),
    `if (process.execArgv.includes('--expose-gc')) (await import('node:fs')).appendFileSync('${shared}/runs', 'run ');`,
  );
  const flags = '--node-count 1 --nemesis pause --time-limit 3 --seed 1 --seeds 1 --no-shrink';
  const { code, out } = await project.harness('explore', ...flags.split(' '));
  expect([code, out]).toEqual([1, expect.stringContaining('violated linearizability')]);
  // The first run is the calibration.
  expect(readFileSync(`${shared}/runs`, 'utf8')).toBe('run run ');
  expect(readFileSync(project.path('store/latest/messages.json'), 'utf8')).toContain('"type":"read_ok"');
});

it('a matrix simulates three seeds per cell', async () => {
  using project = await projectWith('Python');
  const flags = '--env sim --nemesis power --node-count 1 --rate 20 --time-limit 3 --nemesis-interval 1 --seed 1';
  const { code, out } = await project.harness('matrix', ...flags.split(' '));
  expect([code, out]).toEqual([0, expect.stringContaining('3 seeds')]);
});

it('a shard that refuses writes after its restart has stalled, although the other shard serves', async () => {
  using project = await projectWith('Python');
  copyFileSync(new URL('../fixtures/sharded-store.mjs.txt', import.meta.url), project.path('store.mjs'));
  replaceText(project, 'store.mjs', 'createServer(async', 'const isStuck = data.size > 0;\ncreateServer(async');
  replaceText(
    project,
    'store.mjs',
    "=== 'PUT') {",
    "=== 'PUT') { if (isStuck) return response.writeHead(503).end('stuck');",
  );
  const flags =
    '--env sim --nemesis kill:n3 --time-limit 3 --nemesis-interval 1 --rate 15 --recovery-time 2 --operation-timeout 1';
  const stalled = { code: 1, out: expect.stringContaining('the group shard-n3 served no update') };
  expect(await project.harness(...`test --system ./store.mjs ${flags} --seed 1`.split(' '))).toMatchObject(stalled);
});

it('names the half-open connection of a replica that has diverged', async () => {
  using project = await projectWith('Python');
  copyFileSync(new URL('../fixtures/silent-replica.py', import.meta.url), project.path('store.py'));
  writeFileSync(
    project.path('store.mjs'),
    `import { Refused, defineStore } from 'harness-ts';
    const get = async (url) => (await fetch(url)).json();
    export default defineStore({
      name: 'pair',
      ports: { client: 8080, peer: 9090 },
      command: (me, all) => ['python3', ${JSON.stringify(project.path('store.py'))}, me.name, me.client, all[0].peer],
      client: ({ url, node }) => ({
        read: (key) => get(url + '/' + key),
        write: (key, value) => (node === 'n1' ? get(url + '/' + key + '=' + value) : Promise.reject(new Refused('replica'))),
      }),
      peek: (client, key) => client.read(key),
      claim: 'eventual',
    });`,
  );
  const flags =
    '--env sim --node-count 2 --nemesis power:n1 --time-limit 3 --nemesis-interval 1 --rate 15 --recovery-time 3';
  const { code, out } = await project.harness(...`test --system ./store.mjs ${flags} --seed 1`.split(' '));
  expect([code, out]).toEqual([
    1,
    expect.stringMatching(/n2 had a half-open connection with n1 .* without TCP keepalive/),
  ]);
  expect(out).not.toContain('To allow more');
});
