/** Imports of the harness must resolve to the running program's code, or `instanceof` checks on errors would fail. */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { root } from '../layers/program.ts';
import { TempProject } from './temp-project.ts';

it('a configuration and the packages that it imports share one copy of harness', async () => {
  using project = new TempProject();
  mkdirSync(project.path('node_modules/theirs'), { recursive: true });
  symlinkSync(root, project.path('node_modules/harness-ts'));
  writeFileSync(project.path('node_modules/theirs/package.json'), '{ "type": "module", "exports": "./index.js" }');
  const parts =
    "import { Refused, defineConfig } from 'harness-ts';\nimport { HistoryError } from 'harness-ts/knossos';\n";
  writeFileSync(project.path('node_modules/theirs/index.js'), `${parts}export { HistoryError, Refused };`);
  writeFileSync(
    project.path('harness.config.ts'),
    `${parts}import * as theirs from 'theirs';
    if (theirs.Refused !== Refused || theirs.HistoryError !== HistoryError) throw new Error('two copies');
    export default defineConfig({});`,
  );
  expect(await project.harness('list', 'none')).toMatchObject({ code: 0, err: '' });
});
