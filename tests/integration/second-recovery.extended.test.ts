/** The bugs that show only after a store has worked on and restarted again, or only with some faults at a disk call. */
import { readFileSync, writeFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { replaceText, simulate } from './simulated-stores.ts';
import { smallStores, sweepSmallStore } from './small-stores.ts';
import type { TempProject } from './temp-project.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

function schedule(project: TempProject, fault: object, endAt = 0.9e9) {
  const compaction = { fault: { kind: 'admin', nodes: ['n1'], name: 'compact' }, begunAt: 0.2e9, endAt: 0.2e9 };
  const faults = [compaction, { fault: { nodes: ['n1'], ...fault }, begunAt: 0.6e9, endAt }];
  writeFileSync(project.path('faults.json'), JSON.stringify({ timesFrom: 'main-phase', faults }));
  return `--schedule faults.json --time-limit ${endAt / 1e9 + 0.6} --rate 30 --seed 1`;
}

it('a sweep finds the keys that a leftover file brings back, and passes the control', async () => {
  expect(await sweepSmallStore('leftover-file', 'write compacted', { mistake: true })).toEqual({
    code: 1,
    failed: expect.arrayContaining(['kill']),
  });
  expect(await sweepSmallStore('leftover-file', 'write compacted')).toEqual({ code: 0, failed: [] });
});

it('a search finds that bug in a crash case, shrinks it, and prints a command that repeats it', async () => {
  using project = smallStores();
  const words = 'explore --system leftover-file --set mistake=true --seed 1 --seeds 30 --verbose';
  const { code, out, err } = await project.harness(...words.split(' '));
  expect([code, out + err]).toEqual([1, expect.stringMatching(/covered \d+ of \d+ crash cases/)]);
  expect(out).toContain('shrunk');
  expect(readFileSync(project.path('store/latest/bug-report.md'), 'utf8')).toContain('compacted');
  await project.harness('keep', 'store/latest', '--name', 'leftover');
  expect(readFileSync(project.path('failures/leftover.json'), 'utf8')).toMatch(/"kind": "case".*compacted/);
  const [command = ''] = /sweep disk .*--site \w+/.exec(out + err) ?? [];
  const again = await project.harness(...command.split(' '), '--no-shrink', '--failures', 'failures');
  expect([again.code, again.out]).toEqual([1, expect.stringContaining('like leftover')]);
});

it('a search reports a bug that the first run of its crash cases has shown', async () => {
  using project = smallStores();
  replaceText(project, 'leftover-file.py', 'data.update(json.loads(line))', 'json.loads(line)');
  const words = 'explore --system leftover-file --seed 1 --seeds 10 --no-shrink --keep-going';
  const { code, err } = await project.harness(...words.split(' '));
  expect([code, err]).toEqual([1, expect.stringContaining('covered 1 of 1 crash case')]);
});

it.each(['--nemesis kill', '--nemesis kill:one,disk,admin', '--search focused'])(
  'a search with %s has no crash cases',
  async (flag) => {
    using project = smallStores();
    const words = `explore --system leftover-file --seed 1 --seeds 10 --time-limit 2 --nemesis-interval 0.5 ${flag}`;
    const { out, err } = await project.harness(...words.split(' '));
    expect(out).toContain('10 seeds');
    expect(out + err).not.toContain('crash case');
  },
);

it.each([
  ['before it has written again', 2, [], ['n1']],
  ['after it has written again', 3, [{ kind: 'no-restart' }], undefined],
])('a store that refuses to start after a disk error, %s', async (_, start, findings, refusedToStart) => {
  using project = smallStores();
  const prologue = `import os
count = sum(name.startswith("start.") for name in os.listdir()) + 1
os.symlink("-", f"start.{count}"), os.sync()
if count >= ${start}: raise SystemExit("fatal: the log is corrupt")`;
  replaceText(project, 'sqlite.py', '\nserve(', `\n${prologue}\nserve(`);
  const flags = schedule(project, { kind: 'disk', trouble: { type: 'call', effect: 'enospc', occurrence: 1 } });
  const { report } = await simulate(project, `--system sqlite ${flags} --second-recovery restart`);
  expect([report.findings, report.refusedToStart]).toMatchObject([findings, refusedToStart]);
});

it.each([
  ['power-torn', 3e9, /lost power right after its write.*torn write/],
  ['power-hung', 14e9, /lost power during a hang of its sync/],
  ['power-hung', 1e9, /lost power during a hang of its sync/],
])('a correct store survives %s, healed after %i ns', async (effect, endAt, evidence) => {
  using project = smallStores();
  const flags = schedule(project, { kind: 'disk', trouble: { type: 'call', effect, occurrence: 1 } }, endAt);
  const more = '--set value-bytes=6000 --set large-value-bytes=20000 --second-recovery all';
  const { report } = await simulate(project, `--system leftover-file ${flags} ${more}`);
  expect(report.faults[1]?.proof.text).toMatch(evidence);
  expect(report.outcome.exitCode).toBe(0);
});

it('only --file-system posix shows a rename without a sync of its directory', async () => {
  using project = smallStores();
  const flags = `--system leftover-file ${schedule(project, { kind: 'kill', power: true })}`;
  const exitCodeWith = async (more: string) => (await simulate(project, flags + more)).report.outcome.exitCode;
  expect(await exitCodeWith(' --file-system posix')).toBe(0);
  replaceText(project, 'leftover-file.py', '    sync_folder()\n', '');
  expect(await exitCodeWith('')).toBe(0);
  const { code, out } = await project.harness('test', '--env', 'sim', ...flags.split(' '), '--file-system', 'posix');
  expect([code, out]).toEqual([1, expect.stringContaining('seems to need --file-system posix')]);
});

it('--file-system posix also shows a log whose directory was not synced in the first start', async () => {
  using project = smallStores();
  const flags = '--system torn-record --file-system posix --nemesis power --nemesis-interval 1 --time-limit 3 --seed 1';
  expect((await simulate(project, flags)).report.outcome.kind).toBe('valid');
  replaceText(project, 'torn-record.py', '\nsync_folder()\n', '\n');
  expect((await simulate(project, flags)).report.outcome.kind).toBe('violated');
});
