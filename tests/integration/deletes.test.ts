/** The judge and the reports have no code for `delete`. They learn its meaning from the checker library. */
import { expect, it } from 'vitest';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { defaultCheckLimits } from '../../src/run/judge/models/model-reports.ts';
import { type PlanRequest, expand } from '../../src/run/plan/expand.ts';
import { run } from '../../src/run/run.ts';
import { splitSettings } from '../../src/core/options/settings.ts';

async function simulate(request: Omit<PlanRequest, 'seed'>) {
  const environment = simulation();
  const short = { seed: 1, timeLimit: 6, nemesisInterval: 1, rate: 40 };
  const test = expand({ ...short, ...request }, { ...environment, reason: '' }, catalogue);
  const limits = { ...defaultCheckLimits, workers: 0 };
  const signal = new AbortController().signal;
  const { report } = await run({ test, environment, resultsFolder: null, version: '', program: '', limits, signal });
  return report;
}

it.each([
  ['raft', 'delete=25'],
  ['raft', 'delete=25,reads=local'],
  ['quorum', 'delete=25'],
  ['quorum', 'delete=25,read=1,write=1'],
])('%s passes with %s, and every model is decided', async (system, set) => {
  const { outcome, models, functions } = await simulate({ system, nemesis: ['partition'], set: splitSettings([set]) });
  expect(outcome.kind).toBe('valid');
  expect(functions.find(({ f }) => f === 'delete')?.ok).toBeGreaterThan(0);
  expect(models.filter(({ valid }) => valid === 'unknown')).toEqual([]);
});

it('a deleted key that comes back is named, and every model is decided', async () => {
  const request = { system: 'quorum', bug: 'lost-tombstone', nemesis: ['kill'], nemesisInterval: 2, rate: 100 };
  const { incidents, models } = await simulate(request);
  expect(incidents.map(({ anomaly, sentence }) => `${anomaly}: ${sentence}`)).toMatchInlineSnapshot(`
    [
      "stale read: Process 5 read 1 from key k4 at node n1, 139 ms after process 9's delete was acknowledged. The read returned 1.94 s after it was invoked, once the outage had ended.",
    ]
  `);
  expect(models.filter(({ valid }) => valid === 'unknown')).toEqual([]);
});
