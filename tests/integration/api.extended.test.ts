import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { Result } from '../../src/index.ts';
import { ApiProject } from './api-project.ts';

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8');
const protocol = read('../fixtures/own-protocol.mjs.txt');

it('the vitest example passes, and its script fails once the bug is back', async () => {
  using project = new ApiProject();
  const vitest = 'cd example && ../node_modules/.bin/vitest run';
  expect(await project.shell(vitest)).toMatchObject({ code: 0, out: expect.stringContaining('2 passed') });

  const server = project.path('example/server.mjs');
  writeFileSync(server, readFileSync(server, 'utf8').replace(/^ +appendFileSync.*/m, ''));
  const { code, err } = await project.shell(`${vitest} --pool threads -t regressions`);
  expect([code, err]).toEqual([1, expect.stringContaining('1 regression (lost-write)')]);
  const [, repeat] = /^ {2}repeat +(.*)/m.exec(err) ?? [];
  expect(repeat).toMatch(/ replay \.\/regressions --config \.\/mykv\.ts$/);
  expect(await project.shell(`cd example && rm -r store && ${repeat}`)).toMatchObject({
    code: 1,
    out: expect.stringContaining('lost-write: regression.'),
  });
});

it('explore returns the shrunk run, which replay and check judge again', async () => {
  using project = new ApiProject({ 'mine.mjs': protocol });
  const [found, ...others] = await project.evaluate<[Result, ...unknown[]]>(`
    const found = await explore({ system: 'raft', bug: 'stale-read', seed: 1 });
    const [system] = (await import('./mine.mjs')).default.systems;
    const other = await replay(found.script, { system }).catch(String);
    return [found, await replay(found.script), await check(found.folder), other];`);

  const failed = { verdict: 'failed', incidents: [{ sentence: found.incidents[0]?.sentence }] };
  expect(found).toMatchObject({ verdict: 'failed', script: `${found.folder}/script.json` });
  expect(found.cause).toBe(found.incidents[0]?.cause ?? null);
  expect(found.repeatCommand).toBe('npx harness explore --system raft --bug stale-read --seed 1 --seeds 1');
  expect(others).toMatchObject([failed, failed, expect.stringContaining('tests raft, not lonely')]);
});

it('replay refuses a definition that would not replace the store of the script', async () => {
  using project = new ApiProject({
    'example/other.mjs': `import { defineConfig, defineStore } from 'harness-ts';
      const systems = [defineStore({ name: 'mykv', claim: 'linearizable', client: () => ({}) })];
      export default defineConfig({ systems, defaults: {} });`,
  });
  const message = await project.evaluate(`
    const [system] = (await import('./example/other.mjs')).default.systems;
    process.chdir('example');
    return await replay('regressions/lost-write.json', { system }).catch(String);`);

  expect(message).toBe(
    'UsageError: regressions/lost-write.json loads mykv from mykv.ts, which ./other.mjs cannot replace. Remove the option system.',
  );
});

it('check returns the incidents and the page of a history file', async () => {
  using project = new ApiProject({ 'history.edn': read('../fixtures/histories/stale-read.edn') });
  const results = await project.evaluate(`
    return [await check('history.edn', { html: 'page.html' }), await check('history.edn', { models: ['sequential'] })];`);

  const sentence = "Process 7 read 41, 431 ms after process 3's write of 42 was acknowledged.";
  expect(results).toMatchObject([
    { verdict: 'failed', incidents: [{ sentence }], report: expect.stringMatching(/^\/.*page\.html$/) },
    { verdict: 'passed', incidents: [], repeatCommand: 'npx harness check history.edn --models sequential' },
  ]);
});

it('an abort ends a call as undecided', async () => {
  using project = new ApiProject();
  const results = await project.evaluate(`
    const abortAt = (pattern) => {
      const controller = new AbortController();
      return { signal: controller.signal, log: (line) => pattern.test(line) && controller.abort() };
    };
    return await Promise.all([
      test({ system: 'raft', env: 'sim', signal: AbortSignal.abort() }),
      test({ system: 'raft', env: 'local', nodeCount: 1, timeLimit: '1h', ...abortAt(/s left/) }),
      explore({ system: 'raft', for: '1h', seed: 1, jobs: 1, ...abortAt(/0 failed/) }),
    ]);`);

  expect(results).toMatchObject([
    { verdict: 'undecided', report: null },
    { verdict: 'undecided', report: expect.any(String) },
    { verdict: 'undecided', repeatCommand: expect.any(String) },
  ]);
});

it("a client's uncaught errors, output and open timers do not reach the caller", async () => {
  const misbehave = `new Promise(() => { console.log('noise'); setInterval(() => { throw new Error('stray') }, 50); })`;
  using project = new ApiProject({
    'example/mykv.ts': read('../../examples/vitest/mykv.ts').replace(
      '(key, value) => ',
      `$&value === 1 ? ${misbehave} : `,
    ),
  });
  const { folder } = await project.evaluate<Result>(
    `return await test({ system: './example/mykv.ts', env: 'local', nodeCount: 1, timeLimit: 3 });`,
  );
  expect(await project.shell(`grep -q stray ${folder}/history.jsonl`)).toMatchObject({ code: 0 });
});

it('an endless loop fails only the call that runs it', async () => {
  using project = new ApiProject({ 'loop.mjs': protocol.replace("if (type === 'write')", 'for (;;); $&') });
  const results = await project.evaluate(`
    const options = { env: 'sim', seed: 1 };
    return await Promise.all([test({ ...options, config: 'loop.mjs' }), test({ ...options, system: 'raft' })]);`);

  expect(results).toMatchObject([
    { verdict: 'failed', incidents: [{ sentence: expect.stringContaining('endless loop') }] },
    { verdict: 'passed' },
  ]);
});

it('a call rejects if its configuration exits or makes a call, or if its log throws', async () => {
  using project = new ApiProject({
    'exits.mjs': 'process.exit(3);',
    'calls.mjs': `import { test } from 'harness-ts'; await test({ config: 'exits.mjs' });`,
  });
  const messages = await project.evaluate(`
    const log = () => { throw new Error('closed') };
    const calls = [{ config: 'exits.mjs' }, { config: 'calls.mjs' }, { system: 'raft', env: 'sim', log }];
    return await Promise.all(calls.map((options) => test(options).catch(String)));`);

  expect(messages).toEqual([
    expect.stringContaining('HarnessError: test ended with code 3'),
    expect.stringContaining('UsageError: A file that harness loads must not call test.'),
    'Error: closed',
  ]);
});
