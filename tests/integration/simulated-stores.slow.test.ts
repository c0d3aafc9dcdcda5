/** End-to-end tests of real servers in simulation. Needs etcd, Python, a C compiler and user namespaces. */
import { once } from 'node:events';
import { appendFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { execa } from 'execa';
import { beforeEach, expect, it } from 'vitest';
import { findServerLimitation } from '../../src/runtimes/server/server-support.ts';
import {
  type StoreName,
  type StoreRun,
  doctor,
  otherProject,
  projectWith,
  replaceText,
  simulate,
} from './simulated-stores.ts';
import { type TempProject, program } from './temp-project.ts';

const limitation = findServerLimitation();
beforeEach(({ skip }) => skip(limitation !== null, limitation ?? ''));

/** Runs a store in two projects, and checks that it is linearizable and repeats. `edit` is applied to both. */
async function expectRepeats(store: StoreName, more: string, edit?: (project: TempProject) => void): Promise<StoreRun> {
  using one = await projectWith(store);
  using other = await projectWith(store, otherProject());
  for (const project of [one, other]) edit?.(project);
  const flags = `${more} --nemesis-interval 0.5 --concurrency 3 --rate 25 --seed 1`;
  const { report, repeatable } = await simulate(one, flags);
  expect(report.models.filter(({ judged }) => judged)).toMatchObject([{ model: 'linearizable', valid: true }]);
  expect(report.findings).toEqual([]);
  expect(report.counts.ok).toBeGreaterThan(10);
  expect((await simulate(other, flags, 'harness')).repeatable).toEqual(repeatable);
  return { report, repeatable };
}

const confirmedFaults = ({ report }: StoreRun): ReadonlySet<string> =>
  new Set(report.faults.filter(({ proof }) => proof.held).map(({ nemesis }) => nemesis));

it('etcd is linearizable under faults, and repeats from another folder and environment', async () => {
  const run = await expectRepeats('etcd', '--node-count 3 --nemesis partition,kill --time-limit 3');
  expect(confirmedFaults(run)).toEqual(new Set(['partition', 'kill']));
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
  expect(report.outcome.headline).toBe('etcd violated linearizability: stale read.');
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
