/** Correct systems must not be blamed, nor pass without being tested, at the edges of their options. */
import { expect, it } from 'vitest';
import { TempProject } from '../integration/temp-project.ts';

it.each([
  [
    'a long backlog drains in time',
    'causal --set batch=1 --network delay=30-40 --workload converge --time-limit 30 --nemesis partition --nemesis-interval 25 --node-count 2 --seed 1',
    0,
  ],
  [
    '--claim eventual keeps the convergence time of the system',
    'causal --set resend=30000 --claim eventual --nemesis partition --time-limit 6 --nemesis-interval 2 --seed 1',
    0,
  ],
  [
    'a cache that waits longer than its clients has not stalled',
    'cache --set resend=6000,timeout=20000 --nemesis kill --node-count 2 --rate 30 --time-limit 3 --nemesis-interval 1 --liveness --seed 4',
    2,
  ],
  [
    'an overloaded window is not a stall',
    'multi-paxos --set window=1 --liveness --network delay=30-40 --concurrency 100 --time-limit 3 --seed 1',
    2,
  ],
  [
    'convergence is untested if no key has two copies',
    'cache --set invalidate=later,lease=1 --network delay=2-3 --time-limit 3 --seed 1',
    2,
  ],
  [
    'clients that give up before a write can be confirmed do not show a stall',
    'ledger --nemesis partition --liveness --operation-timeout 0.2 --attempt-timeout 0.1 --time-limit 4 --rate 30 --seed 1',
    2,
  ],
  [
    '--claim eventual still finds lost keys',
    'ledger --bug abandoned-writes-dropped --claim eventual --set keys=200 --nemesis partition --time-limit 6 --rate 60 --seed 1',
    1,
  ],
  ['an attacker needs transfers', 'ledger --set attacker=30', 254],
  ['an attacker needs an honest node', 'ledger --workload coins --set attacker=30 --node-count 1', 254],
  [
    'a split ring violates no other model',
    'chord --nemesis partition:halves --claim monotonic-writes --nemesis-interval 8 --time-limit 12 --rate 10 --seed 1',
    2,
  ],
  [
    'convergence is untested with a single honest node',
    'pbft --set byzantine=3 --claim eventual --time-limit 2 --rate 30 --seed 1',
    2,
  ],
])('%s', async (_title, flags, exitCode) => {
  using project = new TempProject();
  const { code, out } = await project.inProcess(...`test --env sim --system ${flags}`.split(' '));
  expect({ code, out }).toMatchObject({ code: exitCode });
});
