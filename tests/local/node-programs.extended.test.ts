/** Node programs: their messages, their mistakes and their processes. */
import { readFileSync, readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { identify, stoppedThreads } from '../../src/environments/real/process-table.ts';
import { hasServed } from '../integration/signaled-run.ts';
import { TempProject, program } from '../integration/temp-project.ts';

const node = fileURLToPath(new URL('../fixtures/echo-node.js', import.meta.url));
const command = (flags: string, ...args: readonly string[]): string[] => [
  'test',
  `--bin=${node}`,
  ...args.map((arg) => `--bin-arg=${arg}`),
  ...`--workload echo --seed 1 --operation-timeout 60 ${flags}`.split(' '),
];
const readPids = (project: TempProject): number[] =>
  readFileSync(project.path('pids'), 'utf8').trim().split('\n').map(Number);
const running = (pids: readonly number[]): number[] => pids.filter((pid) => identify(pid) !== null);

it('another node may answer a forwarded request, and no process outlives the run', async () => {
  using project = new TempProject();
  const { code, out } = await project.inProcess(
    ...command('--node-count 2 --time-limit 0.5', 'forwards', project.path('pids')),
  );
  expect([code, out]).toEqual([0, expect.stringMatching(/ (\d+) of \1 operations ok/)]);
  expect(readPids(project)).toHaveLength(4);
  await expect.poll(() => running(readPids(project))).toEqual([]);
});

it.each([
  ['prints', /not JSON[^]* got a message\n/],
  ['crashes', /n0 exited with code 3\.\n[^]* output +Its standard error ends with:\n +out of cheese\n/],
])('a node that %s ends the run at once, with its cause', async (behavior, message) => {
  using project = new TempProject();
  const { code, out } = await project.inProcess(...command('--node-count 1 --time-limit 3600', behavior));
  expect([code, out]).toEqual([1, expect.stringMatching(message)]);
  expect(out).not.toContain('coverage');
});

it('a node that answers no request gets a hint', async () => {
  using project = new TempProject();
  const words = [
    'test',
    '--bin',
    node,
    '--bin-arg=ignores',
    ...'--workload echo --env sim --node-count 1 --time-limit 1'.split(' '),
  ];
  const { code, err } = await project.inProcess(...words);
  expect([code, err]).toEqual([2, expect.stringMatching(/Warning: n0 .* flushes/)]);
});

it.each(['delay', 'loss', 'reorder', 'hold'])(
  'packets:%s is confirmed on a network with a wide range of delays',
  async (variant) => {
    using project = new TempProject();
    const flags = `--env sim --node-count 2 --rate 10 --time-limit 6 --network delay=0-200 --nemesis packets:${variant}`;
    const { code, out } = await project.inProcess(...command(flags));
    expect([code, out]).toEqual([0, expect.stringContaining('confirmed and healed')]);
  },
);

it('an endless writer is stopped', async () => {
  using project = new TempProject();
  const { code, err } = await project.inProcess('test', '--bin', 'yes', '--bin-arg=', '--node-count', '1');
  expect([code, err]).toEqual([254, expect.stringMatching(/^n0 wrote more than .* within a second and was stopped/)]);
});

it('kill restarts a program, pause stops its process, and SIGKILL of harness leaves nothing behind', async () => {
  using project = new TempProject();
  const words = command(
    '--node-count 2 --time-limit 600 --nemesis kill,pause --nemesis-interval 0.5',
    'none',
    project.path('pids'),
  );
  const env = { TMPDIR: project.folder };
  const harness = execa(process.execPath, [program, ...words], { cwd: project.folder, env, reject: false });
  try {
    await expect.poll(() => hasServed(project)).toBe(true);
    await expect.poll(() => readPids(project).length).toBeGreaterThan(4);
    await expect.poll(() => readPids(project).some((pid) => stoppedThreads(pid) > 0)).toBe(true);
  } finally {
    harness.kill('SIGKILL');
    await harness;
  }
  await expect.poll(() => running(readPids(project))).toEqual([]);
  await expect.poll(() => readdirSync(project.folder).filter((name) => name.startsWith('harness-'))).toEqual([]);
});
