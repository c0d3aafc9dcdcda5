/** Searches a Compose project with the workload `commands`, on isolated processes that run in its images. */
import { expect, it } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import { copyExample } from './compose-example.ts';
import { whyNoEngine } from './engine.ts';

it('a failure on isolated processes is confirmed in simulation', needs(whyNoEngine), async () => {
  using project = await copyExample('etcd');
  const store = '--compose compose.yaml --client etcd --services etcd*:2379';
  const flags = '--workload commands --nemesis none --seed 8 --seeds 1 --no-shrink --json';
  const { code, out } = await project.harness(...`explore ${store} ${flags}`.split(' '));
  expect([code, JSON.parse(out).failing.command]).toEqual([1, expect.stringContaining('--env docker')]);
  expect((await project.harness('replay', 'store/latest')).code).toBe(1);
});
