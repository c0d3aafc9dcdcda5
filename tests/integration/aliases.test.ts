/** The aliases of systems and nemeses, and the option names in stored plans, produce the same plans as the current names. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { storedOptions } from '../../src/core/options/stored-names.ts';
import { expand, resolve } from '../../src/run/plan/expand.ts';
import { TempProject } from './temp-project.ts';

const environment = { ...simulation(), reason: '' };

test.each([
  ...Object.keys(catalogue.systems).map((system) => [system, undefined]),
  ...Object.keys(catalogue.workloads)
    .filter((workload) => !['log', 'watch', 'jobs', 'invariants', 'commands'].includes(workload))
    .map((workload) => ['two-phase-commit', workload]),
])('a stored plan of %s with %s is upgraded to the current option names', (system = '', workload) => {
  const { plan } = expand({ system, workload, seed: 1 }, environment, catalogue);
  const stored = { ...plan, ...storedOptions(plan) };
  expect(resolve(stored, catalogue).plan).toEqual(plan);
});

test('test.json and results.json keep the original option names for programs that read them', async () => {
  using project = new TempProject();
  await project.inProcess(...'test --env sim --system quorum --time-limit 1 --set timeout=300'.split(' '));
  for (const file of ['test.json', 'results.json'])
    expect(JSON.parse(readFileSync(project.path('store/latest', file), 'utf8'))).toMatchObject({
      plan: { systemOptions: { patience: 300 }, workloadOptions: { 'hot-key-share': 0 } },
    });
});

const brief = '--env sim --seed 1 --node-count 3 --time-limit 1 --nemesis-interval 0.2 --rate 20'.split(' ');
const savedPlan = (project: TempProject): unknown =>
  JSON.parse(readFileSync(project.path('store/latest/test.json'), 'utf8')).plan;

test('2pc, crash and skew are saved under the names that they stand for', async () => {
  using project = new TempProject();
  await project.inProcess('test', '--system', '2pc', '--nemesis', 'crash:one,skew', ...brief);
  expect(savedPlan(project)).toMatchObject({ system: 'two-phase-commit', nemeses: ['kill:one', 'clock'] });
  expect(await project.inProcess('list', 'clock-skew')).toEqual(await project.inProcess('list', 'clock'));
  const { out } = await project.inProcess(
    ...'matrix --system 2pc --nemesis crash --seeds 1 --json'.split(' '),
    ...brief,
  );
  expect(JSON.parse(out).rows).toMatchObject([{ system: 'two-phase-commit', nemesis: 'kill' }]);
});

test('the defaults of a configuration may use an alias, and its own names are no aliases', async () => {
  using project = new TempProject();
  const variants = "[{ name: 'never', summary: 'Plans no fault.', minimumNodes: 1, plan: () => null }]";
  writeFileSync(
    project.path('harness.config.mjs'),
    `export default {
      nemeses: [{ name: 'crash', summary: 'Does nothing.', needs: ['kill'], variants: ${variants} }],
      defaults: { system: '2pc', nemesis: 'crash,clock-skew' },
    };`,
  );
  await project.inProcess('test', ...brief);
  expect(savedPlan(project)).toMatchObject({ system: 'two-phase-commit', nemeses: ['crash', 'clock'] });
});
