/** `explore`, `replay`, `shrink` and `matrix` for a protocol, a workload and a nemesis from the user's configuration. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { TempProject } from './temp-project.ts';

const fixture = new URL('../fixtures/own-protocol.mjs.txt', import.meta.url);
const small =
  '--nemesis first --node-count 2 --time-limit 3 --nemesis-interval 1 --seed 1 --store runs --reporter console';

it('explore finds and shrinks a failure, and its printed command and its script repeat it', async () => {
  using project = new TempProject();
  copyFileSync(fixture, project.path('mine.mjs'));
  const { code, out } = await project.inProcess('explore', '--config', 'mine.mjs', ...small.split(' '));
  expect([code, out]).toEqual([1, expect.stringMatching(/to 0 faults and 2 operations/)]);
  const [, folder = ''] = /replay +\S+ replay (runs\/lonely-one-key-none\/\S+) --store runs$/m.exec(out) ?? [];
  copyFileSync(project.path(folder, 'script.json'), project.path('regression.json'));
  const replayed = await project.inProcess('replay', 'regression.json');
  expect([replayed.code, replayed.out]).toEqual([1, expect.stringMatching(/the same \d+ events/)]);
});

it('--no-assertions disables the assertions of a protocol', async () => {
  using project = new TempProject();
  const source = readFileSync(fixture, 'utf8').replace("if (type === 'write')", "assertion(false, () => 'oops'); $&");
  writeFileSync(project.path('harness.config.mjs'), `import { assertion } from 'harness-ts';\n${source}`);
  const explore = async (...more: string[]) =>
    (await project.harness('explore', '--no-shrink', ...small.split(' '), ...more)).out.match(
      /oops|violated linearizability/g,
    );

  expect([await explore(), await explore('--no-assertions')]).toEqual([['oops'], ['violated linearizability']]);
});

it('workers, printed commands and replays keep --config beside --system FILE', async () => {
  using project = new TempProject();
  const source = readFileSync(fixture, 'utf8');
  writeFileSync(project.path('system.mjs'), source.replace(/export default[^]*/, 'export default lonely;'));
  writeFileSync(project.path('harness.config.parts.mjs'), source.replace(/ {2}(?:systems|defaults): .*/g, ''));
  const files = '--config harness.config.parts.mjs --system ./system.mjs';
  const { code, out } = await project.inProcess(
    ...`test ${files} --workload one-key --env sim --seeds 2 ${small}`.split(' '),
  );
  expect([code, out]).toEqual([1, expect.stringContaining(` test ${files} `)]);
  expect((await project.inProcess('shrink', '--store', 'runs')).code).toBe(1);
  expect((await project.inProcess('replay', '--store', 'runs', '--config', 'harness.config.parts.mjs')).code).toBe(1);
});

it('matrix shrinks the failure of a cell', async () => {
  using project = new TempProject();
  copyFileSync(fixture, project.path('harness.config.mjs'));
  const { code, out } = await project.inProcess('matrix', '--env', 'sim', '--seeds', '1', ...small.split(' '));
  expect([code, out]).toEqual([1, expect.stringMatching(/shrunk: +\S+ replay runs\/\S+ --store runs$/m)]);
});

it('a protocol that is built from the exported blocks passes, and fails with its planted bug', async () => {
  using project = new TempProject();
  copyFileSync(new URL('../fixtures/own-sessions.mjs.txt', import.meta.url), project.path('harness.config.mjs'));
  const flags = '--nemesis kill --node-count 1 --time-limit 8 --nemesis-interval 1 --seed 1 --reporter console';
  const run = async (...more: string[]) => (await project.inProcess('test', ...flags.split(' '), ...more)).code;

  expect([await run(), await run('--bug', 'skip-recovery')]).toEqual([0, 1]);
});
