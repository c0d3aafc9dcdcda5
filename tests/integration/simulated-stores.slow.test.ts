/** End-to-end tests of real servers in simulation. Needs etcd, Python, a C compiler and user namespaces. */
import { once } from 'node:events';
import { appendFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { execa } from 'execa';
import { beforeEach, expect, it } from 'vitest';
import type { Diagnosis } from '../../src/cli/commands/doctor-system.ts';
import { findServerLimitation } from '../../src/runtimes/server/server-support.ts';
import { otherProject, projectWith, replaceText, simulate } from './simulated-stores.ts';
import { type TempProject, program } from './temp-project.ts';

const limitation = findServerLimitation();
beforeEach(({ skip }) => skip(limitation !== null, limitation ?? ''));

/** Returns the flag that injects the fault between these times, in seconds. */
function schedule(project: TempProject, fault: object, from: number, to: number): string {
  const faults = [{ fault, begunAt: from * 1e9, endAt: to * 1e9 }];
  writeFileSync(project.path('faults.json'), JSON.stringify({ timesFrom: 'main-phase', faults }));
  return '--schedule faults.json';
}

it.each([
  ['etcd', '--node-count 3 --nemesis partition,kill --time-limit 4'],
  ['Node', '--node-count 2 --nemesis partition,pause --time-limit 2'],
  ['Python', '--node-count 2 --nemesis partition,kill --time-limit 2'],
] as const)('%s is linearizable under faults, and repeats from another folder and environment', async (store, more) => {
  using one = await projectWith(store);
  using other = await projectWith(store, otherProject());
  const flags = `${more} --nemesis-interval 0.5 --concurrency 3 --rate 25 --seed 1`;
  const { report, repeatable } = await simulate(one, flags);
  expect(report.models.filter(({ judged }) => judged)).toMatchObject([{ model: 'linearizable', valid: true }]);
  expect(report.findings).toEqual([]);
  expect(report.counts.ok).toBeGreaterThan(10);
  expect(new Set(report.faults.filter(({ proof }) => proof.held).map(({ nemesis }) => nemesis)).size).toBe(2);
  expect((await simulate(other, flags)).repeatable).toEqual(repeatable);
});

it('the serializable reads of etcd are stale on a slow network', async () => {
  using project = await projectWith('etcd');
  const store = '--node-count 3 --set reads=serializable,keys=1 --claim linearizable';
  const { report } = await simulate(project, `${store} --network delay=40-40 --rate 100 --time-limit 1 --seed 1`);
  expect(report.outcome.headline).toBe('etcd violated linearizability: stale read.');
});

it('calls to a killed node fail definitely', async () => {
  using project = await projectWith('Python');
  const kill = schedule(project, { kind: 'kill', nodes: ['n1'] }, 0.5, 1.5);
  const { repeatable } = await simulate(project, `--node-count 1 --rate 25 --time-limit 2 --seed 1 ${kill}`);
  const events = (repeatable['history.jsonl'] ?? '').trim().split('\n');
  expect(events.filter((line) => /"type":"fail","f":"write".*ECONNREFUSED/.test(line))).not.toEqual([]);
  expect(events.filter((line) => /"type":"info","f":"write"/.test(line))).toEqual([]);
});

it('neither a server nor a client reaches a listener outside the simulation', async () => {
  let connections = 0;
  await using listener = createServer((socket) => void (connections++, socket.destroy())).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const { port } = listener.address() as AddressInfo;
  const connect = `fetch('http://127.0.0.1:${port}').catch(({ cause }) => console.error('outside:', cause.code))`;
  using project = await projectWith('Node');
  appendFileSync(project.path('store.mjs'), `${connect};`);
  replaceText(project, 'harness.config.mjs', 'client: ({ url }) => ({', `client: ({ url }) => (${connect}, {`);
  const { repeatable } = await simulate(project, '--node-count 1 --rate 25 --time-limit 0.5 --seed 1');
  const refused = Object.keys(repeatable).filter((path) => repeatable[path]?.includes('outside: ECONNREFUSED'));
  expect({ connections, refused: refused.length }).toEqual({ connections: 0, refused: 2 });
});

async function doctor(project: TempProject): Promise<Diagnosis> {
  const { code, out } = await project.harness('doctor', '--system', 'mystore', '--node-count', '1', '--json');
  const diagnosis = JSON.parse(out) as Diagnosis;
  expect(code).toBe(diagnosis.exitCode);
  return diagnosis;
}

it('doctor reports that a store repeats, with its version', async () => {
  using project = await projectWith('Python');
  expect(await doctor(project)).toMatchObject({ result: 'repeats', exitCode: 0, run: { version: '1.0.0' } });
});

it('doctor shows the first step that differs if a server keeps state outside its folder', async () => {
  using project = await projectWith('Python');
  const counter = `print("start", open("${project.path('starts')}", "a").tell(), flush=True)`;
  const count = `open("${project.path('starts')}", "a").write("x")`;
  replaceText(project, 'store.py', '\nrecover()', `\n${counter}\n${count}\nrecover()`);
  const reason = expect.stringMatching(/first run: .* n1, output: start 0.*second run: .* n1, output: start [1-9]/s);
  expect(await doctor(project)).toMatchObject({ result: 'differs', exitCode: 2, reason });
});

it('doctor names the behavior that the simulation does not support', async () => {
  using project = await projectWith('Python');
  replaceText(project, 'store.py', '\nrecover()', '\nos.kill(os.getpid(), 19)');
  const reason = expect.stringContaining('it stops a process with SIGSTOP');
  expect(await doctor(project)).toMatchObject({ result: 'unsupported', exitCode: 2, reason, run: null });
});

it('doctor names the setting if user namespaces are forbidden', async () => {
  // The limit applies only within the new namespace.
  const script = 'echo 0 >/proc/sys/user/max_user_namespaces && exec "$@"';
  const command = [process.execPath, program, 'doctor', '--env', 'sim', '--json'];
  const { stdout } = await execa('unshare', ['--user', '--map-root-user', 'sh', '-c', script, 'sh', ...command]);
  expect(stdout).toMatch(/cannot run a store here, because it needs user namespaces.*sysctl user\.max_user_namespaces/);
});
