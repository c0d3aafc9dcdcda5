/** Tests a store with roles, groups and redirects in every environment that starts nodes. */
import { copyFileSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import { TempProject } from '../integration/temp-project.ts';
import { whyNoEngine } from './engine.ts';

test.each([
  ['local', 'pause:router'],
  ['docker', 'partition:n1'],
  ['sim', 'kill:router'],
])('a sharded store passes, and only its shards answer: %s, %s', needs(whyNoEngine), async (environment, nemesis) => {
  using project = new TempProject();
  copyFileSync(new URL('../fixtures/sharded-store.mjs.txt', import.meta.url), project.path('store.mjs'));
  const run = `test --system ./store.mjs --env ${environment} --nemesis ${nemesis}`;
  const { code, out, err } = await project.harness(
    ...`${run} --time-limit 6 --nemesis-interval 2 --rate 30 --seed 1`.split(' '),
  );
  expect(code === 0 || out + err).toBe(true);
  const responders = readFileSync(project.path('store', 'latest', 'history.jsonl'), 'utf8')
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as { type?: string; node?: string })
    .flatMap(({ type, node }) => (type === 'ok' && node !== undefined ? [node] : []));
  expect(new Set(responders)).toEqual(new Set(['n2', 'n3']));
});
