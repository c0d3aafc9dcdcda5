/** The aliases of systems and nemeses produce the same plans as the current names. */
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { TempProject } from './temp-project.ts';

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
