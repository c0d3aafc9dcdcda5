import { expect, it } from 'vitest';
import type { Environment } from '../environments/environment.ts';
import { simulation } from '../environments/simulation/simulation.ts';
import { defaultCheckLimits } from '../run/judge/models/model-reports.ts';
import { type PlanRequest, expand } from '../run/plan/expand.ts';
import type { Test } from '../run/plan/plan.ts';
import type { FinishedRun } from '../run/finish.ts';
import { run } from '../run/run.ts';
import { isRepeatedBy, seedResult } from './seed-result.ts';
import { catalogue } from '../catalogue/built-in.ts';
import { seedEnvironment } from './shortcuts.ts';

const plan = (request: Partial<PlanRequest>): Test =>
  expand({ system: 'raft', seed: 1, timeLimit: 1, rate: 20, ...request }, { ...simulation(), reason: '' }, catalogue);

const limits = { ...defaultCheckLimits, workers: 0, onlyClaims: true } as const;
const { signal } = new AbortController();
const simulate = (test: Test, environment: Environment): Promise<FinishedRun> =>
  run({ test, environment, resultsFolder: null, version: '', program: '', limits, signal });

const hashOf = ({ report }: FinishedRun): string => report.trace?.hash ?? '';

it('gives a seed the same history, without a trace hash', async () => {
  const test = plan({ system: 'craq', nemesis: ['kill', 'packets'], timeLimit: 6 });
  const explored = await simulate(test, seedEnvironment(test));
  const full = await simulate(test, simulation());
  expect(full.report.faults).not.toEqual([]);
  expect(hashOf(full)).toHaveLength(16);
  expect(JSON.stringify(explored.history)).toBe(JSON.stringify(full.history).replace(hashOf(full), ''));
});

it('hashes every hundredth seed', async () => {
  const test = plan({ seed: 200 });
  expect(hashOf(await simulate(test, seedEnvironment(test)))).toHaveLength(16);
});

it('hashes every seed of a system from a configuration file', async () => {
  const test = plan({});
  const source = { path: 'harness.config.ts' } as Test['plan']['source'];
  expect(hashOf(await simulate(test, seedEnvironment({ ...test, plan: { ...test.plan, source } })))).toHaveLength(16);
});

it('compares a seed without a hash with its rerun by step count and outcome', async () => {
  const test = plan({});
  const result = seedResult(await simulate(test, seedEnvironment(test)), []);
  const { report } = await simulate(test, simulation());
  expect(isRepeatedBy(result, report)).toBe(true);
  expect(isRepeatedBy({ ...result, kind: 'violated' }, report)).toBe(false);
  expect(isRepeatedBy({ ...result, trace: { events: 1, hash: '' } }, report)).toBe(false);
});
