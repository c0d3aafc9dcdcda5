/** Exports stores, and simulates them without an engine. Needs an engine, Compose, a C compiler and user namespaces. */
import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { expect, it, vi } from 'vitest';
import { requireEngine } from '../../src/environments/container-engine/engine.ts';
import { readCpuModel } from '../../src/run/results/cpu-model.ts';
import { replaceText } from '../integration/simulated-stores.ts';
import { TempProject } from '../integration/temp-project.ts';
import { composeFlags, copyExample, decidedFields } from './compose-example.ts';
import { exampleImage } from './compose-images.ts';

const words = (flags: string): readonly string[] => [...composeFlags, ...flags.split(' ')];
const containing = (text: string): string => expect.stringContaining(text) as string;

/** Copies files to another folder, in which harness uses the export and finds no engine. */
function moveToRunner(project: TempProject, files: readonly string[]): TempProject {
  // With `CI` set, harness would print less of its progress.
  const runner = new TempProject({ HARNESS_EXPORT: 'store.tar', DOCKER_HOST: 'unix:///none', CI: '' });
  for (const file of ['store.tar', ...files]) cpSync(project.path(file), runner.path(file));
  return runner;
}

it('a search, a sweep, a replay and shrinking work from an export, under the name of the exported store', async () => {
  using project = await copyExample('kv');
  vi.stubEnv('CACHE', 'on');
  const exported = await project.harness('export', 'store.tar', ...composeFlags).finally(() => vi.unstubAllEnvs());
  expect(exported).toMatchObject({ code: 0, err: containing('once to find its nodes') });
  using runner = moveToRunner(project, ['compose.yaml', 'client.mjs']);

  const flags = '--nemesis partition --seed 1 --seeds 3 --time-limit 5 --rate 25 --jobs 1 --no-shrink';
  const explored = await runner.harness('explore', ...words(flags));
  expect(explored).toMatchObject({ code: 1, out: containing('stale read') });
  expect(explored.out).toContain(`Exploring ${basename(project.folder)} in simulation`);
  expect(await runner.harness('replay')).toMatchObject({ code: 1, out: containing('the same') });
  // harness prints "Smallest so far" only after it has reproduced the failure, so the test interrupts it then. On a
  // slow machine, a time limit could expire earlier.
  expect(await runner.interrupted('Smallest so far', 'shrink', '--jobs', '1')).toMatchObject({ code: 1 });
  const swept = await runner.harness('sweep', 'disk', ...words('--stages 1 --for 1s --seed 1 --jobs 1 --no-shrink'));
  expect(swept.err).toContain('Using the images in store.tar');
  expect(swept.code).toBeLessThan(3);
  expect(await runner.harness('test', ...words('--env docker'))).toMatchObject({
    code: 254,
    err: containing('unset HARNESS_EXPORT'),
  });
});

it('an export names its secrets and has its mounts, and a search resumes only with the same files', async () => {
  using project = await copyExample('kv');
  const image = await exampleImage(await requireEngine(), 'NODE_IMAGE');
  const kv = {
    image,
    command: ['sh', '-ec', 'mkdir -p /var/lib/kv; test -s /run/secrets/key; exec node /server.mjs'],
    environment: { DB_PASSWORD: 'hunter2' },
    secrets: ['key'],
    volumes: ['./server.mjs:/server.mjs:ro'],
  };
  writeFileSync(project.path('key.txt'), 'hunter3');
  writeFileSync(
    project.path('compose.yaml'),
    JSON.stringify({ services: { kv }, secrets: { key: { file: 'key.txt' } } }),
  );
  replaceText(project, 'client.mjs', 'claim:', `${decidedFields({ kv })} claim:`);
  const { out } = await project.harness('export', 'store.tar', ...composeFlags);
  expect(out).toMatch(/secrets: DB_PASSWORD\n.*: server\.mjs, key\.txt\n/);
  expect(out).not.toContain('hunter');
  expect(await project.harness('export', 'compose.yaml', ...composeFlags)).toMatchObject({
    code: 254,
    err: containing('compose.yaml exists, and is not an export'),
  });
  using runner = moveToRunner(project, ['compose.yaml', 'client.mjs']);
  const search = words('--nemesis pause --seed 1 --seeds 1 --time-limit 5 --rate 25 --resume');

  expect(await runner.harness('explore', ...search)).toMatchObject({ code: 0 });
  expect(await runner.harness('explore', ...search)).toMatchObject({ code: 0, err: containing('Resuming after 1') });
  appendFileSync(project.path('server.mjs'), '// another version\n');
  await project.harness('export', runner.path('store.tar'), ...composeFlags);
  expect((await runner.harness('explore', ...search)).err).toContain('definition of the system have changed');

  // A replay names the processors only if it has taken other steps.
  await runner.harness('test', ...words('--env sim --seed 1 --time-limit 2'));
  replaceText(runner, 'store/latest/test.json', readCpuModel(), 'Another Model');
  const { hash } = JSON.parse(readFileSync(runner.path('store/latest/results.json'), 'utf8')).trace;
  cpSync(runner.path('store/latest'), runner.path('recorded'), { recursive: true, dereference: true });
  expect((await runner.harness('replay', 'recorded')).out).not.toContain('Another Model');
  replaceText(runner, 'recorded/results.json', hash, 'other');
  expect((await runner.harness('replay', 'recorded')).out).toContain('The recorded run used Another Model');
});

it('a definition with an image is exported too, and a reference system is refused', async () => {
  using project = await copyExample('kv');
  replaceText(project, 'Dockerfile', 'node:26-slim', await exampleImage(await requireEngine(), 'NODE_IMAGE'));
  const definition = `import { defineStore } from 'harness-ts';
    import client from './client.mjs';
    export default defineStore({ ...client, name: 'kv', build: '.', ports: { client: 8080 } });`;
  writeFileSync(project.path('kv.mjs'), definition);
  expect(await project.harness('export', 'store.tar', '--system', './kv.mjs')).toMatchObject({ code: 0 });
  using runner = moveToRunner(project, ['kv.mjs', 'client.mjs']);

  const flags = '--system ./kv.mjs --env sim --node-count 1 --time-limit 2 --seed 1';
  expect(await runner.harness('test', ...flags.split(' '))).toMatchObject({ code: 0 });
  expect(await project.harness('export', 'raft.tar', '--system', 'raft')).toMatchObject({
    code: 254,
    err: containing('needs no export'),
  });
});
