/** Shrinks a failure of the workload `commands` in a Compose project, on isolated processes that run in its images. */
import { cpSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { expect, it } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import { copyExample } from './compose-example.ts';
import { whyNoEngine } from './engine.ts';
import { OrdinaryProject, whyNoOtherUser } from './ordinary-user.ts';

it('a failure in containers is shrunk without root, from an export', needs(whyNoEngine ?? whyNoOtherUser), async () => {
  using project = await copyExample('etcd');
  const store = '--compose compose.yaml --client etcd --services etcd*:2379'.split(' ');
  const flags = '--workload commands --env docker --nemesis none --seed 8'.split(' ');
  const found = await project.harness('test', ...store, ...flags);
  expect(found.code).toBe(1);
  // Shrinking keeps the difference that the run has named, and that depends on which member leads. One transaction is
  // enough for a missing key. A key whose revision differs also needs a later write.
  const size = found.out.includes('replicas differ (key ') ? '2 commands' : '1 command';
  expect((await project.harness('export', 'store.tar', ...store)).code).toBe(0);
  using runner = new OrdinaryProject();
  runner.variables = { HARNESS_EXPORT: 'store.tar', DOCKER_HOST: 'unix:///none' };
  for (const name of ['store.tar', 'compose.yaml', 'store'])
    cpSync(project.path(name), runner.path(name), { recursive: true, verbatimSymlinks: true });
  // The user's cache has the compiled supervisor, so the isolated processes must work without a compiler.
  mkdirSync(runner.path('.tools'));
  symlinkSync('/bin/false', runner.path('.tools/cc'));

  const { code, out, err } = await runner.harness('shrink');
  expect([code, out]).toEqual([1, expect.stringContaining(`to 0 faults and ${size}`)]);
  // Progress is printed at intervals, so a short stage may not appear. Both stages name where they run.
  expect(err).toMatch(/(Repeating the commands|Removing commands and faults) on isolated processes/);
  expect(err).not.toContain('The commands cannot run on isolated processes');
  expect(err).not.toContain('Removing commands and faults in simulation');
  expect(JSON.parse(readFileSync(runner.path('store/latest/script.json'), 'utf8')).plan.environment).toBe('sim');
});
