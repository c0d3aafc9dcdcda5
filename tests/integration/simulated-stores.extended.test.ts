/** Checks that stores repeat under all faults. */
import { once } from 'node:events';
import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { beforeEach, describe, expect, it } from 'vitest';
import { sampleSize } from '../../knossos-ts/src/testing/sample-size.ts';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import {
  confirmedFaults,
  doctor,
  expectRepeats,
  otherProject,
  projectWith,
  replaceText,
  simulate,
} from './simulated-stores.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

const seeds = Array.from({ length: sampleSize(1, 20, 100) }, (_, index) => index + 1);

describe.each(['etcd', 'redis', 'nats', 'Node', 'Python'] as const)('%s', (store) => {
  it.each(seeds)('repeats seed %d byte for byte from another folder and environment', async (seed) => {
    using one = await projectWith(store);
    using other = await projectWith(store, otherProject());
    const flags = `--nemesis all --node-count 3 --rate 25 --time-limit 10 --seed ${seed}`;
    const [second, first] = await Promise.all([simulate(other, flags, 'harness'), simulate(one, flags)]);
    expect(second.repeatable).toEqual(first.repeatable);
    // Two runs that the simulation has ended early would be equal too.
    expect(first.report.coverage.filter(({ name }) => name === 'whole run')).toMatchObject([{ met: true }]);
    expect(first.report.counts.ok).toBeGreaterThan(0);
    expect(first.report.faults.filter(({ proof }) => proof.held)).not.toEqual([]);
  });
});

it('doctor shows the first step that differs if a server keeps state between runs', async ({ onTestFinished }) => {
  // A server has its own /tmp.
  const shared = mkdtempSync('/var/tmp/harness-');
  onTestFinished(() => rmSync(shared, { recursive: true }));
  using project = await projectWith('Python');
  const count = `import os\nstarts = len(os.listdir("${shared}"))\nos.mkdir(f"${shared}/{starts}")\nprint("start", starts, flush=True)`;
  replaceText(project, 'store.py', '\nrecover()', `\n${count}\nrecover()`);
  const reason = expect.stringMatching(/first run: .* n1, output: start 0.*second run: .* n1, output: start [1-9]/s);
  expect(await doctor(project)).toMatchObject({ result: 'differs', exitCode: 2, reason });
});

it('a server in Python repeats, and calls fail definitely while it is killed', async () => {
  const faults = [{ fault: { kind: 'kill', nodes: ['n1'] }, begunAt: 0.5e9, endAt: 1.5e9 }];
  const { repeatable } = await expectRepeats(
    'Python',
    '--node-count 1 --time-limit 2 --schedule kill.json',
    (project) => writeFileSync(project.path('kill.json'), JSON.stringify({ timesFrom: 'main-phase', faults })),
  );
  const events = (repeatable['history.jsonl'] ?? '').trim().split('\n');
  expect(events.filter((line) => /"type":"fail","f":"write".*ECONNREFUSED/.test(line))).not.toEqual([]);
  expect(events.filter((line) => /"type":"info","f":"write"/.test(line))).toEqual([]);
});

it('a server in Node repeats, and neither it nor a client reaches a listener outside the simulation', async () => {
  let connections = 0;
  await using listener = createServer((socket) => void (connections++, socket.destroy())).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const { port } = listener.address() as AddressInfo;
  const connect = `fetch('http://127.0.0.1:${port}').catch(({ cause }) => console.error('outside:', cause.code))`;
  const run = await expectRepeats('Node', '--node-count 1 --nemesis pause --time-limit 2', (project) => {
    appendFileSync(project.path('store.mjs'), `${connect};`);
    replaceText(project, 'harness.config.mjs', 'client: ({ url }) => ({', `client: ({ url }) => (${connect}, {`);
  });
  expect(confirmedFaults(run)).toEqual(new Set(['pause']));
  const logsWithRefusal = Object.values(run.repeatable).filter((text) => text?.includes('outside: ECONNREFUSED'));
  expect({ connections, logs: logsWithRefusal.length }).toEqual({ connections: 0, logs: 2 });
});

it('the serializable reads of etcd are stale on a slow network', async () => {
  using project = await projectWith('etcd');
  const store = '--node-count 3 --set reads=serializable,keys=1 --claim linearizable';
  const { report } = await simulate(
    project,
    `${store} --network delay=40-40 --concurrency 6 --rate 100 --time-limit 1 --seed 1`,
  );
  expect([report.outcome.kind, report.incidents?.[0]?.anomaly]).toEqual(['violated', 'stale read']);
});

it('ZooKeeper logs its election, and repeats', async () => {
  using project = await projectWith('zookeeper');
  const flags = '--node-count 2 --concurrency 2 --rate 25 --time-limit 1 --seed 1';
  const { repeatable } = await simulate(project, flags);
  expect(repeatable['nodes/n1/node.log']).toContain('LEADER ELECTION TOOK');
  expect(repeatable['history.jsonl']).not.toContain('"refusal"');
  expect((await simulate(project, flags)).repeatable).toEqual(repeatable);
});

it('doctor reports that a store repeats, with its version, although it restarts slowly', async () => {
  using project = await projectWith('Python');
  replaceText(project, 'store.py', '\nrecover()', '\nimport time\ntime.sleep(4)\nrecover()');
  const run = { version: '1.0.0', verdict: expect.stringContaining('passed') };
  expect(await doctor(project)).toMatchObject({ result: 'repeats', exitCode: 0, run });
});

it('doctor says below its check mark that the runs have failed, and how to shrink them', async () => {
  using project = await projectWith('Node');
  const { code, out } = await project.inProcess('doctor', '--system', 'mystore', '--node-count', '1');
  expect([code, out.split('\n')[1]]).toEqual([0, expect.stringMatching(/Both runs failed.* shrink store\//)]);
});

it("etcd's client reports events, deletes, compactions and progress notices", async () => {
  using project = await projectWith('etcd');
  const flags = '--workload watch --node-count 1 --concurrency 4 --rate 200 --seed 1 --set';
  // These options avoid the known bugs of old releases.
  const control = await simulate(project, `${flags} compact=puts,progress-fraction=0 --time-limit 1.5`);
  expect(control.report.outcome).toMatchObject({ kind: 'valid' });
  expect(control.repeatable['history.jsonl']).toMatch(/"name":"\w","value":null/);
  expect(control.repeatable['history.jsonl']).toMatch(/"compacted":[1-9]/);
  const { repeatable } = await simulate(project, `${flags} compact=none,progress-fraction=1 --time-limit 0.5`);
  expect(repeatable['history.jsonl']).toMatch(/"progress":[1-9]/);
});

it('the client process compiles only the files that changed after harness loaded them, which does not affect the run', async () => {
  using project = await projectWith('Python');
  const probe = (version: number): string => `import { createRequire } from 'node:module';
const compiled: boolean = Object.keys(createRequire('/').cache).some((path) => path.endsWith('/babel.cjs'));
export const report = () => console.error('version ${version}, compiled:', compiled);
export const largerThanAPipe = '${'x'.repeat(100_000)}';`;
  writeFileSync(project.path('probe.ts'), probe(1));
  replaceText(project, 'harness.config.mjs', 'const mystore', "import { report } from './probe.ts';\nconst mystore");
  replaceText(project, 'harness.config.mjs', 'client: ({ url }) => (', 'client: ({ url }) => (report(), ');
  const flags = '--node-count 1 --concurrency 1 --rate 10 --time-limit 0.5 --seed 1';
  const first = await simulate(project, flags);
  // This process keeps the module that it has already imported.
  writeFileSync(project.path('probe.ts'), probe(2));
  const second = await simulate(project, flags);
  expect([first, second].map(({ repeatable }) => repeatable['nodes/client.log']?.split('\n')[0])).toEqual([
    'version 1, compiled: false',
    'version 2, compiled: true',
  ]);
  expect(second.repeatable['hash']).toBe(first.repeatable['hash']);
});
