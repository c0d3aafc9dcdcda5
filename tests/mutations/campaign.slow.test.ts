import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { bundleMutated } from '../../bench/search/mutated.ts';
import { TempProject } from '../integration/temp-project.ts';

test('the campaign of the search benchmarks runs as a single file', async () => {
  using project = new TempProject();
  const output = project.path('campaign.mjs');
  await bundleMutated({ root: join(import.meta.dirname, '../..'), source: 'bench/search/campaign.ts', output }, []);
  const request = { system: 'quorum', nemesis: ['none'], timeLimit: 1, seed: 1 };
  const input = JSON.stringify({ request, search: 'classic', cpuSeconds: 0 });
  const result: unknown = JSON.parse(execFileSync(process.execPath, [output], { input, encoding: 'utf8' }));
  expect(result).toMatchObject({ seeds: 1, found: null });
});
