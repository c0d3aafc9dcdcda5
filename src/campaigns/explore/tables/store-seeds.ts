/**
 * The kinds of run that a search of a store rotates through. Most use `--fault-pattern failovers`, because consensus
 * libraries tend to have bugs around leader changes. Such a run plays scenarios, which are short sequences of faults
 * around one leader change. Its nemeses decide which scenarios are possible (see run/schedule/failovers/).
 */
import { type NemesisList, includesAll, namesVariant, withoutVariant } from '../../../core/options/nemesis-list.ts';
import { type Random, logUniform } from '../../../core/random.ts';
import { type Settings, ownedBy } from '../../../core/options/settings.ts';
import { adminFunctions, isStateless } from '../../../protocol/store-accessors.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import { type Test, survivalOf } from '../../../run/plan/plan.ts';
import { groupSelections } from '../../../run/plan/selection-groups.ts';
import { lastScenarioPaces } from '../../../run/schedule/failovers/plan.ts';
import { rounded } from '../../calibration/calibration.ts';
import { userSettings } from '../../request.ts';
import { addDeletes, drawSystem } from '../../explored-options.ts';
import { drawWorkload } from '../draw-options.ts';
import { drawChurnKeys } from '../protocols/draw-quorum-churn.ts';
import type { Need, SearchContext, SeedKind } from './seed-kind.ts';
import {
  type DrawFaults,
  type Odds,
  burstNeeds,
  bursts,
  churn,
  churnNeeds,
  drawNetwork,
  drawRate,
  focusedSearch,
  longFaults,
  minNodes,
  noGivenTimeout,
  waitFor,
} from './shared-draws.ts';
import { allowsSeedsWithoutFaults, drawShape, hasTransactions, isClaimedDuringFaults } from './store-workloads.ts';

const threadStalls = 'pause:thread';
/** The nemeses that any seed with failovers can use. */
const scenarioNemeses = ['partition', 'kill', 'power', 'pause', 'packets', 'admin', 'membership', threadStalls];

const ownData: Need = { what: 'nodes that hold data', isMet: ({ widest }) => !isStateless(widest.system) };
const fiveNodes: Need = { what: 'a node count that may be 5', isMet: ({ base }) => (base.nodeCount ?? 5) === 5 };
const namedNemesis: Need = {
  what: 'a --nemesis that names a fault without a scenario, such as clock',
  isMet: (context) => listNamedWithoutScenario(context).length > 0,
};
const elections: Need = {
  what: 'one replication group without fixed roles, whose leader is replaced within 10 s',
  isMet: ({ measured }) => measured.replacesLeader,
};
const noElections: Need = {
  what: 'a store that does not replace its leader',
  isMet: (context) => !elections.isMet(context),
};
const scenarioNeeds: readonly Need[] = [
  focusedSearch,
  ownData,
  minNodes(3),
  {
    what: 'a --nemesis without variants',
    isMet: ({ base }) => !namesVariant(base.nemesis?.filter((name) => name !== threadStalls)),
  },
  anyNemesis('partition'),
];

const anyFaults: Need = {
  what: '--nemesis all or none',
  isMet: ({ base, widest }) => allowsSeedsWithoutFaults(base, widest),
};
const transactions: Need = {
  what: 'a workload with transactions',
  isMet: ({ workloads }) => workloads.some(hasTransactions),
};
const singleKeys: Need = {
  what: 'a workload without transactions',
  isMet: ({ workloads }) => !workloads.every(hasTransactions),
};

const failsOnClock: Need = {
  what: '--fail-on clock',
  isMet: ({ base }) => base.failOn?.includes('clock') === true,
};

/** Plays only one scenario, because the next one would set the clock forward, and so undo the step back. */
const clockBack: FailoverSettings = { uses: ['clock'], odds: { kill: 1 }, paces: 1 };
const someFaults = { kill: 0.25, pause: 0.25, packets: 0.15 };
const recoveryOdds = { kill: 0.8, power: 0.7, pause: 0.25, 'disk:slow': 0.2, admin: 0.5 };
const churnOdds = { partition: 0.7, kill: 0.75, power: 0.25, pause: 0.35, packets: 0.25 };
/** Bursts favor power loss, which tests both recovery and durability, whereas a kill tests only recovery. */
const burstOdds = { partition: 0.35, kill: 0.25, power: 0.65, pause: 0.2, packets: 0.15 };

export const storeSeeds: readonly SeedKind[] = [
  { name: 'churn', weight: 2, needs: [ownData, ...churnNeeds], draw: plain(churn(churnOdds)) },
  { name: 'partitions', weight: 3, ...failovers({ odds: someFaults, clients: [8, 24], paces: 24 }) },
  { name: 'admin-calls', weight: 3, ...failovers({ uses: ['admin'], odds: { 'disk:slow': 0.85 }, paces: 16 }) },
  {
    name: 'crashes',
    weight: 3,
    ...failovers({ odds: { kill: 0.8, power: 0.7 }, clients: [8, 24], paces: 24 }, anyNemesis('kill', 'power')),
  },
  { name: 'bursts', weight: 2, needs: burstNeeds, draw: plain(bursts(burstOdds)) },
  { name: 'thread-pauses', weight: 4, ...failovers({ uses: [threadStalls], paces: 16 }) },
  { name: 'membership', weight: 2, ...failovers({ uses: ['membership'], nodeCounts: [3, 3, 4, 5], paces: 14 }) },
  { name: 'write-flood', weight: 2, ...failovers({ clients: [50, 100, 200], paces: 2 }) },
  { name: 'long-faults', weight: 1, needs: [noGivenTimeout(burstNeeds)], draw: plain(longFaults(0.3)) },
  {
    name: 'five-nodes',
    weight: 2,
    ...failovers({ odds: someFaults, nodeCounts: [5], clients: [8, 24], paces: 24 }, fiveNodes),
  },
  { name: 'failed-write', weight: 2, ...failovers({ uses: ['disk:call'], required: 'disk', clients: [24], paces: 4 }) },
  { name: 'named-faults', weight: 4, needs: [namedNemesis, noGivenTimeout(burstNeeds)], draw: plain(drawNamedFaults) },
  {
    name: 'slow-resume',
    // The weight is high because these seeds are cheap, and only some of them resume the paused leader at the right
    // moment.
    weight: 6,
    ...failovers({ uses: ['pause', 'packets'], required: 'pause', isPatient: true, keepsUsual: 1, paces: 24 }),
  },
  { name: 'clock-back', weight: 3, ...scenarios(clockBack) },
  // With `--fail-on clock`, the user is looking for stalls after a clock is set back, so run more of those seeds.
  { name: 'more-clock-back', weight: 4, ...scenarios(clockBack, failsOnClock) },
  { name: 'recoveries', weight: 3, ...scenarios({ odds: recoveryOdds, paces: 16 }, noElections) },
  { name: 'transactions', weight: 4, needs: [anyFaults, transactions], draw: heavyLoad(hasTransactions) },
  { name: 'heavy-load', weight: 1, needs: [anyFaults, singleKeys], draw: heavyLoad((one) => !hasTransactions(one)) },
];

/** The number of clients per node for a store that may not accept more connections. */
const modestClients = 8;
/** The highest rate that is drawn, in calls per second. */
const maxRate = 50;

interface FailoverSettings {
  /**
   * The nemeses that this kind of run requires and always selects, besides `partition`. The scenarios that use them are
   * still drawn at random.
   */
  readonly uses?: readonly string[];
  readonly odds?: Odds;
  /** The nemesis that must inject a fault for the seed to be conclusive. Default: `partition`. */
  readonly required?: string;
  /** The choices for the number of nodes, unless the user has set it. Default: 3. */
  readonly nodeCounts?: readonly number[];
  /**
   * The choices for the number of clients per node. With more clients, an isolated leader receives more writes.
   * Default: 8.
   */
  readonly clients?: readonly number[];
  /** Whether the clients always wait for a long time, instead of only in some seeds. */
  readonly isPatient?: true;
  /**
   * The probability of using the store's default workload instead of another. Some scenarios choose which key to read,
   * and only the workload `register` allows that. Default: 0.75.
   */
  readonly keepsUsual?: number;
  /** The length of the period in which new scenarios may start, as a multiple of the store's failover time. */
  readonly paces: number;
}

/** Defines a kind of run with `--fault-pattern failovers`. It applies only to a store that replaces a failed leader. */
function failovers(settings: FailoverSettings, ...needs: readonly Need[]): Pick<SeedKind, 'needs' | 'draw'> {
  return scenarios(settings, elections, ...needs);
}

/** Like `failovers`, but a store that does not replace its leader gets `--fault-pattern recoveries`. */
function scenarios(settings: FailoverSettings, ...needs: readonly Need[]): Pick<SeedKind, 'needs' | 'draw'> {
  return {
    needs: [...scenarioNeeds, ...needs, ...(settings.uses ?? []).map((name) => anyNemesis(name))],
    draw: duringFaults(settings.keepsUsual ?? 0.75, (context, random) => ({
      ...drawLoad(context, drawShape(context.widest, random.fork('keys')), random),
      ...drawFailovers(settings, context, random.fork('failovers')),
    })),
  };
}

/** Draws one of the workloads that `pick` returns, and then the rest of the seed for that workload. */
function withWorkload(
  pick: (workloads: readonly Test[], random: Random) => Test,
  draw: SeedKind['draw'],
): SeedKind['draw'] {
  return (context, random) => {
    const widest = pick(context.workloads, random.fork('workload'));
    const { workload } = widest.plan;
    const own = { ...context, base: { ...context.base, workload }, widest };
    return { workload, ...withSecondRecovery(draw(own, random), own, random.fork('second recovery')) };
  };
}

/**
 * The probability that a seed with crashes or disk errors gets `--second-recovery`: after the store has recovered, the
 * run writes more data and restarts the nodes again.
 */
const secondRecoveryProbability = 0.3;

function withSecondRecovery(drawn: Partial<PlanRequest>, context: SearchContext, random: Random): Partial<PlanRequest> {
  const { base, widest } = context;
  const harmsFiles = drawn.nemesis?.some((name) => ['kill', 'power', 'disk'].includes(withoutVariant(name))) === true;
  // `--second-recovery` kills all nodes. A user who asked only for a variant such as `kill:one` has not allowed that.
  const mayKillAll = widest.plan.nemeses.some((name) => name === 'kill' || name === 'kill:all');
  const isPossible = mayKillAll && ownData.isMet(context) && survivalOf(widest) !== 'nothing';
  if (!harmsFiles || !isPossible || base.availability !== undefined || !random.chance(secondRecoveryProbability))
    return drawn;
  const mayCallAdmin = adminFunctions(widest.system).length === 0 || anyNemesis('admin').isMet(context);
  const deletes = ownedBy('workload', addDeletes(userSettings(base, widest).workload, widest));
  return { ...drawn, secondRecovery: mayCallAdmin ? 'all' : 'restart', set: { ...drawn.set, ...deletes } };
}

/**
 * Uses the store's default workload with the probability `keepsUsual`. Otherwise picks another workload whose guarantee
 * must hold during faults.
 */
function duringFaults(keepsUsual: number, draw: SeedKind['draw']): SeedKind['draw'] {
  return withWorkload(([usual, ...rest], random) => {
    const claimed = rest.filter(isClaimedDuringFaults);
    return claimed.length === 0 || random.chance(keepsUsual) ? (usual as Test) : random.pick(claimed);
  }, draw);
}

const fewClients = { clientsPerNode: 1, rate: 400, calls: 4000 };
const manyClients = { clientsPerNode: 4, rate: 2000, calls: 2000 };

/** A seed without faults, whose clients call as fast as they can. Races between calls need thousands of tries. */
function heavyLoad(accepts: (test: Test) => boolean): SeedKind['draw'] {
  return withWorkload(
    (workloads, random) => random.pick(workloads.filter(accepts)),
    (context, random) => {
      const { base, widest } = context;
      // Many clients reach races inside the server, but mostly abort each other's transactions.
      const load = hasTransactions(widest) && random.fork('clients').chance(0.75) ? fewClients : manyClients;
      // A given time limit lowers the rate, so that the number of calls stays the same.
      const neededRate = base.timeLimit === undefined ? load.rate : load.calls / base.timeLimit;
      const rate = base.rate ?? rounded(Math.max(1, Math.min(load.rate, neededRate)));
      return {
        ...drawLoad(context, drawShape(widest, random.fork('keys')), random),
        nodeCount: base.nodeCount ?? 3,
        nemesis: ['none'],
        pattern: { name: 'long' },
        network: base.network,
        concurrency: base.concurrency ?? String(load.clientsPerNode * Math.max(3, base.nodeCount ?? 3)),
        rate,
        timeLimit: base.timeLimit ?? rounded(Math.min(60, Math.max(0.1, load.calls / rate))),
      };
    },
  );
}

function drawFailovers(settings: FailoverSettings, context: SearchContext, random: Random): Partial<PlanRequest> {
  const { uses = [], odds = {}, required = 'partition', nodeCounts = [3], clients = [modestClients] } = settings;
  const { base, widest, measured, pace } = context;
  // A nemesis that the user has named is used in at least half of the seeds.
  const named = scenarioNemeses.filter((name) => base.nemesis?.includes(name)).map((name) => [name, 0.5] as const);
  const added = [...Object.entries(odds), ...named].flatMap(([name, probability]) =>
    anyNemesis(name).isMet(context) && random.fork(name).chance(probability) ? name : [],
  );
  const nemesis = [...new Set(['partition', ...uses, ...added])];
  // Allow many clients only with the workload `register`, because only its checker copes with the many indeterminate
  // operations. Also require `failsOver`, which is set only for stores that report election terms. Other stores, such
  // as ZooKeeper and PostgreSQL, have low connection limits.
  const maxClients = measured.failsOver && widest.plan.workload === 'register' ? Infinity : modestClients;
  // A deposed leader may acknowledge a write only after its partition has healed, so some clients wait that long.
  const isPatient =
    (base.attemptTimeout ?? base.operationTimeout) === undefined &&
    (settings.isPatient ?? random.fork('patience').chance(0.3));
  const { operationTimeout } = waitFor(context, 12);
  return {
    nodeCount: base.nodeCount ?? random.fork('nodes').pick(nodeCounts),
    nemesis,
    optionalNemeses: [...new Set(nemesis.map(withoutVariant))].filter((name) => name !== required),
    pattern: { name: measured.replacesLeader ? 'failovers' : 'recoveries', timeout: pace },
    timeLimit: base.timeLimit ?? rounded((settings.paces + lastScenarioPaces) * pace),
    nemesisInterval: base.nemesisInterval ?? rounded(2 * pace),
    concurrency: base.concurrency ?? `${Math.min(maxClients, random.pick(clients))}n`,
    ...(isPatient && { attemptTimeout: operationTimeout, operationTimeout }),
  };
}

/**
 * Returns the extra nemeses, such as `admin`, that `--nemesis all` includes in runs with failover scenarios. `harness
 * test` leaves them out of `all`, because they are of little use at random times.
 */
export const listAddedNemeses = (request: PlanRequest, { system, plan }: Test): NemesisList =>
  includesAll(request.nemesis)
    ? [
        ...(adminFunctions(system).length > 0 ? ['admin'] : []),
        ...(plan.nemeses.includes('pause') ? [threadStalls] : []),
        ...(system.kind === 'store' && system.membership !== undefined ? ['membership'] : []),
      ]
    : [];

/** Returns a precondition that holds if the search may use at least one of these nemeses or variants. */
function anyNemesis(...names: readonly string[]): Need {
  const isMet = ({ base, widest }: SearchContext): boolean => {
    const { nemeses } = widest.plan;
    const diskFaults = ['disk:slow', ...(survivalOf(widest) === 'nothing' ? [] : ['disk:call'])];
    const usable = [...nemeses, ...listAddedNemeses(base, widest), ...(nemeses.includes('disk') ? diskFaults : [])];
    return names.some((name) => usable.includes(name));
  };
  // Users select the variants of `disk` by naming the whole nemesis.
  return {
    what: `the nemesis ${names.map((name) => (name === threadStalls ? name : withoutVariant(name))).join(' or ')}`,
    isMet,
  };
}

const listNamedWithoutScenario = ({ base, widest }: SearchContext): Test['selections'] =>
  widest.selections.filter(
    ({ nemesis: { name }, variants }) =>
      variants.length > 0 && base.nemesis?.includes(name) && !scenarioNemeses.includes(name),
  );

/** Draws long faults that include a nemesis from `--nemesis`, such as `clock`, that most other kinds of run omit. */
function drawNamedFaults(context: SearchContext, nodeCount: number, random: Random): Partial<PlanRequest> {
  const faults = longFaults(0.3)(context, nodeCount, random);
  const named = drawOneOf(listNamedWithoutScenario(context), faults.nemesis ?? [], context, nodeCount, random);
  return { ...faults, nemesis: [...(faults.nemesis ?? []), ...named] };
}

/**
 * Draws a whole run around the faults of `drawFaults`: the cluster size, the load, the network, and further nemeses
 * such as `membership` and `admin`.
 */
function plain(drawFaults: DrawFaults): SeedKind['draw'] {
  return duringFaults(0.4, (context, random) => {
    const { base, widest } = context;
    const { membership, admin, corruption, kills } = groupSelections(widest.selections);
    // A corrupted node must stay a minority while another node is removed.
    const sizes = corruption.length > 0 && membership.length > 0 ? [5] : [3, 3, 3, 3, 3, 3, 3, 3, 3, 5];
    const nodeCount = base.nodeCount ?? random.fork('nodes').pick(sizes);
    const faults = drawFaults(context, nodeCount, random.fork('faults'));
    // Quorum churn leaves no spare node to remove, or to give a failing disk.
    const isChurn = faults.pattern?.name === 'churn';
    // These nemeses are selected only by name, so most seeds use them. Kills are added to interrupt the admin calls.
    const nemesis = [...(faults.nemesis ?? [])];
    const own = random.fork('operator');
    for (const group of [isChurn ? [] : membership, admin, corruption, admin.length > 0 ? kills : []])
      if (own.chance(0.8)) nemesis.push(...drawOneOf(group, nemesis, context, nodeCount, own));
    const hasDisk = widest.plan.nemeses.includes('disk') && survivalOf(widest) !== 'nothing';
    if (hasDisk && !isChurn && random.fork('disk calls').chance(0.4)) nemesis.push('disk:call', 'disk:nearly-full');
    const keys = isChurn ? drawChurnKeys(widest, random.fork('keys')) : drawShape(widest, random.fork('keys'));
    return { ...drawLoad(context, keys, random), ...faults, nodeCount, nemesis: [...new Set(nemesis)] };
  });
}

/** Picks a nemesis of `group` that fits the cluster, with its selected variants. Picks none if `drawn` already has one. */
function drawOneOf(
  group: Test['selections'],
  drawn: NemesisList,
  { widest }: SearchContext,
  nodeCount: number,
  random: Random,
): NemesisList {
  const names = group
    .filter(({ variants }) => variants.every(({ minimumNodes }) => minimumNodes <= nodeCount))
    .map(({ nemesis }) => nemesis.name);
  if (names.length === 0 || drawn.some((one) => names.includes(withoutVariant(one)))) return [];
  const name = random.pick(names);
  return widest.plan.nemeses.filter((one) => withoutVariant(one) === name);
}

/** Loss is rare, because a lost TCP segment delays all later ones on its connection, which slows a store down. */
const drawLoss = (random: Random): Settings =>
  random.chance(0.17) ? { loss: rounded(logUniform(0.002, 0.02, random)) } : {};

/** Draws the clients, the network, and the options of the workload and of the store. */
function drawLoad(context: SearchContext, keys: ReadonlyMap<string, number>, random: Random): Partial<PlanRequest> {
  const { base, widest } = context;
  const given = userSettings(base, widest);
  const options = random.fork('store options');
  // If the user has set `max-txn-length`, turn off the transactions that read all keys, which would exceed it.
  const shape = 'max-txn-length' in given.workload ? new Map([...keys, ['read-all-fraction', 0]]) : keys;
  return {
    ...waitFor(context, 1),
    concurrency: base.concurrency ?? '3n',
    rate: base.rate ?? Math.min(maxRate, drawRate(context, 1, random)),
    network: drawNetwork(context, random, drawLoss),
    set: {
      ...base.set,
      ...drawWorkload(given.workload, widest, shape, random.fork('knobs')),
      // Most seeds vary nearly all of the store's `explored` options at once, because some code needs a combination.
      // For example, a follower gets a snapshot only if snapshots are frequent and few log entries are kept. The other
      // seeds test the defaults.
      ...(!options.chance(0.15) && drawSystem(given.system, widest, options, 0.1)),
    },
  };
}
