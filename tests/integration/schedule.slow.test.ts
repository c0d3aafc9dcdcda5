/** Tests `--schedule` on the command line. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import { TempProject } from './temp-project.ts';

const raft = 'test --env sim --system raft --node-count 3 --rate 20 --seed 3 --json';

const kills = (...times: (readonly [number, number])[]): string =>
  JSON.stringify({
    timesFrom: 'main-phase',
    faults: times.map(([begunAt, endAt]) => ({ fault: { kind: 'kill', nodes: ['n1'] }, begunAt, endAt })),
  });

async function runTest(project: TempProject, flags: string): Promise<RunReport> {
  return JSON.parse((await project.inProcess(...`${raft} ${flags}`.split(' '))).out) as RunReport;
}

it('the default time limit is extended to cover the schedule, even if it comes from the configuration', async () => {
  using project = new TempProject();
  writeFileSync(project.path('harness.config.mjs'), `export default { defaults: { 'time-limit': 4 } };`);
  writeFileSync(project.path('faults.json'), `\uFEFF${kills([1e9, 2e9], [6e9, 7.5e9])}`, 'utf16le');
  const { outcome, plan, faults } = await runTest(project, '--schedule faults.json');
  expect([outcome.kind, plan.timeLimit, faults.length]).toEqual(['valid', 8, 2]);
});

it("a run's own schedule is accepted with the faults of its liveness phase", async () => {
  using project = new TempProject();
  const listFaults = ({ faults }: RunReport) => faults.map(({ kind, nodes, begunAt }) => [kind, nodes, begunAt]);
  const first = await runTest(project, '--nemesis kill --time-limit 5 --liveness');
  expect(first.faults.at(-1)?.nemesis).toBe('liveness');
  copyFileSync(project.path('store/latest/schedule.json'), project.path('own.json'));
  expect(JSON.parse(readFileSync(project.path('own.json'), 'utf8')).timesFrom).toBe('main-phase');

  for (const flags of ['--time-limit 5 --liveness', '--time-limit 12']) {
    const again = await runTest(project, `--schedule own.json ${flags}`);
    expect([again.outcome.kind, listFaults(again)]).toEqual(['valid', listFaults(first)]);
  }
});

it.each([
  [kills([5, 7]), /^faults\.json ends within the first millisecond\. Give times in nanoseconds\./],
  [kills([5e9, 2e9]), /^faults\.json has a kill that ends before it starts\./],
])('a schedule whose faults would have no effect is refused', async (content, message) => {
  using project = new TempProject();
  writeFileSync(project.path('faults.json'), content);
  const { code, err } = await project.inProcess(...`${raft} --schedule faults.json`.split(' '));
  expect([code, err]).toEqual([254, expect.stringMatching(message)]);
});

it('matrix refuses a schedule in the defaults of the configuration', async () => {
  using project = new TempProject();
  writeFileSync(project.path('harness.config.mjs'), `export default { defaults: { schedule: 'faults.json' } };`);
  const { code, err } = await project.inProcess(
    ...'matrix --env sim --system raft --nemesis kill --seeds 1'.split(' '),
  );
  expect([code, err]).toEqual([254, expect.stringMatching(/^The configuration sets a default schedule, /)]);
});
