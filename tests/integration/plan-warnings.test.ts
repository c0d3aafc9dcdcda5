/** A plan that cannot pass gets a warning before its run, and passes once the user has followed the advice. */
import { expect, test } from 'vitest';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { nodeNames } from '../../src/core/ids.ts';
import { instant } from '../../src/core/time.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import type { System } from '../../src/protocol/system.ts';
import { plainClaim } from '../../src/protocol/claim.ts';
import { listPlanWarnings } from '../../src/run/judge/coverage/plan-warnings.ts';
import { type EnvironmentChoice, type PlanRequest, expand } from '../../src/run/plan/expand.ts';
import { TempProject } from './temp-project.ts';

const sim = { ...simulation(), reason: '' };

function warn(given: Partial<PlanRequest>, environment: EnvironmentChoice = sim, known = catalogue): readonly string[] {
  const request = { system: 'raft', seed: 1, ...given };
  return listPlanWarnings([expand(request, environment, known)], request, environment, known);
}

async function run(command: string) {
  using project = new TempProject();
  const flags = '--system raft --env sim --seed 1 --node-count 3 --time-limit 3 --rate 20';
  const { code, out, err } = await project.inProcess(...`${command} ${flags}`.split(' '));
  return {
    code,
    warnings: err.split('\n').filter((line) => line.startsWith('Warning')),
    why: /^ {2}why +(.*)/m.exec(out)?.[1],
  };
}

test.each([
  ['test --concurrency 1', 'test --concurrency 2'],
  ['test --set write=0,cas=0', 'test --set write=25,cas=0'],
  ['test --liveness --set retry=blind --claim linearizable', 'test --set retry=blind --claim linearizable'],
  ['test --fault-pattern bursts', 'test --fault-pattern bursts --nemesis partition'],
])('%s gets a warning, and %s passes', async (doomed, advised) => {
  expect(await run(doomed)).toMatchSnapshot();
  expect(await run(advised)).toEqual({ code: 0, warnings: [] });
});

test('a matrix warns once, and accepts a fault pattern if any cell has faults', async () => {
  const { warnings } = await run('matrix --nemesis none,kill --fault-pattern bursts --concurrency 1 --seeds 1');
  expect(warnings).toEqual(warn({ concurrency: '1' }));
});

test('--liveness needs reads before the final phase', () => {
  expect(warn({ liveness: true, set: { read: 0 } })).toMatchSnapshot('register');
  expect(warn({ liveness: true, workload: 'set', set: { 'read-fraction': 0 } })).toMatchSnapshot('set');
});

test('--liveness needs a guarantee of progress for a function of the workload', () => {
  // With so few sessions, Raft guarantees progress only for reads.
  const request = { liveness: true, set: { maxSessions: 2 } };
  expect(warn({ ...request, workload: 'lock' })).toMatchSnapshot();
  expect(warn({ ...request, workload: 'register' })).toEqual([]);
});

test('the warning about a claim names a workload that can check it', () => {
  const raft = catalogue.systems['raft'] as System;
  const known = { ...catalogue, systems: { raft: { ...raft, claims: () => [plainClaim('causal', raft.operations)] } } };
  expect(warn({ workload: 'counter' }, sim, known)).toMatchSnapshot();
  expect(warn({ workload: 'register' }, sim, known)).toEqual([]);
});

test('a schedule needs an environment that can inject its faults', () => {
  const fault = { kind: 'packets', links: [], weather: { type: 'hold' } } as const;
  const held = { fault, targets: 'n1', nodes: nodeNames(1), nemesis: 'packets', variant: 'hold' };
  const schedule = { file: 'schedule.json', faults: [{ ...held, at: instant(0), until: instant(1) }] };
  const limitations = new Map([['packets:hold', 'Unsupported.'] as const]);
  expect(warn({ schedule }, { ...sim, name: 'docker', limitations })).toMatchSnapshot();
  expect(warn({ schedule })).toEqual([]);
});

test.each<Partial<PlanRequest>>([
  { set: { read: 0 } },
  { liveness: true, claim: 'sequential' },
  { workload: 'counter', concurrency: '1' },
  { system: 'craq', workload: 'queue', set: { reads: 'eventual' } },
])('%j can pass, and gets no warning', (request) => {
  expect(warn(request)).toEqual([]);
});
