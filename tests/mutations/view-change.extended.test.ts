/** Checks that the runs without repair messages expose mistakes in PBFT's view change. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type Edit, bundleMutated } from '../../bench/search/mutated.ts';
import { mutation as laterViews } from '../../bench/search/mutations/pbft/later-views-not-counted.ts';
import { mutation as lateVotes } from '../../bench/search/mutations/pbft/votes-after-leaving-view.ts';
import { TempProject } from '../integration/temp-project.ts';

async function runSeed(seed: number, edits: readonly Edit[]): Promise<unknown> {
  using project = new TempProject();
  const output = project.path('campaign.mjs');
  await bundleMutated({ root: join(import.meta.dirname, '../..'), source: 'bench/search/campaign.ts', output }, edits);
  const request = { system: 'pbft', nemesis: ['all'], liveness: true, assertions: false, seed };
  const input = JSON.stringify({ request, search: 'deep', cpuSeconds: 0 });
  return JSON.parse(execFileSync(process.execPath, [output], { input, encoding: 'utf8' }));
}

test.each([
  { ...laterViews, seed: 1_000_037, finding: 'liveness' },
  { ...lateVotes, seed: 1_000_011, finding: 'divergence' },
])('seed $seed has a $finding finding only with its mutation', async ({ seed, edits, finding }) => {
  expect(await runSeed(seed, edits)).toMatchObject({ found: { headline: expect.stringContaining(finding) } });
  expect(await runSeed(seed, [])).toMatchObject({ inconclusive: 0, found: null });
});
