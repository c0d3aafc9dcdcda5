/** Tests a weaker claim than linearizability on local processes. */
import { expect, it } from 'vitest';
import { TempProject } from './temp-project.ts';

const test = 'test --system raft --env local --node-count 3 --set reads=local --workload converge --seed 1';
const faults = '--nemesis partition --nemesis-interval 1 --time-limit 10';

it('Raft with local reads is sequential but not linearizable, and its nodes converge', async () => {
  using project = new TempProject();
  const { code, out } = await project.harness(...`${test} ${faults} --verbose`.split(' '));
  expect(out).toContain('✓ Raft passed: the history satisfies sequential consistency.');
  expect(out).toMatch(/✗ linearizable +does not hold \(not claimed\)/);
  expect(out).toMatch(/✓ eventual .*3 nodes converged on 10 keys/);
  expect(code).toBe(0);
});
