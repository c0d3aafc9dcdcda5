/** Admin calls, membership changes and corruption of simulated stores. Needs etcd and Python. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import { confirmedFaults, expectRepeats, projectWith, replaceText, simulate } from './simulated-stores.ts';
import type { TempProject } from './temp-project.ts';

const define = (project: TempProject, fields: string): void =>
  replaceText(project, 'harness.config.mjs', "name: 'mystore',", `name: 'mystore', ${fields},`);

/** Explores until a seed fails, checks that its shrunk script replays exactly, and returns the faults that it needs. */
async function findAndReplay(project: TempProject, flags: string): Promise<string | undefined> {
  const found = await project.inProcess('explore', ...`${flags} --seed 1 --seeds 12 --jobs 1`.split(' '));
  expect(found).toMatchObject({ code: 1 });
  const { incidents } = JSON.parse(readFileSync(project.path('store/latest/results.json'), 'utf8')) as RunReport;
  const replayed = await project.harness('replay', 'store/latest/script.json');
  expect(replayed).toMatchObject({ code: 1, out: expect.stringMatching(/the same [\d,]+ events as before/) });
  return incidents?.[0]?.cause;
}

it('a kill is aimed at a compaction that rewrites the log in place', async () => {
  using project = await projectWith('Python');
  const compact = `if self.path == "/compact":
                    log.truncate(0)
                    os.fsync(log.fileno())
                    for item in list(data.items()): write(*item)
                if self.command == "PUT":`;
  replaceText(project, 'store.py', 'if self.command == "PUT":', compact);
  define(project, "admin: { compact: (client) => client.read('compact') }");
  expect(await findAndReplay(project, '--node-count 1 --nemesis admin,kill')).toMatch(
    /needs a call of compact on n1,? and a kill of n1/,
  );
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
  expect(await findAndReplay(project, '--node-count 3 --nemesis membership')).toContain(
    'needs a membership change (removing n1)',
  );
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
  const remark = expect.stringMatching(/^Not a finding, because the data of n. was corrupted: .*bad checksum/);
  expect(outcome).toMatchObject({ kind: 'valid', reasons: expect.arrayContaining([remark]) });
});

it.each([
  [['n1'], 'No write succeeded while n1 was down for its corruption'],
  [['n2', 'n3'], 'The corrupted nodes (n2, n3) were not a minority of their replicas'],
])('a schedule that corrupts %s is inconclusive', async (nodes, reason) => {
  using project = await checkingProject();
  const flags = '--node-count 3 --time-limit 12 --rate 10 --seed 1';
  await simulate(project, `${flags} --nemesis disk:corrupt --nemesis-interval 1`);
  const schedule: unknown = JSON.parse(
    readFileSync(project.path('store/latest/schedule.json'), 'utf8'),
    (key, value: unknown) => (key === 'nodes' ? nodes : value),
  );
  writeFileSync(project.path('edited.json'), JSON.stringify(schedule));
  const { outcome } = (await simulate(project, `${flags} --schedule edited.json`)).report;
  expect([outcome.kind, outcome.reasons[0]]).toEqual([
    'inconclusive',
    `${reason}, so even a correct store may lose data.`,
  ]);
});
