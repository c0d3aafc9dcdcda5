/** The aliases of systems and nemeses produce the same plans as the current names. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { TempProject } from './temp-project.ts';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import type { System } from '../../src/protocol/system.ts';
import { expand, resolve } from '../../src/run/plan/expand.ts';
import { readStoredPlan } from '../../src/run/results/stored-plan.ts';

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

test("a plan of format 1 keeps an option of the user's own system, although a built-in one of that name has renamed it", () => {
  using project = new TempProject();
  const quorum = catalogue.systems['quorum'] as System;
  const own = { ...quorum, options: [{ name: 'patience', summary: '', fallback: 1 }] };
  const { plan } = expand({ system: 'quorum', seed: 1 }, { ...simulation(), reason: '' }, catalogue);
  const source = { flag: 'config', path: 'harness.config.mjs', defaults: [] };
  const stored = { ...plan, source, systemOptions: { patience: 7 } };
  const file = { schema: 1, startedAt: '', versions: { harness: '', node: '' }, command: '', plan: stored };
  writeFileSync(project.path('test.json'), JSON.stringify(file));
  const optionsOf = (system: System) =>
    resolve(readStoredPlan(project.folder).plan, { ...catalogue, systems: { quorum: system } }).plan.systemOptions;
  expect([optionsOf(own), optionsOf(quorum)]).toEqual([{ patience: 7 }, { timeout: 7 }]);
});
