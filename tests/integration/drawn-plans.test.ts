/** What an exploration draws for the real systems, nemeses and workloads. */
import { expect, it } from 'vitest';
import { catalogue } from '../../src/cli/catalogue.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { type Search, drawSwarm, maxNodes } from '../../src/explore/swarm.ts';
import { recoveryGuarantee } from '../../src/harness/drive/recovery.ts';
import { type PlanRequest, expand } from '../../src/harness/plan/expand.ts';

const environment = { ...simulation(), reason: '' };

/** Throws if a draw is refused. */
function drawn(given: Partial<PlanRequest>, search: Search = 'mixed') {
  const base = { system: 'raft', nemesis: 'all', liveness: true, seed: 0, ...given };
  const widest = expand({ nodeCount: maxNodes, ...base }, environment, catalogue);
  return Array.from({ length: 100 }, (_, seed) => {
    const request = drawSwarm(base, widest, seed, search);
    return { request, ...expand(request, environment, catalogue) };
  });
}

const kindsOf = (tests: ReturnType<typeof drawn>): readonly string[] =>
  [
    ...new Set(
      tests.map(({ plan }) => (plan.strikes === undefined ? 'long' : plan.shifts === undefined ? 'bursts' : 'shifts')),
    ),
  ].toSorted();

it('each search draws its kinds of runs, as far as the request allows them', () => {
  expect(kindsOf(drawn({}))).toEqual(['bursts', 'long', 'shifts']);
  expect(kindsOf(drawn({}, 'bursts'))).toEqual(['bursts', 'long']);
  expect(kindsOf(drawn({}, 'classic'))).toEqual(['long']);
  expect(kindsOf(drawn({ nemesis: 'partition:ring' }))).toEqual(['long']);
  expect(kindsOf(drawn({ nemesis: 'membership', nodeCount: 3 }))).toEqual(['bursts', 'long']);
  expect(kindsOf(drawn({ nodeCount: 2 }))).toEqual(['bursts', 'long']);
});

it.each([
  { strikes: 0.125 },
  { rate: 7, concurrency: '4', nodeCount: 6 },
  { timeLimit: 9 },
  { attemptTimeout: 2 },
  { weather: 'loss=0.01', liveness: false },
])('what the user has set stays: %j', (given) => {
  for (const { request } of drawn(given)) expect(request).toMatchObject(given);
});

it('shifts keep all timeouts if the user has set one', () => {
  const shifted = drawn({ set: ['electionMax=60000'] }).filter(({ plan }) => plan.shifts !== undefined);
  expect(new Set(shifted.map(({ plan }) => plan.systemOptions['electionMin']))).toEqual(new Set([500]));
});

it('only the selected nemeses are drawn, and nothing is late without packets', () => {
  const plans = drawn({ nemesis: 'kill,pause' }).map(({ plan }) => plan);
  expect(new Set(plans.flatMap(({ nemeses }) => nemeses.map((name) => name.split(':')[0])))).toEqual(
    new Set(['kill', 'pause']),
  );
  expect(plans.flatMap(({ weather }) => weather.echoShare ?? weather.lateShare ?? weather.oldShare ?? [])).toEqual([]);
});

it.each(['craq', 'quorum', 'raft', 'two-phase-commit'])('%s must recover after most runs with shifts', (system) => {
  const shifted = drawn({ system }).filter(({ plan }) => plan.shifts !== undefined);
  expect(shifted.filter((test) => recoveryGuarantee(test).kind === 'guaranteed').length).toBeGreaterThan(
    0.7 * shifted.length,
  );
});

it.each([
  [
    { nodeCount: 2, nemesis: 'kill' },
    '--quorum-churn needs at least 3 nodes, so that the majority can change. Raise --node-count.',
  ],
  [
    { nemesis: 'membership' },
    '--quorum-churn needs a nemesis that can remove nodes from the quorum. Add partition, pause, kill or packets.',
  ],
])('shifts that cannot happen are refused: %j', (given, message) => {
  expect(() => expand({ system: 'raft', seed: 1, strikes: 1, shifts: 9, ...given }, environment, catalogue)).toThrow(
    message,
  );
});

it('clients of shifts retry no faster than a system serves that takes a round trip for each request', () => {
  for (const { plan } of drawn({}).filter((test) => test.plan.shifts !== undefined))
    expect(plan.attemptTimeout).toBeGreaterThan(plan.concurrency * ((plan.weather.delay?.[1] ?? 0) + 1e6));
});
