/** Tests `harness replay`, and reusing the faults of a run with `--schedule`. */
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import { TempProject } from './temp-project.ts';

const short = '--env sim --system raft --node-count 3 --time-limit 4 --rate 20';

it('a run with fault bursts replays exactly, and its schedule works with another seed', async () => {
  using project = new TempProject();
  const first = await project.inProcess(
    'test',
    ...`${short} --nemesis kill,partition --fault-pattern bursts,timeout=0.5 --seed 3 --verbose`.split(' '),
  );
  const events = /trace {7}([\d,]+) events/.exec(first.out)?.[1];
  const again = await project.inProcess('replay');
  expect(again.out).toContain(`steps       the same ${events} events as before`);
  expect(again.code).toBe(first.code);

  const folder = join(project.folder, 'store/raft-register-kill+partition');
  const [run = ''] = readdirSync(folder);
  const schedule = join(folder, run, 'schedule.json');
  const readFaults = (file: string): readonly unknown[] =>
    (JSON.parse(readFileSync(file, 'utf8')) as { faults: { fault: unknown; begunAt: number }[] }).faults.map(
      ({ fault, begunAt }) => [fault, begunAt],
    );
  const other = await project.inProcess('test', ...`${short} --verbose --seed 4 --schedule ${schedule}`.split(' '));
  expect(other.out).toContain(`--schedule ${schedule}`);
  const otherRun = /report {6}(\S+)\/index\.html/.exec(other.out)?.[1] ?? '';
  expect(readFaults(join(project.folder, otherRun, 'schedule.json'))).toEqual(readFaults(schedule));
});

it('an invalid schedule is rejected', async () => {
  using project = new TempProject();
  const file = join(project.folder, 'faults.json');
  const reject = async (content: string): Promise<string> => {
    writeFileSync(file, content);
    const { code, err } = await project.inProcess('test', ...`${short} --schedule faults.json`.split(' '));
    expect(code).toBe(254);
    return err;
  };
  expect(await reject('{')).toMatch(/^Cannot read the schedule faults\.json: .* Example: /);
  expect(await reject('{"faults": []}')).toMatch(
    /^faults\.json is not a schedule: faults: expected at least one fault/,
  );
  const kill = (node: string): string =>
    `{"faults": [{"fault": {"kind": "kill", "nodes": ["${node}"]}, "begunAt": 1000000000}]}`;
  expect(await reject(kill('n1').replace('kill', 'crash'))).toMatch(/its kind to be .*"kill".*, found "crash"/);
  expect(await reject(kill('n9'))).toMatchInlineSnapshot(
    `"faults.json targets node n9, but the node count is 3. Set --node-count."`,
  );
});

it('a run with quorum churn and replayed messages ends after its last move, and replays exactly', async () => {
  using project = new TempProject();
  const words = '--time-limit 1000 --fault-pattern churn,timeout=1,changes=8 --network replay=0.9,replay-max-age=9000';
  const system = '--env sim --system raft --node-count 3 --nemesis kill,partition,packets,membership --seed 3';
  const first = await project.inProcess('test', ...`${system} ${words}`.split(' '));
  const { command, durations, trace } = JSON.parse(
    readFileSync(join(project.folder, 'store/latest/results.json'), 'utf8'),
  ) as RunReport;
  expect(first.code).toBe(0);
  expect(command).toContain(words);
  expect(durations.run).toBeLessThan(100);
  const again = await project.inProcess('replay');
  expect(again.out).toContain(`steps       the same ${trace?.events.toLocaleString('en')} events as before`);
});

it('a replay omits the nemesis variants that the system does not support', async () => {
  using project = new TempProject();
  const words =
    '--env sim --system craq --node-count 3 --nemesis membership --time-limit 8 --nemesis-interval 0.5 --rate 20';
  await project.inProcess('test', ...`${words} --seed 4`.split(' '));
  expect((await project.inProcess('replay')).out).toMatch(/steps {7}the same [\d,]+ events as before/);
});

it('a run reports if its time limit cut quorum churn short', async () => {
  using project = new TempProject();
  const { out } = await project.inProcess(
    'test',
    ...`${short} --nemesis partition --fault-pattern churn,timeout=1,changes=900 --seed 1`.split(' '),
  );
  expect(out).toContain(
    'The time limit ended quorum churn before all 900 quorum changes were made. Raise --time-limit.',
  );
});

it('a run is inconclusive if no write succeeded during quorum churn', async () => {
  using project = new TempProject();
  const words =
    '--env sim --system two-phase-commit --nemesis partition --node-count 3 --fault-pattern churn,timeout=1,changes=1 --seed 1';
  const { code, out } = await project.inProcess('test', ...words.split(' '));
  expect(code).toBe(2);
  expect(/No write succeeded.*/.exec(out)?.[0]).toMatchInlineSnapshot(
    `"No write succeeded during quorum churn. Raise the changes of --fault-pattern."`,
  );
});

it('a replay of the latest run is compared with that run, not with itself', async () => {
  using project = new TempProject();
  await project.inProcess('test', ...`${short} --seed 1`.split(' '));
  const results = project.path('store/latest/results.json');
  const report = JSON.parse(readFileSync(results, 'utf8')) as RunReport;
  writeFileSync(results, JSON.stringify({ ...report, trace: { events: 1, hash: 'other' } }));
  expect((await project.inProcess('replay')).out).toContain('DIFFERENT from the original run (1 events, hash other)');
  writeFileSync(results, JSON.stringify({ ...report, trace: { ...report.trace, hash: 'other' } }));
  expect((await project.inProcess('replay')).out).toMatch(/the same number of events \(.+\), but DIFFERENT contents/);
});

it('a failed seed that now draws another run is inconclusive, also when it is analyzed or replayed again', async () => {
  using project = new TempProject();
  await project.inProcess('test', ...`${short} --seed 1`.split(' '));
  const report = JSON.parse(readFileSync(project.path('store/latest/results.json'), 'utf8')) as RunReport;
  const replayAs = (exitCode: number, hash: string | undefined) => {
    const saved = { ...report, outcome: { ...report.outcome, exitCode }, trace: { ...report.trace, hash } };
    writeFileSync(project.path('store/latest/results.json'), JSON.stringify(saved));
    return project.inProcess('replay');
  };
  expect((await replayAs(0, 'other')).code).toBe(0);
  // With the same steps, the earlier verdict was wrong.
  expect((await replayAs(1, report.trace?.hash)).code).toBe(0);
  expect(await replayAs(1, 'other')).toMatchObject({ code: 2, out: expect.stringContaining('took other steps') });
  await project.inProcess('replay', '--record', project.path('never-failed.json'));
  expect(readdirSync(project.path('.'))).not.toContain('never-failed.json');
  expect([(await project.inProcess('check')).code, (await project.inProcess('replay')).code]).toEqual([2, 2]);
});
