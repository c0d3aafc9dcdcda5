/** Tests the plans that an exploration draws for the built-in systems, nemeses and workloads. */
import { expect, it } from 'vitest';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { createSwarm } from '../../src/campaigns/explore/seed-draws.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import type { Search } from '../../src/campaigns/searches.ts';
import { drawSwarm, expandWidest } from '../../src/campaigns/explore/protocols/swarm.ts';
import { repeatCommand } from '../../src/run/plan/command.ts';
import { type PlanRequest, expand } from '../../src/run/plan/expand.ts';
import type { RunPlan } from '../../src/run/plan/plan.ts';

const environment = { ...simulation(), reason: '' };

/** The tests that run once for each system draw fewer seeds than the others. */
const seedsPerSystem = 25;

/** Draws the plans for the first `seeds` seeds. Throws if one of them is invalid. */
function drawPlans(given: Partial<PlanRequest>, search?: Search, seeds = 100) {
  const base = { system: 'raft', nemesis: ['all'], liveness: true, seed: 0, ...given };
  const widest = expandWidest(base, (request) => expand(request, environment, catalogue));
  return Array.from({ length: seeds }, (_, seed) => {
    const request = drawSwarm(base, widest, seed, search);
    return { request, ...expand(request, environment, catalogue) };
  });
}

const listRunKinds = (tests: ReturnType<typeof drawPlans>): readonly string[] =>
  [...new Set(tests.map(({ plan }) => plan.pattern.kind))].toSorted();

it('each search strategy draws its own kinds of runs, within the limits of the request', () => {
  expect(listRunKinds(drawPlans({}))).toEqual(['bursts', 'churn', 'long']);
  expect(listRunKinds(drawPlans({}, 'bursts'))).toEqual(['bursts', 'long']);
  expect(listRunKinds(drawPlans({}, 'classic'))).toEqual(['long']);
  expect(listRunKinds(drawPlans({ nemesis: ['partition:ring'] }))).toEqual(['long']);
  expect(listRunKinds(drawPlans({ nemesis: ['membership'], nodeCount: 3 }))).toEqual(['bursts', 'long']);
  expect(listRunKinds(drawPlans({ nodeCount: 2 }))).toEqual(['bursts', 'long']);
});

it.each(Object.keys(catalogue.systems))('the fault bursts that are drawn for %s are valid plans', (system) => {
  expect(listRunKinds(drawPlans({ system }, 'bursts', seedsPerSystem))).toContain('bursts');
});

it.each(Object.keys(catalogue.systems))('the focused search draws valid plans for %s', (system) => {
  const plans = drawPlans({ system, operationTimeout: 7 }, 'focused', seedsPerSystem).map(({ plan }) => plan);
  expect(new Set(plans.map(({ operationTimeout }) => operationTimeout))).toEqual(new Set([7e9]));
});

const profileOf = ({ pattern }: RunPlan) => (pattern.kind === 'churn' ? pattern.profile : undefined);

it('consecutive seeds of the focused search use different churn profiles', () => {
  const profiles = drawPlans({ system: 'quorum' }, 'focused').flatMap(({ plan }) => profileOf(plan) ?? []);
  expect(new Set(profiles.slice(0, 10))).toEqual(
    new Set(['concurrency', 'partial-writes', 'crash-recovery', 'minority-writes']),
  );
});

it('the focused search adds clock faults to quorum churn only if they are selected and fit the run', () => {
  const hasBoth = ({ request }: { request: PlanRequest }) =>
    request.pattern?.name === 'churn' && request.nemesis?.includes('clock') === true;
  expect(['all', 'partition,kill'].map((nemesis) => drawPlans({ nemesis: nemesis.split(',') }).some(hasBoth))).toEqual([
    true,
    false,
  ]);
  expect([1, 19].map((nemesisInterval) => drawPlans({ nemesisInterval }).some(hasBoth))).toEqual([true, false]);
});

it('the command that repeats a seed keeps its churn profile and --no-assertions', () => {
  const commands = drawPlans({ assertions: false }, 'focused').map((test) => repeatCommand(test, 'harness'));
  expect(commands.filter((command) => !command.includes(' --no-assertions'))).toEqual([]);
  expect(commands).toContainEqual(expect.stringContaining(',profile=elections'));
});

it('fault bursts are valid plans even if the longest timeout is a millisecond', () => {
  expect(listRunKinds(drawPlans({ system: 'causal', set: { resend: 1 } }))).toEqual(['bursts', 'long']);
});

it.each([
  { rate: 7, concurrency: '4', nodeCount: 6 },
  { timeLimit: 9 },
  { attemptTimeout: 2 },
  { network: { loss: 0.01 }, liveness: false },
])('values set by the user are kept: %j', (given) => {
  for (const { request } of drawPlans(given)) expect(request).toMatchObject(given);
});

it('the timeout of --fault-pattern is kept', () => {
  for (const { request } of drawPlans({ pattern: { name: 'bursts', timeout: 0.125 } }))
    expect(request.pattern?.timeout).toBe(0.125);
});

it('quorum churn leaves all timeouts unchanged if the user has set one', () => {
  const withChurn = drawPlans({ set: { electionMax: 60000 } }).filter(({ plan }) => plan.pattern.kind === 'churn');
  expect(new Set(withChurn.map(({ plan }) => plan.systemOptions['electionMin']))).toEqual(new Set([500]));
});

it('only the selected nemeses are drawn, and late messages require the packets nemesis', () => {
  const plans = drawPlans({ nemesis: ['kill', 'pause'] }).map(({ plan }) => plan);
  expect(new Set(plans.flatMap(({ nemeses }) => nemeses.map((name) => name.split(':')[0])))).toEqual(
    new Set(['kill', 'pause']),
  );
  expect(plans.flatMap(({ network }) => network.echoShare ?? network.lateShare ?? network.oldShare ?? [])).toEqual([]);
});

it.each([
  [
    { nodeCount: 2, nemesis: ['kill'] },
    '--fault-pattern churn needs at least 3 nodes, so that the majority can change. Raise --node-count.',
  ],
  [
    { nemesis: ['membership'] },
    '--fault-pattern churn needs a nemesis that can remove nodes from the quorum. Add partition, pause, kill or packets.',
  ],
])('quorum churn is rejected if it is impossible: %j', (given, message) => {
  expect(() =>
    expand(
      { system: 'raft', seed: 1, pattern: { name: 'churn', timeout: 1, changes: 9 }, ...given },
      environment,
      catalogue,
    ),
  ).toThrow(message);
});

it('during quorum churn, the attempt timeout allows one round trip per client', () => {
  for (const { plan } of drawPlans({}).filter((test) => test.plan.pattern.kind === 'churn'))
    expect(plan.attemptTimeout).toBeGreaterThan(plan.concurrency * ((plan.network.delay?.[1] ?? 0) + 1e6));
});

it.each([
  ['pbft', 'behavior', 'twins', 'lies'],
  ['primary-backup', 'copies', 'all', 'majority'],
  ['chord', 'merge', 'off', 'on'],
  ['causal', 'dependencies', 'list', 'vector'],
])('only the deep search draws the alternative of %s for %s, unless it is set', (system, name, usual, other) => {
  const drawValues = (search: Search, set = {}) => {
    const draw = createSwarm(
      { system, nemesis: ['all'], seed: 0, set },
      { environment, reason: '' },
      catalogue,
      search,
    );
    const plans = Array.from({ length: 20 }, (_, seed) => expand(draw(seed), environment, catalogue).plan);
    return new Set(plans.map(({ systemOptions }) => systemOptions[name]));
  };
  expect(drawValues('deep')).toEqual(new Set([usual, other]));
  expect([...drawValues('focused'), ...drawValues('deep', { [name]: usual })]).toEqual([usual, usual]);
});

it('only the deep search drops repair messages, and only if the request leaves that open', () => {
  const listProfiles = (given: Partial<PlanRequest>, search?: Search) =>
    new Set(
      drawPlans({ system: 'pbft', ...given }, search).flatMap(({ plan }) =>
        plan.network.repairLoss === undefined ? [] : [profileOf(plan)],
      ),
    );
  expect(listProfiles({})).toEqual(new Set(['partial-commits', 'stalled-commits']));
  expect(listProfiles({}, 'focused')).toEqual(new Set());
  for (const given of [
    { system: 'raft' },
    { nemesis: ['partition'] },
    { network: { delay: 1 } },
    { set: { byzantine: 1 } },
  ])
    expect(listProfiles(given)).toEqual(new Set());
});

it('repair-loss is refused for a system without repair messages', () => {
  expect(() => drawPlans({ network: { 'repair-loss': 0.5 } })).toThrow(
    'raft declares no repair messages. Remove repair-loss from --network.',
  );
});
