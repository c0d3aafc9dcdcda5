/** End-to-end tests of the workload `commands`, on the example store. */
import { expect, it } from 'vitest';
import { startIdleServer } from '../fixtures/idle-server.ts';
import { lists, testCommands } from './own-commands.ts';
import { TempProject } from './temp-project.ts';

it('the correct store passes on local processes, and the pass says what it compared', async () => {
  using project = new TempProject();
  const { code, out } = await testCommands(
    project,
    lists,
    '--env local --seed 1 --set rounds=3 --nemesis-interval 0.5',
  );
  expect(out).toMatch(/The store accepted \d+ of \d+ commands: \d+ push/);
  expect(out).toMatch(/Comparisons: [1-9]/);
  expect(code).toBe(0);
});

it('a cluster that is already running is refused', async () => {
  using project = new TempProject();
  const { code, err } = await project.inProcess('test', '--system', lists, '--nodes', await startIdleServer());
  expect([code, err]).toEqual([254, expect.stringContaining('only on nodes that harness has created')]);
});

it('a difference is pending while the store may still catch up, also in an interrupted run', async () => {
  using project = new TempProject();
  const flags = '--env local --seed 2 --nemesis none --set mistake=local-sort,deadline=3600'.split(' ');
  const { code, out } = await project.interrupted('pending difference in', 'test', '--system', lists, ...flags);
  expect([code, out]).toEqual([2, expect.stringMatching(/a difference in “\w” was pending/)]);
});
