/** The RPC semantics of the option `retry`, when the leader is killed while increments are in flight. */
import { expect, it } from 'vitest';
import { observeRun, planTest } from '../scripts/runs.ts';

it.each([
  ['dedupe', 0],
  ['once', 0],
  ['blind', 1],
])('Raft with retry=%s exits with %i if counters must be linearizable', async (retry, exitCode) => {
  const test = planTest({
    system: 'raft',
    set: { retry },
    workload: 'counter',
    claim: 'linearizable',
    nemesis: ['kill:primary'],
    nemesisInterval: 1,
    network: { delay: '10-30' },
    nodeCount: 3,
    rate: 200,
    timeLimit: 5,
    liveness: false,
    seed: 1,
  });

  expect((await observeRun(test, false)).report.outcome.exitCode).toBe(exitCode);
});
