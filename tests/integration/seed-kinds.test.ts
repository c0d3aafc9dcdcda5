/** Tests the tables of seeds in src/campaigns/explore/tables. The first two tests cover a new row without an edit. */
import { expect, it } from 'vitest';
import { simulated } from '../../src/campaigns/environments.ts';
import { createSwarm } from '../../src/campaigns/explore/seed-draws.ts';
import type { SeedRotation } from '../../src/campaigns/explore/tables/seed-kind.ts';
import { planTest } from '../../src/campaigns/run-test.ts';
import type { Search } from '../../src/campaigns/searches.ts';
import { emptyTotals } from '../../src/campaigns/seeds/seed-totals.ts';
import { catalogue as builtIn, programCatalogue } from '../../src/catalogue/built-in.ts';
import type { PlanRequest } from '../../src/run/plan/expand.ts';
import { describeSeedKinds } from '../../src/frontend/search-reach.ts';
import { defineStore } from '../../src/store-api/define-store.ts';
import { stores } from '../../systems/stores/index.ts';

const catalogues = {
  etcd: { ...builtIn, systems: stores },
  node: programCatalogue('node', { path: '/node', args: [] }),
};
const measured = { timeout: 1000, replacesLeader: true, failsOver: true, latency: 0 };
const withoutElections = { ...measured, replacesLeader: false, failsOver: false };
const chosen = simulated();

/** Returns the rotation of a search, and the plan of one seed of each kind among its first 100 seeds. */
function draw(
  system: keyof typeof catalogues,
  nemesis: readonly string[],
  search: Search = 'deep',
  facts = measured,
  failOn: PlanRequest['failOn'] = [],
) {
  const catalogue = catalogues[system];
  const swarm = createSwarm({ system, nemesis, failOn, seed: 0 }, chosen, catalogue, search, facts);
  const rotation = swarm.rotation as SeedRotation;
  const seeds = new Map(Array.from({ length: 100 }, (_, seed) => [rotation.kindOf(seed).name, seed]));
  const plans = [...seeds].map(
    ([name, seed]) => [name, planTest({ request: swarm(seed), chosen, catalogue }, seed).plan] as const,
  );
  return { rotation, plans: Object.fromEntries(plans) };
}

const subsetsOf = (names: readonly string[]) =>
  names.reduce<string[][]>((all, name) => [...all, [name], ...all.map((one) => [...one, name])], []);

it.each([
  ['etcd', ['partition', 'kill', 'pause:thread', 'disk', 'clock', 'admin', 'membership']],
  ['node', ['partition', 'kill', 'pause', 'packets', 'clock']],
] as const)('every choice of nemeses for %s reaches each row that it allows, with a valid plan', (system, names) => {
  for (const nemesis of [['all'], ['none'], ...subsetsOf(names)]) {
    const { rotation, plans } = draw(system, nemesis);
    const allowed = rotation.rows.flatMap(({ name, lacks }) => (lacks === undefined ? name : []));
    expect([nemesis, Object.keys(plans).toSorted()]).toEqual([nemesis, allowed.toSorted()]);
  }
});

it.each(['etcd', 'node'] as const)('some search of %s allows each row', (system) => {
  const deep = draw(system, ['all', 'clock']);
  const mixed = draw(system, ['all'], 'mixed');
  const reached = {
    ...deep.plans,
    ...mixed.plans,
    ...draw(system, ['all'], 'deep', withoutElections, ['clock']).plans,
  };
  expect(deep.rotation.rows.filter(({ name }) => !(name in reached))).toEqual([]);
});

it.each(['etcd', 'node'] as const)('consecutive seeds of %s take different rows', (system) => {
  const { kindOf } = draw(system, ['all']).rotation;
  for (let seed = 0; seed < 100; seed++) expect(kindOf(seed).name).not.toBe(kindOf(seed + 1).name);
});

it('naming disk keeps the failovers that fail a write, and those with five nodes', () => {
  expect(draw('etcd', ['partition', 'kill', 'disk']).plans).toMatchObject({
    'failed-write': { pattern: { kind: 'failovers' }, nemeses: expect.arrayContaining(['disk:call']) },
    'five-nodes': { pattern: { kind: 'failovers' }, nodes: { length: 5 } },
  });
});

it.each<[Search, string[]]>([
  ['classic', ['long']],
  ['bursts', ['bursts', 'long']],
  ['mixed', ['bursts', 'churn', 'long']],
  ['focused', ['bursts', 'churn', 'failovers', 'long']],
])('--search %s keeps the rows with the patterns %j', (search, patterns) => {
  const plans = Object.values(draw('etcd', ['all'], search).plans);
  expect(new Set(plans.map(({ pattern }) => pattern.kind))).toEqual(new Set(patterns));
});

it('the summary counts the seeds of each kind, and names what the other kinds lacked', () => {
  const rows = [
    { name: 'a', lacks: undefined },
    { name: 'b', lacks: 'five nodes' },
    { name: 'c', lacks: undefined },
    { name: 'd', lacks: 'five nodes' },
  ];
  const kindOf = (seed: number) => ({ name: seed < 13 ? 'a' : 'c', weight: 1, needs: [], draw: () => ({}) });
  expect(describeSeedKinds({ rows, kindOf }, { ...emptyTotals, first: 10, count: 4 })).toEqual([
    'Seeds of each kind: a 3, c 1.',
    '  b and d would need five nodes.',
  ]);
});

it('a built-in store gets races without faults, unless the user names a nemesis', () => {
  expect(draw('etcd', ['all']).plans['races']).toMatchObject({ workload: 'races', nemeses: ['none'] });
  expect(draw('etcd', ['all', 'clock']).plans).not.toHaveProperty('races');
});

it('--fail-on clock adds seeds that set clocks back', () => {
  const added = [[], ['clock'] as const].map(
    (failOn) => draw('etcd', ['all'], 'deep', measured, failOn).plans['more-clock-back'],
  );
  expect(added).toMatchObject([undefined, { nemeses: expect.arrayContaining(['clock']) }]);
});

it('a store that does not replace its leader gets the scenarios that need no election', () => {
  const recoveries = { pattern: { kind: 'failovers', needsNoElection: true } };
  expect(draw('etcd', ['all'], 'deep', withoutElections).plans).toMatchObject({ recoveries, 'clock-back': recoveries });
});

/** Returns the workloads that 500 seeds of a built-in store draw with faults, and those that they draw only without. */
function drawWorkloads(request: Omit<PlanRequest, 'seed'>) {
  const catalogue = catalogues.etcd;
  const swarm = createSwarm({ nemesis: ['all'], ...request, seed: 0 }, chosen, catalogue, 'deep', measured);
  const plans = Array.from(
    { length: 500 },
    (_, seed) => planTest({ request: swarm(seed), chosen, catalogue }, seed).plan,
  );
  const faulty = new Set(plans.flatMap(({ nemeses, workload }) => (nemeses.includes('none') ? [] : workload)));
  const others = new Set(plans.flatMap(({ workload }) => (faulty.has(workload) ? [] : workload)));
  expect(new Set(swarm.workloads)).toEqual(new Set([...faulty, ...others]));
  return [faulty, others].map((names) => [...names].toSorted().join());
}

it.each<[Omit<PlanRequest, 'seed'>, string, string]>([
  [{ system: 'postgres' }, 'append,register,wr', 'races'],
  [{ system: 'postgres', claim: 'serializable' }, 'append,wr', 'races'],
  [{ system: 'postgres', workload: 'register' }, 'register', ''],
  [{ system: 'postgres', set: { cas: 0 } }, 'register', ''],
  [{ system: 'postgres', set: { 'max-txn-length': 2 } }, 'append,wr', ''],
  [{ system: 'redis' }, 'commands,register', 'races,set'],
  [{ system: 'redis', claim: 'eventual' }, 'register', 'set'],
  [{ system: 'redis', nemesis: ['partition'] }, 'commands,register', ''],
  [{ system: 'etcd' }, 'append,commands,insert,register,set,watch,wr', 'lock,races'],
  [{ system: 'etcd', claim: 'linearizable' }, 'insert,register,set,watch', 'lock,races'],
])('a search of %j draws %s with faults, and "%s" only without', (request, faulty, others) => {
  expect(drawWorkloads(request)).toEqual([faulty, others]);
});

it('no seed reads all keys at once if the user has limited the length of transactions', () => {
  const request = { system: 'postgres', nemesis: ['all'], set: { 'max-txn-length': 1 }, seed: 0 };
  const swarm = createSwarm(request, chosen, catalogues.etcd, 'deep', measured);
  const fractions = Array.from({ length: 200 }, (_, seed) => swarm(seed).set?.['workload.read-all-fraction']);
  expect(new Set(fractions)).toEqual(new Set([0]));
});

it('the seeds for transactions make thousands of calls without faults', () => {
  const { nemeses, rate, timeLimit } = draw('etcd', ['all']).plans['transactions'] ?? {};
  expect([nemeses, ((rate ?? 0) * (timeLimit ?? 0)) / 1e9 >= 2000]).toEqual([['none'], true]);
});

it('the seeds that resume a leader slowly keep the usual workload, whose keys the scenario can read', () => {
  const swarm = createSwarm({ system: 'etcd', nemesis: ['all'], seed: 0 }, chosen, catalogues.etcd, 'deep', measured);
  const seeds = Array.from({ length: 300 }, (_, seed) => seed).filter(
    (seed) => swarm.rotation?.kindOf(seed).name === 'slow-resume',
  );
  expect(new Set(seeds.map((seed) => swarm(seed).workload))).toEqual(new Set(['register']));
});

it('every seed has the node count that the roles of a store need, even before its calibration', () => {
  const { standalone } = defineStore({
    name: 'pair',
    claim: 'linearizable',
    roles: { front: { count: 1 }, back: { count: 1 } },
    ports: { client: 1 },
    command: () => ['true'],
    client: () => ({ read: async () => null, write: async () => {} }),
  });
  const swarm = createSwarm({ system: 'pair', nemesis: ['all'], seed: 0 }, chosen, {
    ...builtIn,
    systems: { pair: standalone },
  });
  expect(new Set(Array.from({ length: 30 }, (_, seed) => swarm(seed).nodeCount))).toEqual(new Set([2]));
});
