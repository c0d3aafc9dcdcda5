import { expect, it } from 'vitest';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { repeatCommand } from '../../src/run/plan/command.ts';
import { type PlanRequest, expand } from '../../src/run/plan/expand.ts';
import { toDefinedStore } from '../../src/store-api/defined-store.ts';

const claims = { queue: 'total-queue', log: 'log-integrity', map: 'linearizable' } as const;

function plan(fallback: keyof typeof claims, request: Partial<PlanRequest>) {
  const mykv = toDefinedStore({
    name: 'mykv',
    ports: { client: 8080 },
    command: () => ['./mykv'],
    client: () => ({}),
    options: { mode: fallback },
    claim: ({ mode }) => claims[mode as keyof typeof claims],
  }).standalone;
  const environment = { ...simulation(), reason: '' };
  return expand({ system: 'mykv', seed: 1, ...request }, environment, { ...catalogue, systems: { mykv } });
}

it.each([
  ['map', {}, 'register'],
  ['map', { mode: 'queue' }, 'queue'],
  ['map', { 'system.mode': 'log', keys: 2 }, 'log'],
  ['queue', { mode: 'map' }, 'register'],
  ['log', { mode: 'queue' }, 'queue'],
] as const)('the default workload of a store that is a %s follows its claim under --set %j', (mode, set, workload) => {
  expect(plan(mode, { set }).plan.workload).toBe(workload);
});

it('the repeat command names a workload that the options would replace', () => {
  const test = plan('map', { set: { mode: 'queue' }, workload: 'register', claim: 'linearizable' });
  expect(repeatCommand(test, 'harness')).toContain('--workload register');
});
