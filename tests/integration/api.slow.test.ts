import { existsSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { Result } from '../../src/index.ts';
import { ApiProject } from './api-project.ts';

const protocol = readFileSync(new URL('../fixtures/own-protocol.mjs.txt', import.meta.url), 'utf8');

it('concurrent calls with one definition are silent in CI, and the replay command repeats the failure', async () => {
  using project = new ApiProject({ 'mine.mjs': protocol });
  const [passed, failed] = await project.evaluate<[Result, Result]>(`
    Object.assign(process.env, { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: 'summary.md' });
    const [system] = (await import('./mine.mjs')).default.systems;
    const options = { system, env: 'sim', timeLimit: 3, rate: 50, seed: 1 };
    return await Promise.all([1, 2].map((nodeCount) => test({ ...options, nodeCount })));`);

  expect(passed).toMatchObject({ verdict: 'passed', exitCode: 0, incidents: [] });
  expect(failed).toMatchObject({ verdict: 'failed', exitCode: 1, report: `${failed.folder}/index.html` });
  expect(existsSync(project.path('summary.md'))).toBe(false);
  expect(await project.shell(String(failed.replayCommand))).toMatchObject({
    code: 1,
    out: expect.stringContaining(String(failed.incidents[0]?.sentence)),
  });
});

it('refuses a definition unless a file exports that very definition', async () => {
  const fields = `{ name: 'kv', claim: 'linearizable', ports: { client: 1 }, client: () => ({}) }`;
  using project = new ApiProject({
    'kv.mjs': `import { defineStore } from 'harness-ts';
      export const make = () => defineStore(${fields});
      export default make();`,
    'named.mjs': `import { make } from './kv.mjs'; export const kv = make();`,
    'two.mjs': `import { make } from './kv.mjs'; export const other = make(); export default make();`,
  });
  const messages = await project.evaluate(`
    const [kv, named, two] = [await import('./kv.mjs'), await import('./named.mjs'), await import('./two.mjs')];
    const systems = [defineStore(${fields}), kv.make(), named.kv, { ...kv.default }, two.other];
    return await Promise.all(systems.map((system) => test({ system, env: 'sim' }).catch(String)));`);

  expect(messages).toEqual([
    ...Array.from({ length: 3 }, () => expect.stringMatching(/^UsageError: .* found no file that exports it/)),
    expect.stringContaining('or the unchanged result of defineStore'),
    expect.stringContaining('UsageError: ./two.mjs has defined several systems named kv.'),
  ]);
});
