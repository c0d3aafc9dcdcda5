/** The `afterRestart` function of a store, in simulation and on local processes. Needs Python. */
import { expect, it } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import { expectRepeats, projectWith, replaceText } from './simulated-stores.ts';
import type { TempProject } from './temp-project.ts';

const addHook = (project: TempProject, hook: string): void =>
  replaceText(project, 'harness.config.mjs', "name: 'mystore',", `name: 'mystore', afterRestart: ${hook},`);

/** Makes a restarted server listen late, and refuse all requests until the second request to unseal it. */
function seal(project: TempProject): void {
  const start = `seals = [1, 2] if os.path.exists(folder + "/used") else []
open(folder + "/used", "w").close()
threading.Event().wait(0.1)`;
  const check = `if self.path == "/unseal" and seals: seals.pop()
        if seals: return self.send_error(503)`;
  replaceText(project, 'store.py', '\nrecover()', `\n${start}\nrecover()`);
  replaceText(project, 'store.py', 'if me != first:', `${check}\n        if me != first:`);
  addHook(project, "async (client) => await client.read('unseal')");
}

async function run(project: TempProject, environment: string): Promise<RunReport> {
  const flags = '--node-count 1 --nemesis kill --nemesis-interval 2 --time-limit 9 --rate 25 --seed 1 --json';
  return JSON.parse((await project.inProcess('test', '--env', environment, ...flags.split(' '))).out) as RunReport;
}

it('afterRestart is retried until it has unsealed a local process', async () => {
  using project = await projectWith('Python');
  seal(project);
  expect((await run(project, 'local')).outcome).toMatchObject({ kind: 'valid' });
});

it('a failing afterRestart is named, and the lost writes that follow are not counted', async () => {
  using project = await projectWith('Python');
  replaceText(project, 'store.py', '\nrecover()', '');
  addHook(project, "async () => { throw new Error('wrong key'); }");
  const { exitCode, headline, reasons } = (await run(project, 'sim')).outcome;
  expect(headline).toContain('afterRestart');
  expect([exitCode, reasons[0]]).toEqual([2, expect.stringMatching(/wrong key.*linearizability/)]);
});

it('afterRestart repeats, also if the node is paused or killed again meanwhile', async () => {
  const { report } = await expectRepeats('Python', '--node-count 1 --nemesis kill,pause --time-limit 8', seal);
  expect(report.coverage.map(({ name }) => name)).not.toContain('restarts completed');
});

it('an afterRestart that returns false is named if a corrupted node serves clients', async () => {
  using project = await projectWith('Python');
  replaceText(project, 'store.py', '\nrecover()', '\nopen(folder + "/state", "wb", 0).write(b"state")');
  addHook(project, 'async () => false');
  const flags = '--env sim --node-count 3 --nemesis disk:corrupt --time-limit 10 --rate 10 --seed 1 --json';
  const { coverage } = JSON.parse((await project.inProcess('test', ...flags.split(' '))).out) as RunReport;
  expect(coverage.find(({ name }) => name === 'restarts completed')?.text).toContain('it returned false');
});
