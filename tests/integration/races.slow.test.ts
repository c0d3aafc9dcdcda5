/** End-to-end tests of the workload `races`. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { ApiProject } from './api-project.ts';

const example = (path: string): string => fileURLToPath(new URL(`../../examples/${path}`, import.meta.url));
const balances = example('races/balances.mjs');

const race = (project: ApiProject, system: string, flags = '') =>
  project.inProcess('test', '--system', system, ...`--workload races --env local --seed 1 ${flags}`.trim().split(' '));

/** Returns a copy of the example, with `text` replaced in its definition. */
const copyBalances = (text: string | RegExp, replacement: string) =>
  new ApiProject({
    'balances.mjs': readFileSync(balances, 'utf8').replace(text, replacement),
    'server.mjs': readFileSync(example('races/server.mjs'), 'utf8'),
  });

it('a lost update is shrunk and reported, and check finds it without the store', async () => {
  using project = new ApiProject();
  const { code, out } = await race(project, balances, '--set mistake=lost-update');
  expect([code, out]).toEqual([1, expect.stringMatching(/no serial order \(deposit \| \w+\)[^]*In the order B, A/)]);
  expect(readFileSync(project.path('store/latest/bug-report.md'), 'utf8')).toContain('| Session A | Session B |');
  expect(await project.evaluate("return await check('store/latest');")).toMatchObject({
    exitCode: 1,
    commands: expect.arrayContaining([expect.stringMatching(/^In the order B, A/)]),
  });
  expect(await project.inProcess('check', 'store/latest', '--claim', 'read-committed')).toMatchObject({ code: 254 });
});

it('seeds that fail at the same time on isolated processes do not overwrite the saved run', async () => {
  using project = new ApiProject();
  const flags = '--workload races --nemesis none --seed 1 --seeds 3 --keep-going --no-shrink --set mistake=lost-update';
  const { code, out } = await project.inProcess('explore', '--system', balances, ...flags.split(' '));
  expect([code, out]).toEqual([1, expect.stringContaining('3 violated')]);
  const saved = await project.inProcess('check', 'store/latest', '--json');
  expect([saved.code, JSON.parse(saved.out).plan.environment]).toEqual([1, 'local']);
});

it('the correct store passes', async () => {
  using project = new ApiProject();
  const { code, out } = await race(project, balances, '--set rounds=1,races=25');
  expect([code, out]).toEqual([0, expect.stringContaining('Checked 25 races')]);
});

it('replies that vary by themselves are inconclusive, and not a failure', async () => {
  using project = copyBalances('client.send(command),', 'client.send(command).then(() => Math.random()),');
  const { code, out } = await race(project, './balances.mjs', '--set rounds=1,races=10');
  expect([code, out]).toEqual([2, expect.stringContaining('serial runs varied')]);
});

it('a refusal that only a race gives is shown, and is allowed once the client calls it an abort', async () => {
  const refusing = (error: string) =>
    copyBalances(
      'client.send(command),',
      `globalThis.sending ? import('harness-ts').then(({ ${error} }) => Promise.reject(new ${error}('busy')))
        : (globalThis.sending = client.send(command).finally(() => (globalThis.sending = null))),`,
    );
  using refused = refusing('Refused');
  const { code, out } = await race(refused, './balances.mjs', '--set rounds=1,races=2');
  expect([code, out]).toEqual([2, expect.stringMatching(/throw Aborted[^]*commands .*[^]*→ refused: busy/)]);
  using aborted = refusing('Aborted');
  expect(await race(aborted, './balances.mjs', '--set rounds=1,races=25')).toMatchObject({ code: 0 });
});

it('a client that leaks connections ends the run with a message', async () => {
  using project = copyBalances(
    'client.send(command),',
    `import('node:fs').then(({ open }) => open('/dev/null', () => {})).then(() => client.send(command)),`,
  );
  const { code, err } = await project.shell(
    'ulimit -n 256; exec node_modules/.bin/harness test --system ./balances.mjs --workload races --env local --seed 1',
  );
  expect([code, err]).toEqual([254, expect.stringContaining('closes every connection')]);
});

it('a store without reset is refused', async () => {
  using project = copyBalances(/reset: .*/, '');
  const { code, err } = await race(project, './balances.mjs');
  expect([code, err]).toEqual([254, expect.stringContaining('Add commands.reset(client)')]);
});

it('SQLite passes', async () => {
  using project = new ApiProject();
  const { code, out } = await race(project, example('sweep/embedded/sqlite.mjs'), '--set rounds=1,races=50');
  expect([code, out]).toEqual([0, expect.stringContaining('Checked 50 races')]);
});
