/** Users repeat a search by its seeds, so a released search must keep its plans. Never update these hashes. */
import { expect, it } from 'vitest';
import { catalogue, programCatalogue } from '../../../src/cli/catalogue.ts';
import type { Catalogue } from '../../../src/run/plan/catalogue.ts';
import type { PlanRequest } from '../../../src/run/plan/expand.ts';
import type { Test } from '../../../src/run/plan/plan.ts';
import { formatStoredPlan } from '../../../src/run/results/stored-plan.ts';
import { stores } from '../../../systems/stores/index.ts';
import { digest, drawTests, releasedSearches } from './draws.ts';

/** Returns the plan as stored in test.json. Options with default values are omitted, so that new ones may be added. */
function toStored({ plan, system, workload }: Test): unknown {
  const changed = (values: Test['plan']['systemOptions'], options: Test['workload']['options']) =>
    Object.fromEntries(
      Object.entries(values).filter(([name, value]) => options.find((one) => one.name === name)?.fallback !== value),
    );
  const systemOptions = changed(plan.systemOptions, system.options);
  const workloadOptions = changed(plan.workloadOptions, workload.options);
  const stored = { schema: 1, startedAt: '', versions: { harness: '', node: '' }, command: '' } as const;
  return JSON.parse(formatStoredPlan({ ...stored, plan: { ...plan, systemOptions, workloadOptions } }, '.'));
}

const hashPlans = (given: Omit<PlanRequest, 'seed'>, parts?: Catalogue): string =>
  releasedSearches
    .map((search) => {
      const draw = drawTests(given, search, parts);
      return `${search} ${digest(Array.from({ length: 200 }, (_, seed) => toStored(draw(seed))))}`;
    })
    .join(', ');

it.each(Object.keys(catalogue.systems))('%s', (system) => {
  expect(hashPlans({ system })).toMatchSnapshot();
});

it.each(['set', 'counter', 'append'])('Raft with the workload %s', (workload) => {
  expect(hashPlans({ system: 'raft', workload })).toMatchSnapshot();
});

it.each(['lin-kv', 'broadcast'])('a node program with the workload %s', (workload) => {
  const parts = programCatalogue('program', { path: '/bin/cat', args: [] });
  expect(hashPlans({ system: 'program', workload }, parts)).toMatchSnapshot();
});

it('a new option of a built-in workload is never drawn', () => {
  const { register } = catalogue.workloads;
  const added = { name: 'new', summary: '', fallback: 0, range: [0, 100] } as const;
  const workloads = { register: { ...register!, options: [...register!.options, added] } };
  expect(hashPlans({ system: 'quorum' }, { ...catalogue, workloads })).toBe(hashPlans({ system: 'quorum' }));
});

it('a store', () => {
  expect(hashPlans({ system: 'etcd' }, { ...catalogue, systems: stores })).toMatchSnapshot();
});
