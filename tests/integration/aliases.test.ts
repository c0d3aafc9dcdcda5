/** The old names of options and network keys lead to the same plans as the current ones. */
import { expect, test } from 'vitest';
import { catalogue } from '../../src/cli/catalogue.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { originalOptionName, renameKeys } from '../../src/harness/plan/aliases.ts';
import { expand, resolve } from '../../src/harness/plan/expand.ts';

const environment = { ...simulation(), reason: '' };

test('--set and --network accept the old names', () => {
  const plan = (set: string, weather: string) =>
    expand({ system: 'two-phase-commit', workload: 'counter', set: [set], weather, seed: 1 }, environment, catalogue)
      .plan;
  expect(plan('patience=300,system.mostOpen=9,most=2', 'slowest=80,old=0.1,oldest=9')).toEqual(
    plan('timeout=300,maxOpen=9,max-increment=2', 'slow-max=80,late-duplicate=0.1,late-duplicate-max=9'),
  );
});

test.each([
  ...Object.keys(catalogue.systems).map((system) => [system, 'register']),
  ...Object.keys(catalogue.workloads).map((workload) => ['two-phase-commit', workload]),
])('a stored plan of %s with %s is upgraded to the current option names', (system = '', workload = '') => {
  const { plan } = expand({ system, workload, seed: 1 }, environment, catalogue);
  const stored = {
    ...plan,
    systemOptions: renameKeys(plan.systemOptions, (name) => originalOptionName('system', { name: system }, name)),
    workloadOptions: renameKeys(plan.workloadOptions, (name) =>
      originalOptionName('workload', { name: workload }, name),
    ),
  };
  expect(resolve(stored, catalogue).plan).toEqual(plan);
});
