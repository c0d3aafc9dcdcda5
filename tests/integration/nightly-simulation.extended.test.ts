/** Runs the searches of the nightly workflow and of the example campaign briefly, using folders in place of artifacts. */
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { readRecordsIn } from '../../src/run/results/records.ts';
import { TempProject } from './temp-project.ts';

const root = join(import.meta.dirname, '..', '..');

interface Workflow {
  readonly jobs: { readonly [name: string]: { readonly steps: readonly { readonly run?: string }[] } };
}

/** Runs the last command of a job in the project, after replacing some of its words. */
async function runJob(project: TempProject, file: string, job: string, words: { readonly [word: string]: string }) {
  const { jobs } = parse(readFileSync(join(root, file), 'utf8')) as Workflow;
  const command = Object.entries(words).reduce(
    (text, [word, replacement]) => text.replaceAll(word, replacement),
    jobs[job]?.steps.flatMap(({ run }) => run ?? []).at(-1) ?? '',
  );
  const env = { CI: 'true', SEARCH_TIME: '1s', FIRST_SEARCH_SEED: '7000000', HISTORY: 'history' };
  await execa('bash', ['-e', '-c', command], { cwd: project.folder, env });
}

const readSeeds = (folder: string) => readRecordsIn(folder).flatMap(({ rows }) => rows.map(({ seeds }) => seeds));

test('the nightly search starts at the seed of its night, and keeps its result', async () => {
  using project = new TempProject();
  symlinkSync(join(root, 'bin'), project.path('bin'));
  await runJob(project, '.github/workflows/nightly.yml', 'systems', { '${{ matrix.system }}': 'quorum' });
  expect(readSeeds(project.path('history'))).toMatchObject([{ first: 7_000_000, failed: 0 }]);
});

test("a campaign's shards search their own seeds until their time is up, and are merged", async () => {
  using project = new TempProject();
  const file = 'examples/campaign/github.yml';
  const program = { 'npx --no -- harness': join(root, 'bin/harness') };
  const shards = [];
  for (const shard of ['1', '2']) {
    await runJob(project, file, 'explore', {
      ...program,
      '--for 1h': '--for 1s',
      '${{ github.run_number }}': '7',
      '${{ matrix.shard }}': shard,
      '${{ strategy.job-total }}': '2',
    });
    shards.push(...readSeeds(project.path('shards', shard, 'records')));
  }
  await runJob(project, file, 'merge', program);
  expect(shards.map(({ first }) => first)).toEqual([7_000_000, 1_007_000_000]);
  const count = shards.reduce((sum, shard) => sum + shard.count, 0);
  expect(readSeeds(project.path('store/records'))).toEqual([{ first: 7_000_000, count, failed: 0 }]);
});
