/** A simulated store must not depend on where harness is installed. Needs NATS and user namespaces. */
import { cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { projectWith, simulate } from './simulated-stores.ts';
import { TempProject } from './temp-project.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

const root = join(import.meta.dirname, '../..');

// The client has random inbox names.
it('NATS replays exactly from another installation', async () => {
  using project = await projectWith('nats');
  await simulate(project, `--node-count 3 --concurrency 3 --rate 25 --time-limit 1 --seed 1`);
  using copy = new TempProject({}, `harness-${'long-'.repeat(20)}`);
  for (const path of ['bin', 'dist', 'package.json', 'src/environments/supervisor/native'])
    cpSync(join(root, path), copy.path(path), { recursive: true });
  symlinkSync(join(root, 'node_modules'), copy.path('node_modules'));
  const options = { cwd: project.folder, reject: false, all: true } as const;
  const { all } = await execa(process.execPath, [copy.path('bin/harness'), 'replay'], options);
  expect(all).toMatch(/the same [\d,]+ events as before/);
});
