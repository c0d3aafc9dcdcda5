/** Tests the report of a run that the simulation aborts because of a message storm. */
import { expect, test } from 'vitest';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { expand } from '../../src/run/plan/expand.ts';
import { defaultCheckLimits } from '../../src/run/judge/models/model-reports.ts';
import { run } from '../../src/run/run.ts';

test("a message storm is a finding, and the run's operations are still reported", async () => {
  const environment = simulation({ stormLimit: 5000 });
  const choice = { name: 'sim', reason: '', faults: environment.faults } as const;
  const planned = expand({ system: 'raft', nemesis: ['none'], rate: 1000, seed: 1 }, choice, catalogue);
  const limits = { ...defaultCheckLimits, workers: 0 };
  const { signal } = new AbortController();
  const { report } = await run({
    test: planned,
    environment,
    resultsFolder: null,
    version: '',
    program: '',
    limits,
    signal,
  });
  expect(report.outcome).toMatchObject({ kind: 'finding', exitCode: 1 });
  expect(report.outcome.reasons[0]).toMatch(
    /^storm: the nodes took 5,000 steps within one second of virtual time, so the run was aborted/,
  );
  expect(report.counts.ok).toBeGreaterThan(100);
});
