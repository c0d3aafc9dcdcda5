/** `pause:thread`, on a server whose second thread can undo a write. Needs a C compiler and user namespaces. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { replaceText } from './simulated-stores.ts';
import { smallStores } from './small-stores.ts';
import type { CommandResult, TempProject } from './temp-project.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

const store = 'unlocked-rewrite';

function runStore(project: TempProject, nemesis: string, settings: string): Promise<CommandResult> {
  const flags = `test --system ${store} --env sim --seed 1 --time-limit 10 --nemesis-interval 1 --rate 20`;
  return project.inProcess(...flags.split(' '), '--nemesis', nemesis, '--set', `keys=1,${settings}`);
}

const readReport = (project: TempProject): RunReport =>
  JSON.parse(readFileSync(project.path('store/latest/results.json'), 'utf8')) as RunReport;

const readOperations = (project: TempProject): readonly string[] =>
  readFileSync(project.path('store/latest/history.jsonl'), 'utf8')
    .split('\n')
    .filter((line) => !line.includes('"nemesis"'))
    .map((line) => line.replace(/"index":\d+/, ''));

it('finds a race that a pause of the whole node cannot, and shrinks it to a script that the fix passes', async () => {
  using project = smallStores(store);
  expect((await runStore(project, 'pause', 'mistake=true')).code).toBe(0);
  expect((await runStore(project, 'pause:thread', 'mistake=false')).code).toBe(0);
  expect((await runStore(project, 'pause:thread', 'mistake=true')).code).toBe(1);

  const keyStep = /rewriter.*rewriting key .*`announce` < `rewrite`/;
  expect(await project.inProcess('shrink')).toMatchObject({ code: 1, out: expect.stringMatching(keyStep) });
  expect(readReport(project).faults.map(({ variant }) => variant)).toEqual(['thread']);
  expect(await project.inProcess('replay')).toMatchObject({ code: 1, out: expect.stringMatching(/steps +the same/) });

  const source = readFileSync(project.path(`${store}.c`), 'utf8');
  writeFileSync(project.path(`${store}.c`), source.replaceAll('if (mistake)', 'if (0)'));
  execFileSync('cc', ['-pthread', '-o', store, `${store}.c`], { cwd: project.folder });
  expect((await project.inProcess('replay', 'store/latest/script.json')).code).toBe(0);
  expect(readReport(project).faults.map(({ proof }) => proof.held)).toEqual([true]);
});

it('stalls a thread before a sync, restarts a node that then exits on purpose, and repeats that run', async () => {
  using project = smallStores(store);
  const settings = `syncs=true,watchdog=${constants.signals.SIGABRT}`;
  expect((await runStore(project, 'pause:thread', settings)).code).toBe(0);
  expect(readReport(project).faults[0]).toMatchObject({
    proof: { text: expect.stringMatching(/rewriter.*synced.*`announce` < `rewrite`/) },
    healed: { held: true, text: expect.stringContaining('SIGABRT') },
  });
  expect(readReport(project).warnings).toMatchObject([{ kind: 'exit-after-stall', nodes: ['n1'] }]);
  expect((await project.inProcess('replay', '--record', 'script.json')).out).toMatch(/steps +the same/);
  const recorded = readOperations(project);
  await project.inProcess('replay', 'script.json');
  expect(readOperations(project)).toEqual(recorded);
});

it('judges a store that survives no crash, unless a stall makes its node exit', async () => {
  using project = smallStores(store);
  replaceText(project, 'harness.config.mjs', "survives: 'kill'", "survives: 'nothing'");
  expect((await runStore(project, 'pause:thread', 'mistake=true')).code).toBe(1);
  expect((await runStore(project, 'pause:thread', `watchdog=${constants.signals.SIGABRT}`)).code).toBe(2);
  expect(readReport(project).outcome.reasons.join()).toContain('recovery from a crash');
});

it('blames a node that crashes after a stall', async () => {
  using project = smallStores(store);
  expect((await runStore(project, 'pause:thread', `watchdog=${constants.signals.SIGSEGV}`)).code).toBe(1);
  expect(readReport(project).findings.map(({ kind }) => kind)).toContain('exit');
});

it('blames a failed assertion after a stall, unless the definition has the line that the summary suggests', async () => {
  using project = smallStores(store);
  replaceText(project, `${store}.c`, 'raise(atoi(getenv("WATCHDOG")))', 'assert(!"the disk is too slow")');
  execFileSync('cc', ['-pthread', '-include', 'assert.h', '-o', store, `${store}.c`], { cwd: project.folder });
  const failed = await runStore(project, 'pause:thread', 'mistake=false');
  expect([failed.code, failed.out]).toEqual([1, expect.stringContaining('the disk is too slow')]);
  const [field = ''] = /intendedExits: \[.*\]/.exec(failed.out) ?? [];
  replaceText(project, 'harness.config.mjs', "      survives: 'kill',", `survives: 'kill', ${field},`);
  const words = `test --system ${store} --env sim --seed 1 --time-limit 10 --nemesis-interval 1 --rate 20 --nemesis pause:thread --set keys=1,mistake=false`;
  expect((await project.harness(...words.split(' '))).code).toBe(0);
  expect(readReport(project).excuses).toMatchObject([{ kind: 'crash' }]);
  expect((await project.harness(...words.split(' '), '--fail-on', 'crash')).code).toBe(1);
});

it('refuses the fault for a system that is not a simulated store', async () => {
  using project = smallStores();
  expect(
    await project.inProcess('test', '--system', 'raft', '--env', 'sim', '--nemesis', 'pause:thread'),
  ).toMatchObject({
    err: expect.stringContaining('pause:thread works only for stores.'),
  });
});
