/** Runs the simulation commands of the nightly workflow with few seeds, using folders in place of artifacts. */
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { readRecordsIn } from '../../src/run/results/records.ts';
import { TempProject } from './temp-project.ts';

const root = join(import.meta.dirname, '..', '..');

interface Job {
  readonly env: { readonly [name: string]: string | number };
  readonly strategy?: { readonly matrix: { readonly shard: readonly number[] } };
  readonly steps: readonly { readonly run?: string }[];
}

const { simulation, merge } = (
  parse(readFileSync(join(root, '.github/workflows/nightly.yml'), 'utf8')) as {
    readonly jobs: { readonly simulation: Job; readonly merge: Job };
  }
).jobs;

/** Runs the job's command that follows `npm ci`, and returns its output. */
async function runJob({ env, steps }: Job, folder: string, context: { readonly [name: string]: string }) {
  const filled = (text: string | number): string =>
    String(text).replaceAll(/\$\{\{ ([\w.]+) \}\}/g, (_, name: string) => context[name] ?? `no ${name}`);
  const variables = Object.fromEntries(Object.entries(env).map(([name, value]) => [name, filled(value)]));
  const commands = steps.flatMap(({ run }) => (run === undefined || run === 'npm ci' ? [] : filled(run)));
  expect(commands).toHaveLength(1);
  const { stdout } = await execa('bash', ['-e', '-c', commands.join('\n')], {
    cwd: folder,
    env: { ...variables, SEEDS: '6', CI: 'true' },
  });
  return stdout;
}

test('the nightly shards run each seed once, and are merged', async () => {
  using project = new TempProject();
  symlinkSync(join(root, 'bin'), project.path('bin'));
  mkdirSync(project.path('shards'));
  for (const shard of simulation.strategy?.matrix.shard ?? []) {
    await runJob(simulation, project.folder, {
      'matrix.system': 'quorum',
      'matrix.shard': String(shard),
      'github.run_number': '7',
    });
    cpSync(project.path('store'), project.path('shards', `simulated-quorum-${shard}`), { recursive: true });
    rmSync(project.path('store'), { recursive: true });
  }
  expect(await runJob(merge, project.folder, {})).toMatch(/^✓ quorum × all .*, 6 seeds, /m);
  const [record] = readRecordsIn(project.path('history'));
  expect(record?.rows.map(({ seeds }) => seeds)).toEqual([{ first: 7_000_000, count: 6, failed: 0 }]);
});
