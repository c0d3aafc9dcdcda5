// Runs the code in the guides adding-a-*.md in the current folder, where harness is installed. This mimics a user who writes
// plugins in a separate repository: everything is imported from the package, and a configuration file registers the
// plugins.
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const checkout = dirname(import.meta.dirname);
const tool = (name) => join(checkout, 'node_modules/.bin', name);

const files = ['guides.config.ts'];
const guides = { systems: 'system', workloads: 'workload', nemeses: 'nemesis', reports: 'report' };
for (const [folder, guide] of Object.entries(guides)) {
  const page = readFileSync(join(checkout, `${folder}/adding-a-${guide}.md`), 'utf8');
  for (const [, path, code] of page.matchAll(/^```ts\n\/\/ (\S+\.ts)\n(.*?)^```$/gms)) {
    files.push(path);
    mkdirSync(dirname(path), { recursive: true });
    const text = code
      .replaceAll(/'(?:\.\.\/)+(?:src|shared)\/.*?'/g, "'harness-ts'")
      .replaceAll("'knossos-ts'", "'harness-ts/knossos'");
    writeFileSync(path, text);
  }
}
writeFileSync(
  'guides.config.ts',
  `import { defineConfig } from 'harness-ts';
import { followers } from './nemeses/followers.ts';
import { csvReport } from './reports/csv.ts';
import { lonely } from './systems/lonely/system.ts';
import { pairs } from './workloads/pairs.ts';

export default defineConfig({
  systems: [lonely],
  workloads: [pairs],
  nemeses: [followers],
  reports: [csvReport],
});
`,
);

// The tests in the guides need vitest, so borrow it from the checkout.
symlinkSync(join(checkout, 'node_modules/vitest'), 'node_modules/vitest');
const rules = ['--strict', '--noEmit', '--allowImportingTsExtensions', '--skipLibCheck', '--types', ''];
const options = { stdio: 'inherit' };
execFileSync(tool('tsc'), [...rules, '--module', 'nodenext', '--target', 'esnext', ...files], options);
execFileSync(tool('vitest'), ['run', '--root', '.'], options);

/** Tests a system in simulation, and checks the exit status. */
function expectRun(wanted, words) {
  const command = `--no-install harness test --config guides.config.ts --env sim --seed 1 ${words}`;
  const { status } = spawnSync('npx', command.split(' '), options);
  if (status !== wanted) throw new Error(`exit ${status} instead of ${wanted}: ${words}`);
}
expectRun(1, '--system lonely --workload pairs --nemesis none');
expectRun(0, '--system raft --workload pairs --nemesis followers');
// Throws unless the CSV report from the guides wrote its file.
readFileSync('store/latest/history.csv');
