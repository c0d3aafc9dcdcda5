/** Simulated stores in which several nodes report that they lead. Needs Python. */
import { expect, it } from 'vitest';
import { projectWith, replaceText, simulate } from './simulated-stores.ts';
import type { TempProject } from './temp-project.ts';

const flags = '--node-count 3 --rate 12 --time-limit 8 --seed 1';

/** A store whose nodes all forward to the first one. */
async function projectWithStatus(status: string): Promise<TempProject> {
  const project = await projectWith('Python');
  replaceText(
    project,
    'harness.config.mjs',
    "name: 'mystore',",
    `name: 'mystore', status: (_, { node }) => (${status}),`,
  );
  return project;
}

it('a store whose nodes all lead and share their data has no primary to aim at', async () => {
  using project = await projectWithStatus("{ leader: true, group: 'a' }");
  const { report, repeatable } = await simulate(project, `${flags} --nemesis partition,kill`);
  expect((await simulate(project, `${flags} --nemesis partition,kill`, 'harness')).repeatable).toEqual(repeatable);
  expect(report).toMatchObject({ outcome: { kind: 'valid' }, leaderChanges: null });
  expect(report.faults.filter(({ targets }) => targets.includes('primary'))).toEqual([]);
  expect(await project.inProcess('test', '--env', 'sim', '--nemesis', 'partition:primary')).toMatchObject({
    code: 254,
    err: expect.stringMatching(/has no leader: n1, n2 and n3/),
  });
});

it('a search does not mistake another writer for a new leader', async () => {
  using project = await projectWithStatus('{ leader: true }');
  const { code, out, err } = await project.harness(
    ...'explore --nemesis partition --seeds 1 --seed 1 --jobs 1'.split(' '),
  );
  expect(code).toBe(0);
  expect(out + err).toContain('showed no failover');
});

it('several leaders with separate data do not pass', async () => {
  using project = await projectWithStatus('{ leader: true }');
  replaceText(project, 'harness.config.mjs', 'all[0].client', 'me.client');
  const { report, repeatable } = await simulate(project, '--node-count 3 --rate 25 --time-limit 1 --seed 1');
  expect(report.outcome.exitCode).not.toBe(0);
  expect(repeatable['history.jsonl']).toContain('each claim to be the leader');
});

it('a store whose followers forward writes keeps its leader', async () => {
  using project = await projectWithStatus("{ leader: node === 'n2' }");
  const { report } = await simulate(project, `${flags} --nemesis partition:primary`);
  expect(report.outcome.kind).toBe('valid');
  expect(report.faults[0]?.targets).toContain('n2 (primary)');
});

it('says that the primary was a random node if no node has a role', async () => {
  using project = await projectWithStatus('[]');
  const { report } = await simulate(project, `${flags} --nemesis partition:primary`);
  expect(report.outcome.reasons.join()).toContain('a random node');
});
