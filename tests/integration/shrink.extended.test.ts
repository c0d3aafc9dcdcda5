/** Tests `harness shrink`, the replay of scripts, and shrinking by `explore` and `matrix`, in simulation. */
import { copyFileSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import type { CommandRecord, RunSummary } from '../../src/report/run-summary.ts';
import { type CommandResult, TempProject } from './temp-project.ts';

const flags =
  '--system raft --bug stale-read --node-count 3 --concurrency 1n --rate 15 --time-limit 5 --nemesis-interval 2';
const failing = `--env sim ${flags} --nemesis partition:primary --seed 5`;

let project: TempProject;
beforeAll(() => {
  project = new TempProject();
});
afterAll(() => project[Symbol.dispose]());

const harness = (line: string) => project.inProcess(...line.split(' '));
const read = (...path: readonly string[]): string => readFileSync(project.path(...path), 'utf8');
const results = (folder: string): RunReport => JSON.parse(read(folder, 'results.json')) as RunReport;
const listRows = async (store: string): Promise<readonly RunSummary[]> =>
  JSON.parse((await harness(`runs --json --store ${store}`)).out) as RunSummary[];

describe('a shrunk run', () => {
  let original: RunReport;
  let shrunk: RunReport;
  let output: CommandResult;
  beforeAll(async () => {
    original = JSON.parse((await harness(`test ${failing} --json`)).out) as RunReport;
    output = await harness('shrink --for 1h');
    shrunk = results('store/latest');
    copyFileSync(project.path('store/latest/script.json'), project.path('bug.json'));
  });

  it('is printed with its cause, and with advice on how to keep it', () => {
    expect(output.out).toMatch(/cause +The failure needs a partition.*keep +store\S+script/s);
    expect(output.code).toBe(1);
  });

  it('belongs to the row of the original run', async () => {
    expect(shrunk.shrunk).toMatchObject({ from: original.name, isComplete: true });
    expect(await listRows('store')).toMatchObject([{ folder: original.name, shrunk: { folder: shrunk.name } }]);
  });

  it('replays to the same bytes in a new process, without a link to a run that is not there', async () => {
    const { code, out } = await project.harness('replay', 'bug.json', '--store', 'copy');
    expect([code, out]).toEqual([1, expect.stringMatching(/steps +the same \d+ events/)]);
    expect(read('copy/latest/history.jsonl')).toBe(read('store', shrunk.name, 'history.jsonl'));
    expect(results('copy/latest').shrunk).toEqual({ ...shrunk.shrunk, from: null });
  });

  it('passes without the planted bug, as a plan of its own', async () => {
    const { code, out } = await harness('replay bug.json --bug none --store fixed');
    expect([code, out]).toEqual([0, expect.stringContaining('which had the planted bug stale-read')]);
    expect(await listRows('fixed')).toMatchObject([
      { title: 'raft × partition, script', plan: expect.stringMatching(/^replay --system raft /) },
    ]);
    const again = await harness(`shrink ${realpathSync(project.path('fixed/latest'))}/script.json --store fixed`);
    expect([again.code, again.out]).toEqual([2, expect.stringContaining('does not fail')]);
  });

  const withElectionTimeouts = (factor: number): string => {
    const script = JSON.parse(read('bug.json'));
    for (const name of ['heartbeat', 'electionMin', 'electionMax']) script.plan.systemOptions[name] *= factor;
    writeFileSync(project.path('slower.json'), JSON.stringify(script));
    return 'slower.json --store slower';
  };

  it('still fails after the election timeouts have changed', async () => {
    const { code, out } = await harness(`replay ${withElectionTimeouts(3)}`);
    expect([code, out]).toEqual([1, expect.stringMatching(/tried +The script itself did not fail/)]);
    const updated = await harness('replay slower/latest/script.json --store slower');
    expect([updated.code, updated.out]).toEqual([1, expect.not.stringContaining('The script itself')]);
  });

  it('is inconclusive if it passes with other timeouts than it failed with', async () => {
    const { code, out } = await harness(`replay ${withElectionTimeouts(3)} --bug none`);
    expect([code, out]).toEqual([2, expect.stringMatching(/does not show a fix: heartbeat is \d+ instead of \d+/)]);
  });

  it.each([
    ['', 'the planted bug stale-read is still on'],
    [' --bug none', 'the leader did not change'],
  ])('is inconclusive if no schedule has the failover that it relied on%s', async (flag, reason) => {
    const script = JSON.parse(read('bug.json'));
    script.script.actions = script.script.actions.filter(({ type }: { type: string }) => type === 'call');
    writeFileSync(project.path('no-failover.json'), JSON.stringify(script));
    const { code, out } = await harness(`replay no-failover.json --store slower --json${flag}`);
    expect([code, (JSON.parse(out) as RunReport).outcome]).toMatchObject([2, { exitCode: 2 }]);
    expect(out).toContain(reason);
    expect((await harness('check --store slower')).code).toBe(2);
  });

  it('states no cause once its steps have changed', async () => {
    writeFileSync(project.path('edited.json'), read('bug.json').replace(/"trace": "\w+"/, '"trace": "other"'));
    const { code, out } = await harness('replay edited.json --store edited');
    expect([code, out]).toEqual([1, expect.stringContaining('different from the recorded run')]);
    expect([results('edited/latest').shrunk, out]).toEqual([
      undefined,
      expect.not.stringContaining('The failure needs'),
    ]);
  });

  it('is refused if its script is damaged', async () => {
    writeFileSync(project.path('cut.json'), read('bug.json').slice(0, -20));
    const { code, err } = await harness('replay cut.json');
    expect([code, err]).toEqual([254, expect.stringMatching(/^cut\.json is not a valid script: /)]);
  });

  it('can also be recorded whole', async () => {
    await harness(`replay store/${original.name} --record whole.json --store whole`);
    const { code, out } = await harness('replay whole.json --store whole --json');
    expect([code, (JSON.parse(out) as RunReport).counts]).toEqual([1, original.counts]);
  });

  it('is never replaced by another recording', async () => {
    const record = (file: string) => harness(`replay ${original.name} --record ${file}`);
    expect((await record('again.json')).code).toBe(1);
    const files = [read('again.json'), read('bug.json')];
    const same = await record('again.json');
    const other = await record('bug.json');
    expect([same.code, other.code, other.err]).toEqual([1, 254, expect.stringMatching(/^bug\.json already exists/)]);
    expect([read('again.json'), read('bug.json')]).toEqual(files);
  });

  it('is not made from a run that no longer fails', async () => {
    const plan = `store/${original.name}/test.json`;
    writeFileSync(project.path(plan), read(plan).replace('"bug": "stale-read"', '"bug": null'));
    const { code, out } = await harness(`shrink store/${original.name} --for 1h`);
    expect([code, out]).toEqual([2, expect.stringContaining('no longer shows a violation of linearizability')]);
  });
});

it('a lost write is still a lost write in the shrunk run, and in its replay', async () => {
  const lost =
    '--system raft --bug no-fsync --node-count 1 --nemesis kill --rate 10 --time-limit 3 --nemesis-interval 1';
  const runs = [`test --env sim ${lost} --set keys=20 --seed 1`, 'shrink --for 1h', 'replay'];
  for (const line of runs) {
    await harness(`${line} --store lost`);
    expect([line, results('lost/latest').outcome.headline]).toEqual([line, expect.stringMatching(/: lost write\./)]);
  }
});

/** The time limits of `explore` and `matrix` are fixed, so an overloaded machine may have no shrunk run. */
const outOfTime = 'There was not enough time.';

it('explore reports the failure as found, and its shrunk run', async ({ skip }) => {
  const line = `explore ${flags} --nemesis partition:primary --seed 1 --store explored --json --reporter junit`;
  const { code, out, err } = await harness(line);
  const { failing: found, shrunk } = JSON.parse(out) as { failing: RunReport; shrunk: { folder: string } };
  const [row, ...others] = await listRows('explored');
  expect([code, others, results(`explored/${row?.folder}`).trace]).toEqual([1, [], found.trace]);
  expect(read('explored/junit.xml').match(/<failure/g)).toHaveLength(1);
  skip(err.includes(outOfTime));
  expect([row?.shrunk?.folder, results('explored/latest').name]).toEqual([shrunk.folder, shrunk.folder]);
});

it('a matrix cell links to its shrunk run', async ({ skip }) => {
  const { code, out, err } = await harness(`matrix ${failing} --seeds 1 --store cells --json`);
  skip(err.includes(outOfTime));
  const { rows } = JSON.parse(out) as CommandRecord;
  const { name, shrunk } = results('cells/latest');
  expect([code, rows]).toMatchObject([1, [{ folder: shrunk?.from, shrunk: { folder: name } }]]);
  expect(await listRows('cells')).toHaveLength(1);
});
