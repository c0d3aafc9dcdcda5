/**
 * A seed must repeat its run, step by step. Update the hashes of a system only with a deliberate change of its protocol
 * or of the simulation.
 */
import { expect, it } from 'vitest';
import { catalogue } from '../../../src/cli/catalogue.ts';
import { simulation } from '../../../src/environments/simulation/simulation.ts';
import { defaultCheckLimits } from '../../../src/run/judge/model-reports.ts';
import { run } from '../../../src/run/run.ts';
import { digest, drawTests, releasedSearches } from './draws.ts';

const limits = { ...defaultCheckLimits, workers: 0, onlyClaims: true } as const;

it.each(Object.keys(catalogue.systems))('%s', async (system) => {
  const hashes = [];
  for (const [index, search] of releasedSearches.entries()) {
    // Long faults need no more time to reach all of their code.
    const draw = drawTests(search === 'classic' ? { system, timeLimit: 3, rate: 30 } : { system }, search);
    const runs = [];
    for (let seed = 5 * index; seed < 5 * index + 5; seed++) {
      const settings = { environment: simulation(), resultsFolder: null, version: '', program: '', limits };
      const { report } = await run({ ...settings, test: draw(seed), signal: new AbortController().signal });
      runs.push([report.trace, report.counts.ok, report.outcome.kind]);
    }
    hashes.push(`${search} ${digest(runs)}`);
  }
  expect(hashes.join(', ')).toMatchSnapshot();
});
