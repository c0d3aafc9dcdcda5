import { describe, expect, it } from 'vitest';
import type { Measurements } from '../calibration/calibration.ts';
import type { Search } from '../searches.ts';
import { stores } from '../../../systems/stores/index.ts';
import { catalogue as own, programCatalogue } from '../../catalogue/built-in.ts';
import { simulated } from '../environments.ts';
import { describeOmittedFaults } from './omitted-faults.ts';
import { planTest } from '../run-test.ts';
import { createSwarm } from './seed-draws.ts';
import { milliseconds, seconds } from '../../core/time.ts';
import { healLimit } from '../../run/drive/time-limits.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { type Test, paceIn } from '../../run/plan/plan.ts';
import { toDefinedStore } from '../../store-api/defined-store.ts';

const catalogue = programCatalogue('node', { path: '/node', args: [] });
const chosen = simulated();

/** Expands the draws of many seeds, which also validates them. */
function drawTests(more: Partial<PlanRequest> = {}): readonly Test[] {
  const draw = createSwarm(
    { system: 'node', nemesis: ['all'], seed: 0, set: { timeout: 3000 }, ...more },
    chosen,
    catalogue,
  );
  return Array.from({ length: 60 }, (_, seed) => planTest({ request: draw(seed), chosen, catalogue }, seed));
}

const variantsOf = (tests: readonly Test[]): readonly string[] =>
  tests.flatMap(({ selections }) =>
    selections.flatMap(({ nemesis, variants }) => variants.map(({ name }) => `${nemesis.name}:${name}`)),
  );

describe('the swarm of a node program', () => {
  it.each(Object.keys(catalogue.workloads))(
    'neither loses nor duplicates messages, nor kills nodes, for %s',
    (workload) => {
      const tests = drawTests({ workload });
      const settings = new Set(tests.flatMap(({ plan }) => Object.keys(plan.network)));
      const delays = ['delay', 'heldShare', 'longestHold', 'staleShare', 'maxStale', 'maxInitDelay'];
      expect(delays).toEqual(expect.arrayContaining([...settings]));
      expect(variantsOf(tests).filter((name) => /^kill|^clock|duplicate/.test(name))).toEqual([]);
    },
  );

  it('duplicates messages if the user names that fault', () => {
    expect(new Set(variantsOf(drawTests({ nemesis: ['packets:duplicate'] })))).toEqual(new Set(['packets:duplicate']));
  });

  it('has only long faults if a variant is added to all, and says so', () => {
    const request = { system: 'node', nemesis: ['all', 'packets:duplicate'], seed: 0 };
    expect(drawTests(request).filter(({ plan }) => plan.pattern.kind !== 'long')).toEqual([]);
    expect(describeOmittedFaults({ request, chosen, catalogue })).toContain('no fault bursts or quorum churn');
  });

  it('delivers no message late without the packets nemesis', () => {
    const settings = drawTests({ nemesis: ['partition'] }).flatMap(({ plan }) => Object.keys(plan.network));
    expect(new Set(settings)).toEqual(new Set(['delay']));
  });

  it('reaches snapshots, reelections, held replies and a late init within a few seeds', () => {
    const plans = drawTests()
      .slice(20, 37)
      .map(({ plan }) => plan);
    expect(
      plans.flatMap(({ pattern, network }) => [pattern.kind === 'churn' && pattern.profile, ...Object.keys(network)]),
    ).toEqual(
      expect.arrayContaining([
        'lagging-followers',
        'idle-leaders',
        'forwarding',
        'heldShare',
        'staleShare',
        'maxInitDelay',
      ]),
    );
  });

  it('combines stale messages with five nodes in 2 of 34 seeds', () => {
    const plans = drawTests()
      .slice(0, 34)
      .map(({ plan }) => plan);
    expect(plans.filter(({ nodes, network }) => nodes.length === 5 && 'staleShare' in network)).toHaveLength(2);
  });

  it('lets the calls of a slow program time out well within the heal phase', () => {
    const timeouts = drawTests({ set: { timeout: 10_000 } }).map(({ plan }) => plan.operationTimeout);
    expect(Math.max(...timeouts) + seconds(25)).toBeLessThanOrEqual(healLimit);
  });

  it("times short faults by the program's timeout, and never changes it", () => {
    const plans = drawTests().map(({ plan }) => plan);
    expect(new Set(plans.map((plan) => paceIn(plan)))).toEqual(new Set([seconds(3), undefined]));
    expect(new Set(plans.map(({ systemOptions }) => systemOptions['timeout']))).toEqual(new Set([3000]));
  });

  it('gives every seed short faults if the user has set their timeout', () => {
    const tests = drawTests({ pattern: { name: 'bursts', timeout: 2 } });
    expect(new Set(tests.map(({ plan }) => paceIn(plan)))).toEqual(new Set([seconds(2)]));
  });

  it('nodes that answer on their own get no quorum churn', () => {
    expect(drawTests({ workload: 'unique-ids' }).filter(({ plan }) => plan.pattern.kind === 'churn')).toEqual([]);
  });

  it('leaves gossip enough time to converge', () => {
    const holds = drawTests({ workload: 'broadcast' }).map(({ plan }) => plan.network.longestHold ?? 0);
    expect(Math.max(...holds)).toBe(milliseconds(300));
  });

  it.each([
    { nodeCount: 1, nemesis: ['pause'] },
    { nodeCount: 2 },
    { timeLimit: 3 },
    { nemesis: ['none'] },
    { pattern: { name: 'bursts' as const, timeout: 0.1 } },
  ])('draws valid runs with %o', (more) => {
    expect(() => drawTests(more)).not.toThrow();
  });
});

describe('the swarm of a store', () => {
  // The seeds of the workload commands follow other rules. See tests/integration/seed-kinds.test.ts.
  const withStores = { ...own, systems: { ...stores, etcd: { ...stores.etcd, commands: undefined } as never } };

  /** `timeout` is in milliseconds. */
  function drawPlans(
    timeout: number,
    more: Partial<PlanRequest> = {},
    search: Search = 'mixed',
  ): readonly Test['plan'][] {
    const draw = createSwarm({ system: 'etcd', nemesis: ['all'], seed: 0, ...more }, chosen, withStores, search, {
      timeout,
      replacesLeader: true,
      failsOver: true,
      latency: 0,
    });
    const command = { chosen, catalogue: withStores };
    return Array.from({ length: 60 }, (_, seed) => planTest({ ...command, request: draw(seed) }, seed).plan);
  }

  it("names the workload, so that a worker can plan a seed before it knows the client's functions", () => {
    const load = (functions?: readonly ('enqueue' | 'dequeue' | 'drain')[]) => {
      const definition = {
        name: 'q',
        claim: 'linearizable',
        ports: { client: 1, peer: 2 },
        command: () => ['q'],
        client: () => ({}),
      } as const;
      return { ...own, systems: { q: toDefinedStore({ ...definition, ...(functions && { functions }) }).standalone } };
    };
    const draw = createSwarm(
      { system: 'q', nemesis: ['pause'], seed: 0 },
      chosen,
      load(['enqueue', 'dequeue', 'drain']),
    );
    for (let seed = 0; seed < 10; seed++)
      expect(planTest({ request: draw(seed), chosen, catalogue: load() }, seed).plan.workload).toBe('queue');
  });

  it('adds the named nemeses to all', () => {
    const used = new Set(drawPlans(1000, { nemesis: ['membership', 'all'] }).flatMap(({ nemeses }) => nemeses));
    expect([...used]).toEqual(expect.arrayContaining(['membership', 'partition', 'kill']));
  });

  it('has faults at single disk calls beside fault bursts, unless the user has left out disk faults', () => {
    const beside = (nemesis: readonly string[]): readonly string[] =>
      drawPlans(1000, { nemesis }, 'deep').flatMap(({ nemeses, pattern }) => (pattern.kind === 'long' ? [] : nemeses));
    expect(beside(['all'])).toEqual(expect.arrayContaining(['disk:call', 'disk:nearly-full']));
    expect(new Set(beside(['kill', 'partition']))).toEqual(new Set(['kill', 'partition']));
  });

  function drawRequests(more: Partial<PlanRequest> = {}, seen: Partial<Measurements> = {}, search: Search = 'deep') {
    const measured = { timeout: 1000, replacesLeader: true, failsOver: true, latency: 0, ...seen };
    const draw = createSwarm(
      { system: 'etcd', nemesis: ['all'], seed: 0, ...more },
      chosen,
      withStores,
      search,
      measured,
    );
    return Array.from({ length: 150 }, (_, seed) => draw(seed));
  }
  const drawFailovers = (...args: Parameters<typeof drawRequests>) =>
    drawRequests(...args).filter(({ pattern }) => pattern?.name === 'failovers');

  it.each<[string, readonly string[], readonly string[]]>([
    [
      'all',
      ['all'],
      [
        'admin',
        'clock',
        'disk:call',
        'disk:slow',
        'kill',
        'membership',
        'packets',
        'partition',
        'pause',
        'pause:thread',
        'power',
      ],
    ],
    ['a list', ['partition', 'kill', 'clock'], ['clock', 'kill', 'partition']],
    ['a list without partitions', ['kill'], []],
  ])('uses only the nemeses of %s in its failovers', (_, nemesis, used) => {
    expect([...new Set(drawFailovers({ nemesis }).flatMap((one) => one.nemesis ?? []))].toSorted()).toEqual(used);
  });

  it('has failovers in most seeds, but only if the store replaces its leader', () => {
    expect([drawFailovers().length > 75, drawFailovers({}, { replacesLeader: false }).length]).toEqual([true, 0]);
  });

  it('adds a named nemesis to many failovers, or gives it seeds with long faults if it has no scenario', () => {
    const changing = drawFailovers({ nemesis: ['partition', 'membership'] }).filter(({ nemesis }) =>
      nemesis?.includes('membership'),
    );
    const skewing = drawRequests({ nemesis: ['partition', 'clock'] }).filter(({ nemesis }) =>
      nemesis?.join().includes('clock'),
    );
    expect([changing.length > 50, skewing.length > 37]).toEqual([true, true]);
  });

  it('changes the members of clusters of odd and even size, unless the node count is given', () => {
    const listCounts = (more: Partial<PlanRequest>) =>
      new Set(
        drawFailovers(more).flatMap(({ nemesis, nodeCount }) => (nemesis?.includes('membership') ? nodeCount : [])),
      );
    expect([listCounts({}), listCounts({ nodeCount: 3 })]).toEqual([new Set([3, 4, 5]), new Set([3])]);
  });

  it('gives a store without terms at most eight clients per node', () => {
    const most = (seen: Partial<Measurements>) =>
      Math.max(...drawFailovers({}, seen).map(({ concurrency = '' }) => Number.parseInt(concurrency, 10)));
    expect([most({}), most({ failsOver: false })]).toEqual([200, 8]);
  });

  it('has clients that wait until after the healing, unless the user has set their timeout', () => {
    const listTimeouts = (more: Partial<PlanRequest>) => new Set(drawFailovers(more).map((one) => one.attemptTimeout));
    expect([listTimeouts({}), listTimeouts({ attemptTimeout: 2 })]).toEqual([new Set([1, 12]), new Set([2])]);
  });

  it('draws the explored values of an option and its default, unless the user has set it', () => {
    const listValues = (...args: Parameters<typeof drawRequests>) =>
      new Set(drawRequests(...args).map(({ set }) => set?.['system.snapshot-count']));
    expect(listValues()).toEqual(new Set([undefined, 10, 100]));
    expect(listValues({ set: { 'snapshot-count': 7 } })).toEqual(new Set([undefined]));
  });

  it('has quorum churn and fault bursts, which are timed by the failovers, and long faults', () => {
    const kinds = drawPlans(4000).map(
      ({ pattern }) => `${paceIn({ pattern })} ${pattern.kind === 'churn' ? 'churn' : ''}`,
    );
    expect(new Set(kinds)).toEqual(new Set([`${seconds(4)} churn`, `${seconds(4)} `, 'undefined ']));
  });

  it.each<[string, Partial<PlanRequest>, Partial<Measurements>, Search, number, boolean]>([
    ['a store that fails over', {}, {}, 'deep', 60, true],
    ['a slow failover', {}, { timeout: 5000 }, 'deep', 200, true],
    ['a store without failover', {}, { failsOver: false }, 'deep', 120, false],
    ["the user's bound", { recoveryTime: 7 }, {}, 'deep', 7, true],
    ["the user's bound without failover", { recoveryTime: 7 }, { failsOver: false }, 'deep', 7, false],
    ["the user's bound with --no-liveness", { recoveryTime: 7, liveness: false }, {}, 'deep', 7, false],
    ['--no-liveness', { liveness: false }, {}, 'deep', Infinity, false],
    ['a slow network', { network: { delay: 500 } }, {}, 'deep', Infinity, false],
    ['slow operations', {}, { latency: 900 }, 'deep', Infinity, false],
    ['a short client timeout', { attemptTimeout: 0.05 }, {}, 'deep', Infinity, false],
    ['--search mixed', {}, {}, 'mixed', 60, true],
    ['--search classic', {}, {}, 'classic', 60, true],
  ])('chooses the recovery time, and whether a minority stays down, for %s', (_, more, seen, search, min, isDown) => {
    const request = { system: 'etcd', nemesis: ['all'], seed: 0, liveness: true, ...more };
    const draw = createSwarm(request, chosen, withStores, search, {
      timeout: 1000,
      replacesLeader: true,
      failsOver: true,
      latency: 0,
      ...seen,
    });
    const drawn = Array.from({ length: 30 }, (__, seed) => draw(seed));
    expect(Math.min(...drawn.map((one) => one.stallTime ?? one.recoveryTime ?? Infinity))).toBe(min);
    expect(drawn.some(({ liveness }) => liveness === true)).toBe(isDown);
  });

  it('has three or five nodes and at most 50 calls a second during faults, however fast the store fails over', () => {
    const plans = drawPlans(100);
    expect(new Set(plans.map(({ nodes }) => nodes.length))).toEqual(new Set([3, 5]));
    expect(Math.max(...plans.map(({ rate, nemeses }) => (nemeses.includes('none') ? 0 : rate)))).toBe(50);
  });

  it('only delays and loses segments', () => {
    const settings = drawPlans(1000).flatMap(({ network }) => Object.keys(network));
    expect(new Set(settings)).toEqual(new Set(['delay', 'loss']));
  });

  it('gives a single node fault bursts with power loss, and no network faults', () => {
    const plans = drawPlans(1000, { nodeCount: 1 });
    const names = plans.flatMap(({ nemeses }) => nemeses.map((name) => name.replace(/:.*/, '')));
    expect(new Set(names)).toEqual(new Set(['clock', 'disk', 'kill', 'none', 'pause', 'power']));
    expect(plans.some(({ pattern, nemeses }) => pattern.kind !== 'long' && nemeses.includes('power'))).toBe(true);
  });
});
