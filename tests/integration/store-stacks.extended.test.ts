import { execFileSync } from 'node:child_process';
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { TempProject } from './temp-project.ts';

const fixtures = join(import.meta.dirname, '../fixtures/deadlocks');

test('a deadlock of a store is located', needs(whyNoServers), async () => {
  using project = new TempProject();
  copyFileSync(join(fixtures, 'harness.config.mjs.txt'), project.path('harness.config.mjs'));
  execFileSync('go', ['build', join(fixtures, 'server.go')], { cwd: project.folder });
  const flags = '--env sim --recovery-time 1 --seed 1 --rate 20 --time-limit 2 --nemesis none --operation-timeout 1';
  const { out } = await project.harness(...`test --system server ${flags}`.split(' '));
  const stacks = /lock at server\.go:16 .*\n.*channel send at server\.go:20 \(handle\)/;
  expect(out).toMatch(stacks);
  expect(out).not.toContain('exited');
  const read = (path: string): string => readFileSync(project.path('store/latest', path), 'utf8');
  expect(read('index.html')).toContain('channel send at server.go:20');
  expect(read('nodes/n1/node.log')).not.toContain('goroutine');
  expect((await project.harness('check', 'store/latest')).out).toMatch(stacks);
});
