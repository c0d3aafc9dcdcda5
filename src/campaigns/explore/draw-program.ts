/**
 * Draws the runs of a node program or a store. They differ from those of a protocol in three ways:
 *
 * - The network does not duplicate messages. For a node program it delivers some of them late, and may lose a
 *   few. For a store it may lose segments, which TCP retransmits.
 * - The system's timeouts cannot be scaled. All times are multiples of the pace, which is its longest timeout.
 * - A virtual second costs far more CPU time, so runs have few nodes, few faults and few operations.
 */
import { type Random, logUniform, seeded } from '../../core/random.ts';
import { isStateless } from '../../protocol/store-accessors.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { maxDelay } from '../../run/plan/network.ts';
import { longestTimeout } from '../../run/plan/options.ts';
import { type Test, claimsOf, survivalOf } from '../../run/plan/plan.ts';
import { groupSelections } from '../../run/plan/selection-groups.ts';
import { type FailoverFacts, defaultTimeout, rounded } from '../calibration/calibration.ts';
import { userSettings } from '../request.ts';
import { type DeepTurn, programTurn } from './deep-turns.ts';
import { drawBurstNemeses } from './draw-fault-bursts.ts';
import { drawFailovers } from './draw-failovers.ts';
import { drawSystem, drawWorkload } from './draw-options.ts';
import { drawChurnKeys, drawChurnNemeses } from './draw-quorum-churn.ts';
import { type Search, type SearchPolicy, searches } from '../searches.ts';
import { drawLongFaultNemeses } from './swarm.ts';
import type { Settings } from '../../core/settings.ts';
import { type NemesisList, namesVariant, withoutVariant } from '../../core/nemesis-list.ts';
import { defaultsForSystem } from '../../run/plan/timing.ts';

/** The choices that depend on the kind of system and on the workload's claim. */
interface Style {
  readonly nodeCounts: readonly number[];
  /** The probability of quorum churn. */
  readonly churn: number;
  /** The probability of fault bursts for a seed without quorum churn. The other seeds get long faults. */
  readonly bursts: number;
  /** The probability that a run with short faults uses each nemesis. Default: the same as for protocols. */
  readonly nemeses?: { readonly [Kind in 'churn' | 'bursts']: ReadonlyMap<string, number> };
  /** The probability that a run with long faults uses each nemesis. Default: the same as for protocols. */
  readonly longFaults?: number;
  /** The upper limit of the pace (the system's longest timeout), in seconds. */
  readonly maxPace: number;
  /** The longest delay of a late message, in seconds. */
  readonly maxLateness: number;
}

const consistent: Style = {
  nodeCounts: [3, 3, 3, 3, 3, 3, 3, 3, 4, 5],
  churn: 0.85,
  bursts: 0.5,
  maxPace: 60,
  maxLateness: 60,
};

/**
 * The style for workloads without quorums, such as gossip. Clusters are larger, because some bugs need several hops.
 * Delays and faults are short, because the nodes have a fixed time to converge, and late messages or a long backoff
 * could use it up. Quorum churn is off, because it sends new calls as soon as the last ones complete. With nodes that
 * answer locally, that would make tens of thousands of operations.
 */
const quorumless: Style = { nodeCounts: [3, 3, 4, 5, 5], churn: 0, bursts: 0.5, maxPace: 2, maxLateness: 0.3 };

/**
 * The style for stores. Many stores need at least three nodes. A run has time for only a few faults, so it uses few
 * nemeses. Fault bursts favor power loss, which tests both recovery and durability, whereas a kill tests only recovery.
 */
const store: Style = {
  nodeCounts: [3, 3, 3, 3, 3, 3, 3, 3, 3, 5],
  churn: 0.4,
  bursts: 0.7,
  nemeses: {
    churn: new Map(Object.entries({ partition: 0.7, kill: 0.75, power: 0.25, pause: 0.35, packets: 0.25 })),
    bursts: new Map(Object.entries({ partition: 0.35, kill: 0.25, power: 0.65, pause: 0.2, packets: 0.15 })),
  },
  longFaults: 0.3,
  maxPace: 60,
  maxLateness: 0,
};

/** The highest rate that is drawn for a store, in calls per second. */
const maxStoreRate = 50;

/**
 * The longest that a program's clients wait for several failovers, in seconds. The heal phase has 60 s, first to heal the
 * faults and then to complete the pending calls.
 */
const maxWait = 35;

/** The guarantees that a node can keep without waiting for other nodes. */
const quorumlessGuarantees: ReadonlySet<string> = new Set(['eventual', 'uniqueness', 'echo-integrity']);

/** The lower limit of the pace (the system's longest timeout), in seconds. */
const minPace = 0.05;

interface Drawing {
  readonly base: PlanRequest;
  readonly widest: Test;
  readonly style: Style;
  readonly nodeCount: number;
  /** The time unit of the run, in seconds. It is derived from the system's longest timeout. */
  readonly pace: number;
  /** The kind of quorum churn, or null for none. If undefined, it is drawn at random. */
  readonly turn: DeepTurn | null | undefined;
}

type Faults = Pick<
  PlanRequest,
  'nemesis' | 'faultBursts' | 'quorumChurn' | 'churnProfile' | 'nemesisInterval' | 'timeLimit'
>;

/**
 * Returns the request for one seed. See `drawSwarm`. `measured` is the result of a store's calibration. It is not
 * used for a node program, whose timeout is one of its options.
 */
export function drawProgramRun(
  base: PlanRequest,
  widest: Test,
  seed: number,
  search: Search,
  measured: FailoverFacts = { timeout: defaultTimeout, replacesLeader: false, failsOver: false },
): PlanRequest {
  const random = seeded(seed).fork('program');
  const style = styleOf(widest);
  const timeout = style === store ? measured.timeout : longestTimeout(widest.system.options, widest.plan.systemOptions);
  const pace = base.faultBursts ?? Math.min(style.maxPace, Math.max(minPace, (timeout || defaultTimeout) / 1000));
  const { corruption, membership } = groupSelections(widest.selections);
  // A corrupted node must stay a minority while another node is removed.
  const needsSpare = corruption.length > 0 && membership.length > 0;
  const isDeep = searches[search].isDeep === true;
  const turn = isStateless(widest.system) ? null : isDeep && style === consistent ? programTurn(seed) : undefined;
  const size = turn ? (turn.nodeCount ?? 3) : random.fork('nodes').pick(style.nodeCounts);
  const nodeCount = base.nodeCount ?? (needsSpare ? 5 : size);
  const drawing = { base, widest, style, nodeCount, pace, turn };
  // Some wrong results come only after a failover, so the clients of a program wait for several.
  const isPatient = Boolean(turn);
  const { attemptTimeout } = defaultsForSystem(widest.system, widest.plan);
  const wait = Math.max(attemptTimeout, rounded(isPatient ? Math.max(pace, Math.min(8 * pace, maxWait)) : pace));
  const operationTimeout = base.operationTimeout ?? Math.max(base.attemptTimeout ?? 0, wait);
  const failovers =
    style === store && measured.replacesLeader && isDeep
      ? drawFailovers(base, widest, { seed, pace, wait, failsOver: measured.failsOver }, random.fork('failovers'))
      : null;
  const faults: Faults = failovers ?? drawFaults(drawing, searches[search], random.fork('faults'));
  // Without churn, calls go to random nodes, and too few would succeed in a program whose followers refuse them.
  const load = turn === null && style !== store ? 2 : 1;
  const rate = rounded((load * logUniform(6, 15, random.fork('rate'))) / Math.min(pace, 2));
  const drawKeys = style === store && faults.quorumChurn === undefined ? drawStoreKeys : drawChurnKeys;
  const keys = new Map(drawKeys(widest, random.fork('keys')));
  if (turn?.keys !== undefined) keys.set('keys', random.fork('key count').pick(turn.keys));
  const callFaults = isDeep ? drawCallFaults(faults, drawing, random.fork('disk calls')) : [];
  return {
    ...base,
    ...faults,
    nemesis: [...new Set([...addOptInNemeses(faults, drawing, random.fork('operator')), ...callFaults])],
    seed,
    nodeCount,
    rate: base.rate ?? (style === store ? Math.min(maxStoreRate, rate) : rate),
    concurrency: base.concurrency ?? (isPatient ? '24n' : turn ? '8n' : '3n'),
    attemptTimeout: base.attemptTimeout ?? Math.min(attemptTimeout, operationTimeout),
    operationTimeout,
    ...failovers,
    // Neither a program nor a store claims a recovery time, so a liveness phase needs `drawLiveness`.
    liveness: false,
    network: base.network ?? drawNetworkProfile(drawing, random.fork('network')),
    set: {
      ...base.set,
      ...drawWorkload(userSettings(base, widest).workload, widest, keys, random.fork('knobs')),
      ...(style === store && isDeep && drawStoreOptions(base, widest, random.fork('store options'))),
    },
  };
}

/**
 * Draws the `explored` options of a store. Most seeds draw nearly all of them, because they work together: a follower
 * needs a snapshot only if the threshold is low and few entries are kept. The other seeds test the defaults.
 */
const drawStoreOptions = (base: PlanRequest, widest: Test, random: Random): Settings =>
  random.chance(0.15) ? {} : drawSystem(userSettings(base, widest).system, widest, random, 0.1);

function styleOf(test: Test): Style {
  if (test.system.kind === 'store') return store;
  return claimsOf(test).every(({ model }) => quorumlessGuarantees.has(model)) ? quorumless : consistent;
}

/** Favors plain writes, which always change the state, over a cas, which often fails. */
const drawStoreKeys = (_test: Test, random: Random): ReadonlyMap<string, number> =>
  new Map([
    ['keys', random.pick([1, 2, 3, 5])],
    ['operations-per-key', 200],
    ['read', 100],
    ['write', 100],
    ['cas', 60],
  ]);

function drawFaults(drawing: Drawing, policy: SearchPolicy, random: Random): Faults {
  const { base, widest, style, nodeCount, turn } = drawing;
  const allowsShortFaults =
    policy.hasBursts &&
    (nodeCount > 1 || style === store) &&
    !namesVariant(base.nemesis) &&
    widest.selections.some(({ nemesis }) => nemesis.shortFault !== undefined);
  if (!allowsShortFaults) return drawLongFaults(drawing, random);
  // Quorum churn leaves no spare node to remove.
  const prefersMembership =
    groupSelections(widest.selections).membership.length > 0 && random.fork('membership').chance(0.75);
  const probability = turn === undefined ? style.churn : Number(turn !== null);
  const churn =
    policy.churn !== null && !prefersMembership && random.chance(probability) ? drawChurn(drawing, random) : null;
  if (churn !== null) return churn;
  return base.faultBursts !== undefined || random.chance(style.bursts)
    ? drawBursts(drawing, random)
    : drawLongFaults(drawing, random);
}

/**
 * Adds admin calls, membership changes and corruption to most runs, because the user has named them. Most runs with
 * admin calls also get a nemesis that can interrupt the calls.
 */
function addOptInNemeses(
  { nemesis = [], quorumChurn }: Faults,
  { widest, nodeCount }: Drawing,
  random: Random,
): NemesisList {
  const drawn = [...nemesis];
  const addOneOf = (selections: Test['selections']): void => {
    const names = selections
      .filter(({ variants }) => variants.every(({ minimumNodes }) => minimumNodes <= nodeCount))
      .map((selection) => selection.nemesis.name);
    if (names.length === 0 || drawn.some((one) => names.includes(withoutVariant(one))) || !random.chance(0.8)) return;
    const name = random.pick(names);
    drawn.push(...widest.plan.nemeses.filter((one) => withoutVariant(one) === name));
  };
  const { membership, admin, corruption, kills } = groupSelections(widest.selections);
  if (quorumChurn === undefined) addOneOf(membership);
  addOneOf(admin);
  addOneOf(corruption);
  if (admin.length > 0) addOneOf(kills);
  return drawn;
}

/** Returns the faults at single disk calls for some runs, if the user has selected disk faults in general. */
function drawCallFaults({ quorumChurn }: Faults, { widest }: Drawing, random: Random): NemesisList {
  const isSelected = widest.plan.nemeses.includes('disk') && survivalOf(widest) !== 'nothing';
  // Quorum churn leaves no spare node.
  return isSelected && quorumChurn === undefined && random.chance(0.4) ? ['disk:call', 'disk:nearly-full'] : [];
}

/** Returns null if the request does not allow quorum churn. */
function drawChurn({ base, widest, style, nodeCount, pace, turn }: Drawing, random: Random): Faults | null {
  const capable = widest.selections.filter(({ nemesis }) => nemesis.shortFault !== undefined);
  const probabilities = turn?.nemeses === undefined ? style.nemeses?.churn : new Map(Object.entries(turn.nemeses));
  const nemeses = drawChurnNemeses(capable, random.fork('nemeses'), probabilities).map(({ nemesis }) => nemesis.name);
  const fitting = Math.max(4, Math.floor((base.timeLimit ?? Infinity) / pace / 3));
  const quorumChurn = turn ? Math.min(turn.changes, fitting) : random.pick([4, 6, 6, 8]);
  const timeLimit = base.timeLimit ?? rounded((15 + 3 * quorumChurn) * pace);
  if (nodeCount < 3 || nemeses.length === 0 || timeLimit < (5 + quorumChurn) * pace) return null;
  return {
    nemesis: nemeses,
    faultBursts: pace,
    quorumChurn,
    timeLimit,
    ...(turn && { churnProfile: turn.profile }),
  };
}

const drawBursts = ({ base, widest, style, nodeCount, pace }: Drawing, random: Random): Faults => ({
  nemesis: drawBurstNemeses(widest, nodeCount, random.fork('nemeses'), style.nemeses?.bursts),
  faultBursts: pace,
  nemesisInterval: base.nemesisInterval ?? rounded(2 * pace),
  timeLimit: base.timeLimit ?? rounded(10 * pace),
});

function drawLongFaults({ base, widest, style, nodeCount, pace }: Drawing, random: Random): Faults {
  const interval = base.nemesisInterval ?? rounded(pace * logUniform(1, 2, random));
  const timeLimit = base.timeLimit ?? rounded(6 * interval);
  return {
    nemesis: drawLongFaultNemeses(base, widest, nodeCount, random.fork('nemeses'), style.longFaults),
    nemesisInterval: base.nemesisInterval ?? Math.min(interval, timeLimit / 2),
    timeLimit,
  };
}

/** Late and lost messages are packet faults, so they are drawn only if the user has selected the `packets` nemesis. */
function drawNetworkProfile({ widest, style, pace, turn }: Drawing, random: Random): Settings {
  const delay = rounded(1000 * Math.min(1, pace) * logUniform(0.001, turn?.isHeavy === true ? 0.005 : 0.02, random));
  const normal = { delay: `${rounded(delay / 10)}-${delay}` };
  if (!widest.selections.some(({ nemesis }) => nemesis.name === 'packets')) return normal;
  if (turn) return { ...normal, ...drawLateness(turn, pace, random) };
  if (random.chance(0.15)) return normal;
  // Draw loss rarely for a store. A lost TCP segment delays all later segments on its connection, so even a little loss
  // slows a store down.
  if (style === store)
    return random.chance(0.2) ? { ...normal, loss: rounded(logUniform(0.002, 0.02, random)) } : normal;
  const lateMax = rounded(1000 * Math.min(style.maxLateness, pace * logUniform(0.2, 1, random)));
  return { ...normal, hold: random.pick([0.1, 0.2, 0.3, 0.4]), 'hold-max': Math.min(maxDelay, lateMax) };
}

function drawLateness({ lateness, isHeavy, hasLateInit }: DeepTurn, pace: number, random: Random): Settings {
  const time = (paces: number): number => Math.min(maxDelay, rounded(1000 * pace * paces));
  const held = random.pick(isHeavy === true ? [0.1, 0.2] : [0.2, 0.3, 0.4]);
  return {
    ...(lateness === 'hold' && { hold: held, 'hold-max': time(logUniform(0.2, 1, random)) }),
    ...(lateness === 'stale' && { stale: random.pick([0.15, 0.3]), 'stale-max': time(20) }),
    ...(hasLateInit === true && { 'late-init': time(3) }),
  };
}
