/** Admin calls, membership changes and corruption of simulated stores. Needs etcd and Python. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import { confirmedFaults, expectRepeats, projectWith, replaceText, simulate } from './simulated-stores.ts';
import type { TempProject } from './temp-project.ts';

const define = (project: TempProject, fields: string): void =>
  replaceText(project, 'harness.config.mjs', "name: 'mystore',", `name: 'mystore', ${fields},`);

const readLatest = (project: TempProject): RunReport =>
  JSON.parse(readFileSync(project.path('store/latest/results.json'), 'utf8')) as RunReport;

it('a kill is aimed at a compaction that rewrites the log in place', async () => {
  using project = await projectWith('Python');
  const compact = `if self.path == "/compact":
                    log.truncate(0)
                    os.fsync(log.fileno())
                    for item in list(data.items()): write(*item)
                if self.command == "PUT":`;
  replaceText(project, 'store.py', 'if self.command == "PUT":', compact);
  define(project, "admin: { compact: (client) => client.read('compact') }");
  const search =
    'explore --node-count 1 --nemesis admin,kill --rate 15 --time-limit 5 --seed 3 --seeds 12 --jobs 1 --no-shrink';
  expect(await project.inProcess(...search.split(' '))).toMatchObject({ code: 1 });
  expect(new Set(readLatest(project).faults.map(({ kind }) => kind))).toEqual(new Set(['admin', 'kill']));
});

it('an admin function that never succeeds is a remark, and inconclusive if it was named', async () => {
  using project = await projectWith('Python');
  define(project, "admin: { good: (client) => client.read('x'), bad: async () => new Response('', { status: 404 }) }");
  const run = async (nemesis: string) =>
    (await simulate(project, `--node-count 1 --rate 25 --time-limit 3 --seed 1 --nemesis ${nemesis}`)).report.outcome;
  const reasons = expect.arrayContaining([expect.stringMatching(/^The admin function bad never succeeded.*404/)]);
  expect(await run('admin')).toMatchObject({ kind: 'valid', reasons });
  expect(await run('admin:good,admin:bad')).toMatchObject({ kind: 'inconclusive', reasons });
});

it('etcd repeats with admin calls and membership changes', async () => {
  const run = await expectRepeats('etcd', '--node-count 3 --nemesis admin,membership --time-limit 6');
  expect(confirmedFaults(run)).toEqual(new Set(['admin', 'membership']));
  expect(run.report.faults.filter(({ healed }) => !healed.held)).toEqual([]);
});

it('a write that is lost with a replaced node shrinks to the membership change', async () => {
  using project = await projectWith('Python');
  define(
    project,
    `members: async () => globalThis.members ?? ['n1', 'n2', 'n3'],
    setMembers: async (_, nodes) => (globalThis.members = nodes.map(({ name }) => name))`,
  );
  const { report } = await simulate(
    project,
    '--node-count 3 --nemesis membership --nemesis-interval 0.5 --rate 15 --time-limit 3 --seed 1',
  );
  expect(report.outcome.kind).toBe('violated');
  expect(await project.inProcess('shrink')).toMatchObject({ code: 1 });
  const { faults, incidents } = readLatest(project);
  expect([faults.length, incidents?.[0]?.cause]).toEqual([1, expect.stringContaining('(removing n1)')]);
  expect(await project.harness('replay')).toMatchObject({ code: 1, out: expect.stringMatching(/steps +the same/) });
});

/** A store whose nodes exit if their file `state` is damaged. n1 has the data, and the others forward to it. */
async function checkingProject(): Promise<TempProject> {
  const project = await projectWith('Python');
  const check = `if not os.path.exists(folder + "/state"): open(folder + "/state", "w").write("intact")
if open(folder + "/state", "rb").read() != b"intact": sys.exit("error: bad checksum")`;
  replaceText(project, 'store.py', '\nrecover()', `\n${check}\nrecover()`);
  return project;
}

it.each(['sim', 'local'])('one of three nodes is corrupted, and may refuse to start (%s)', async (environment) => {
  using project = await checkingProject();
  const flags = '--node-count 3 --nemesis disk:corrupt --nemesis-interval 1 --time-limit 15 --rate 25 --seed 1 --json';
  const { out } = await project.inProcess('test', '--env', environment, ...flags.split(' '));
  const { outcome, faults } = JSON.parse(out) as RunReport;
  expect(faults.filter(({ kind }) => kind === 'corrupt').map(({ proof }) => proof.text)).toEqual([
    expect.stringMatching(/^n[23]: .* "state" \(size 6\) at offset \d$/),
  ]);
  const remark = expect.stringMatching(/was corrupted.*bad checksum/);
  expect(outcome).toMatchObject({ kind: 'valid', reasons: expect.arrayContaining([remark]) });
});

it('a schedule is inconclusive if it corrupts the only copy, or a majority', async () => {
  using project = await checkingProject();
  const flags = '--node-count 3 --time-limit 12 --rate 10 --seed 1';
  await simulate(project, `${flags} --nemesis disk:corrupt --nemesis-interval 1`);
  const saved = readFileSync(project.path('store/latest/schedule.json'), 'utf8');
  for (const [reason, nodes] of Object.entries({ 'No write succeeded': ['n1'], 'not a minority': ['n2', 'n3'] })) {
    const schedule: unknown = JSON.parse(saved, (key, value: unknown) => (key === 'nodes' ? nodes : value));
    writeFileSync(project.path('edited.json'), JSON.stringify(schedule));
    const { outcome } = (await simulate(project, `${flags} --schedule edited.json`)).report;
    expect([outcome.kind, outcome.reasons[0]]).toEqual(['inconclusive', expect.stringContaining(reason)]);
  }
});
