/** The workload `commands` in simulation: a planted bug for each rule, shrinking, and real stores. */
import { readFileSync, writeFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { ApiProject } from './api-project.ts';
import { lists, testCommands } from './own-commands.ts';
import { replaceText } from './simulated-stores.ts';
import { TempProject } from './temp-project.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

const read = (name: string): string =>
  readFileSync(new URL(`../../examples/commands/${name}`, import.meta.url), 'utf8');

it.each([
  ['local-sort', 'replicas differ (list items)'],
  ['early-delete,rounds=60,burst=10 --node-count 1 --nemesis none', 'rejected command took effect (missing list)'],
  ['wrong-count', 'failed integrity check'],
  ['stuck-pop', 'unanswered command (pop)'],
])('the bug %s is found, also when its run is checked again', async (bug, name) => {
  using project = new TempProject();
  const { code, anomaly } = await testCommands(project, lists, `--env sim --seed 1 --set mistake=${bug}`);
  expect([code, anomaly]).toEqual([1, name]);
  expect(await project.harness('check', 'store/latest')).toMatchObject({ code: 1, out: expect.stringContaining(name) });
});

it.each([
  ['crash-at-stop', 'n2 crashed after its stop signal: AssertionError'],
  ['unreadable-log', 'Lists did not start again on n1'],
])('the bug %s is found', async (bug, text) => {
  using project = new TempProject();
  const { code, out } = await testCommands(project, lists, `--env sim --seed 1 --set mistake=${bug},rounds=3`);
  expect([code, out]).toEqual([1, expect.stringContaining(text)]);
  expect(out).not.toContain('Raise --set rounds');
});

it('a search shrinks a lost sort to a few commands, which fail again in a replay', async () => {
  using project = new TempProject();
  const { code, out } = await project.harness(
    'explore',
    '--system',
    lists,
    '--set',
    'mistake=unlogged-sort,burst=20',
    '--node-count',
    '1',
    '--seed',
    '1',
  );
  expect([code, out]).toEqual([1, expect.stringContaining('data changed (list items)')]);
  expect(out).toMatch(/bug report +store\/\S+\/bug-report\.md/);
  const report = readFileSync(project.path('store/latest/bug-report.md'), 'utf8');
  const commands = report.match(/^(?:push|pop|sort|drop|rename)\b/gm) ?? [];
  expect(commands.length).toBeLessThanOrEqual(5);
  expect(commands).toContain('sort');
  expect((await project.harness('replay', 'store/latest')).code).toBe(1);
});

it('a disk sweep finds a recovery that rewrites its log in place, and passes the original', async () => {
  using project = new TempProject();
  for (const name of ['lists.mjs', 'server.mjs']) writeFileSync(project.path(name), read(name));
  const flags = 'sweep disk --system ./lists.mjs --workload commands --node-count 1 --seed 1 --stages 1 --no-shrink';
  const sweep = (site: string) => project.harness(...flags.split(' '), '--site', site);
  expect(await sweep('rename,write log')).toMatchObject({ code: 0, out: expect.not.stringContaining('no verdict') });
  replaceText(project, 'server.mjs', '${FOLDER}/next', '${FOLDER}/log');
  const { code, out } = await sweep('truncate');
  expect([code, out]).toEqual([1, expect.stringContaining('data changed (missing list)')]);
});

it("a compaction of etcd's history is no change of its data", async () => {
  using project = new TempProject();
  const flags = '--env sim --seed 1 --node-count 1 --nemesis admin:compact --set burst=30,avoid=kv/txn+kv/compaction';
  expect((await testCommands(project, 'etcd', flags)).report.outcome).toMatchObject({ kind: 'valid' });
});

it.each(['redis', 'etcd'])('%s keeps its data across restarts and admin calls', async (system) => {
  using project = new TempProject();
  const avoid = system === 'etcd' ? ' --set avoid=kv/txn' : '';
  const flags = `--env sim --seed 1 --node-count 3 --set rounds=6 --set burst=50${avoid}`;
  const { report } = await testCommands(project, system, flags);
  expect(report.outcome).toMatchObject({ kind: 'valid' });
  expect(new Set(report.faults.flatMap(({ nemesis, proof }) => (proof.held ? nemesis : [])))).toEqual(
    new Set(['stop', 'admin']),
  );
});

it.each([
  ["generator: () => () => { throw new Error('oops'); },", '', "The generator of the store's commands failed: oops"],
  ['generator: () => () => { for (;;); },', '', 'it did not return within 4 s'],
  ['', 'srot', 'Unknown kind of command in --set avoid "srot". Did you mean sort?'],
])('the field %j with avoid=%s is a usage error', async (generator, avoid, message) => {
  const definition = read('lists.mjs').replace('    isAtomic:', `    ${generator}\n    isAtomic:`);
  using project = new ApiProject({ 'store.mjs': definition, 'server.mjs': read('server.mjs') });
  const flags = `test --system ./store.mjs --env local --node-count 1 --set avoid=${avoid || 'none'}`;
  expect(await project.harness(...flags.split(' '))).toMatchObject({
    code: 254,
    err: expect.stringContaining(message),
  });
});

it('a run sends no command after its first failure', async () => {
  using project = new TempProject();
  const flags =
    '--env local --seed 1 --set mistake=wrong-count,rounds=1000,burst=40,deadline=0.1 --nemesis-interval 0.1';
  const { code, report } = await testCommands(project, lists, flags);
  const [first] = report.incidents;
  const history = readFileSync(project.path('store/latest/history.jsonl'), 'utf8').trim().split('\n');
  const commands = history.map((line) => JSON.parse(line)).filter(({ f }) => f === 'runCommand');
  expect([code, first?.anomaly]).toEqual([1, 'failed integrity check']);
  expect(commands.at(-1).time).toBeLessThan(first!.window.to);
});
