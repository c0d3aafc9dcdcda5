/** Follows docs/guides/services.md. Needs an engine, Compose, Redis, a C compiler and user namespaces. */
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { requireEngine } from '../../src/environments/container-engine/engine.ts';
import { ApiProject } from '../integration/api-project.ts';
import { replaceText } from '../integration/simulated-stores.ts';
import { exampleImage } from './compose-images.ts';

const root = join(import.meta.dirname, '../..');

function install(project: ApiProject, name: string): void {
  const from = join(root, 'node_modules', name);
  cpSync(from, project.path('api/node_modules', name), { recursive: true });
  const { dependencies = {} } = JSON.parse(readFileSync(join(from, 'package.json'), 'utf8')) as {
    dependencies?: object;
  };
  for (const other of Object.keys(dependencies)) install(project, other);
}

it('the test of the example tickets fails, and passes with the fix', async () => {
  const engine = await requireEngine();
  const images = `NODE_IMAGE=${await exampleImage(engine, 'NODE_IMAGE')} REDIS_IMAGE=${await exampleImage(engine, 'REDIS_IMAGE')}`;
  using project = new ApiProject();
  cpSync(join(root, 'examples/compose/tickets'), project.folder, { recursive: true });
  install(project, 'ioredis');
  // tests/machine/guides.extended.test.ts sweeps all sites.
  replaceText(project, 'tickets.test.mjs', 'stages: 1', "site: 'reply to `HSETNX', shrink: false, stages: 1");
  const run = (fixed: string) => project.shell(`${images} FIXED=${fixed} node_modules/.bin/vitest run tickets 2>&1`);
  expect(await run('')).toMatchObject({ code: 1, out: expect.stringContaining('HSETNX seats') });
  replaceText(project, 'tickets.test.mjs', 'HSETNX', 'EVAL');
  expect(await run('1')).toMatchObject({ code: 0 });
});
