/** The commands around `sweep disk`, on a small store in C. */
import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { execa } from 'execa';
import { beforeEach, expect, it } from 'vitest';
import type { DiskResult, SweepResults } from '../../src/campaigns/sweep/results.ts';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { readRecords } from '../../src/run/results/records.ts';
import { replaceText } from './simulated-stores.ts';
import { smallStores } from './small-stores.ts';
import { type TempProject, program } from './temp-project.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

const name = 'truncate-then-write';
const sweep = (project: TempProject, flags: string) =>
  project.harness(...`sweep disk --system ${name} --seed 1 ${flags}`.split(' '));

const readSweep = (project: TempProject, file: string): SweepResults =>
  (JSON.parse(readFileSync(project.path(file), 'utf8')) as { sweep: SweepResults }).sweep;

const listRuns = async (project: TempProject) => JSON.parse((await project.harness('runs', '--json')).out) as unknown;

function rebuild(project: TempProject, from: string, to: string): void {
  replaceText(project, `${name}.c`, from, to);
  execFileSync('cc', ['-o', name, `${name}.c`], { cwd: project.folder });
}

it('leads with the call, and shrinks to a script that finds its site in another build, too', async () => {
  using project = smallStores(name);
  const { code, out } = await sweep(project, '--set mistake=true --stages 1 --site truncate');
  expect([code, out]).toEqual([1, expect.stringMatching(/✗ n1 .*truncation.*`set`/)]);
  const [, folder = ''] = /harness replay (\S+)/.exec(out) ?? [];
  expect(readFileSync(project.path(folder, 'index.html'), 'utf8')).toContain('after its truncation');
  expect(out).toContain(`${folder}/bug-report.md`);
  const bugReport = readFileSync(project.path(folder, 'bug-report.md'), 'utf8');
  expect(bugReport).toContain('These are all writes');
  // The report has the server's command, the stack of the call, and a recipe for strace.
  expect(bugReport.match(/^(?:mkdir|rm |set \().*/gm)).toEqual([
    expect.stringMatching(/truncate-then-write \/tmp\/data\/n1 127.0.0.1 7000 true$/),
    expect.stringMatching(/^set \(truncate-then-write\+0x[\da-f]+\)$/),
    expect.stringMatching(/ -P \/tmp\/data\/n1\/sim-k\d+ .* -e inject=openat:delay_exit=10s:when=\d/),
  ]);
  expect(await listRuns(project)).toMatchObject([{ exitCode: 1, shrunk: { folder: folder.replace('store/', '') } }]);
  rebuild(project, '  int fd = open(mistake', '  getpid();\n  int fd = open(mistake');
  const replayed = await project.harness('replay', `${folder}/script.json`, '--keep-data', 'never');
  const files = readdirSync(project.path('store/latest/nodes/n1'), { recursive: true, encoding: 'utf8' });
  expect([replayed.code, files.filter((path) => path.startsWith('data/'))]).toEqual([1, []]);
});

it('merge shows the finding of a shard that was killed', async () => {
  using project = smallStores(name);
  const words = `sweep disk --system ${name} --seed 1 --set mistake=true --site truncate --shard 1/1 --store shard`;
  const killed = execa(process.execPath, [program, ...words.split(' ')], { cwd: project.folder, reject: false });
  const hasFailed = (): boolean => readRecords(project.path('shard')).some(({ exitCode }) => exitCode === 1);
  await expect
    .poll(hasFailed, { timeout: 200_000 })
    .toBe(true)
    .finally(() => killed.kill('SIGKILL'));
  await killed;

  expect(readRecords(project.path('shard'))).toMatchObject([{ isOpen: true }]);
  expect(await project.harness('merge', 'shard')).toMatchObject({
    code: 1,
    out: expect.stringContaining('harness replay'),
  });
});

it('runs each case in exactly one shard, and merges the shards of both spellings into one verdict', async () => {
  using project = smallStores(name);
  const cases = async (flags: string, command = 'sweep disk'): Promise<readonly string[]> => {
    const line = `${command} --system ${name} --seed 1 --site rename --json ${flags}`;
    const { out } = await project.harness(...line.split(' '));
    return (JSON.parse(out) as SweepResults).cases.map((one) => JSON.stringify(one));
  };
  const whole = await cases('--store whole');
  const shards = [...(await cases('--shard 1/2 --store a')), ...(await cases('--shard 2/2 --store b'))];
  expect(shards.toSorted()).toEqual(whole.toSorted());
  expect(await project.harness('merge', 'a', 'b', '--store', 'both')).toMatchObject({
    code: 0,
    out: expect.stringContaining(`✓ No failure in ${whole.length} cases at 1 call site.`),
  });
  const repeat = expect.stringMatching(/harness sweep disk --system truncate-then-write --seed 1 --site rename$/);
  expect(JSON.parse((await project.harness('runs', '--store', 'both', '--json')).out)).toMatchObject([{ repeat }]);
  const statuses = async (...folders: string[]) => {
    const { code } = await project.harness(
      'merge',
      ...folders,
      '--store',
      folders.join('-and-') + '-merged',
      '--json=all.json',
    );
    return [code, ...new Set(readSweep(project, 'all.json').stages?.map(({ status }) => status))];
  };
  expect([await statuses('a', 'b'), await statuses('a')]).toEqual([
    [0, 'complete'],
    [2, 'incomplete'],
  ]);
});

it('neither blames nor passes a store that cannot start after a fault in its first start', async () => {
  using project = smallStores(name);
  rebuild(
    project,
    'recover(void) {}',
    `recover(void) {
      char id;
      if (access("id", F_OK) == 0) check(read(open("id", O_RDONLY), &id, 1) == 1);
      else check(write(creat("id", 0644), "1", 1) == 1);
    }`,
  );
  const { cases } = JSON.parse((await sweep(project, '--site recover --json')).out) as SweepResults;
  expect(
    (cases as readonly DiskResult[])
      .map(({ effect, site, outcome, kind }) => `${effect} ${site.call}: ${outcome}, ${kind}`)
      .toSorted(),
  ).toEqual([
    'eio create: exited, valid',
    'eio write: refused, inconclusive',
    'enospc create: exited, valid',
    'enospc write: refused, inconclusive',
    'kill create: refused, inconclusive',
    'kill write: passed, valid',
  ]);
});
