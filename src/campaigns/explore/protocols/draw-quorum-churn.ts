/**
 * Draws runs with quorum churn. They aim to spend few simulation steps per quorum change, so they use short timeouts,
 * few heartbeats per timeout and few clients. Times are multiples of the pace, which is the system's longest timeout.
 */
import { type Random, logUniform, seeded } from '../../../core/random.ts';
import { namesNemesis } from '../../../core/options/nemesis-list.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import { longestTimeout, durationOptions } from '../../../run/plan/options.ts';
import { type Test, claimsOf } from '../../../run/plan/plan.ts';
import { rounded } from '../../calibration/calibration.ts';
import { userSettings } from '../../request.ts';
import { drawSystem } from '../../explored-options.ts';
import { type Scaling, drawTimes, drawWorkload, nodeCountsFor } from '../draw-options.ts';
import { type Settings, ownedBy } from '../../../core/options/settings.ts';

/** The probability that a run uses each nemesis. */
const nemesisProbabilities = new Map([
  ['partition', 0.95],
  ['kill', 0.9],
  ['pause', 0.9],
  ['packets', 0.8],
]);
const defaultProbability = 0.45;

/** The parameters of quorum churn that differ between the `mixed` and `focused` searches. */
export interface ChurnTuning {
  /** The probability that a seed gets quorum churn. */
  readonly probability: number;
  /** Overrides entries of `nemesisProbabilities`. */
  readonly nemeses: { readonly [name: string]: number };
  /**
   * Compresses the system's timing options: the ratio between any two is raised to this power. At 0.65, ten heartbeats
   * per timeout become 4.5.
   */
  readonly exponent: number;
  /** Each run picks one of these values. Each timing option then varies randomly by up to that factor, up or down. */
  readonly spreads: readonly number[];
  /**
   * Each run draws a maximum for normal frame delays. This is the lowest maximum that can be drawn, as a multiple of
   * the system's longest timeout.
   */
  readonly minDelay: number;
  /** The probability that packet faults include the replay of old messages. */
  readonly replay: number;
  /** Sets the length of a run: the number of quorum changes is this value divided by the node count. */
  readonly length: number;
  /** Overrides the workload options that `drawChurnKeys` draws. */
  readonly workload: { readonly [name: string]: number };
}

export const mixedTuning: ChurnTuning = {
  probability: 0.85,
  nemeses: {},
  exponent: 0.65,
  spreads: [1.2, 1.5],
  minDelay: 0.002,
  replay: 0.65,
  length: 180,
  workload: {},
};

/**
 * The node counts to draw from. Three nodes find the most bugs for their cost. Runs with membership changes favor four,
 * where a change also changes the size of a majority.
 */
const nodeCounts = { fixed: [3, 3, 3, 5], changing: [3, 3, 4, 4, 4, 4, 5], byzantine: [4, 4, 4, 4, 5] };

/**
 * The allowed range of the system's longest timeout, in seconds. The maximum is lower with membership changes, because
 * a membership change has a fixed deadline, and several quorum changes must fit within it.
 */
const paceLimits = { min: 0.05, maxWithMembership: 1, max: 60 };

/** The longest sync of a simulated disk, in seconds. */
const longestSync = 0.001;

/** Returns null if this seed does not draw quorum churn, or if the request does not allow it. */
export function drawQuorumChurn(
  base: PlanRequest,
  widest: Test,
  seed: number,
  tuning: ChurnTuning = mixedTuning,
): PlanRequest | null {
  const random = seeded(seed).fork('shifts');
  const breaking = widest.selections.filter(({ variants }) => variants.length > 0);
  const burstCapable = breaking.filter(({ nemesis }) => nemesis.shortFault !== undefined);
  // Quorum churn cannot use nemeses that have only long faults, so draw it less often if the user named such a nemesis.
  const namesOthers = breaking.some((one) => !burstCapable.includes(one) && namesNemesis(base.nemesis, one.nemesis));
  if (!random.chance(namesOthers ? 0.25 : tuning.probability)) return null;
  const drawn = drawChurnNemeses(
    burstCapable,
    random.fork('nemeses'),
    new Map([...nemesisProbabilities, ...Object.entries(tuning.nemeses)]),
  );
  const changesMembership = drawn.some(({ nemesis }) => nemesis.needs.includes('membership'));
  const fixed = widest.system.countByzantine === undefined ? nodeCounts.fixed : nodeCounts.byzantine;
  const counts = nodeCountsFor(widest, changesMembership ? nodeCounts.changing : fixed);
  const nodeCount = base.nodeCount ?? (counts.length === 0 ? 0 : random.pick(counts));
  const nemeses = drawn
    .filter(({ variants }) => variants.some(({ minimumNodes }) => minimumNodes <= nodeCount))
    .map(({ nemesis }) => nemesis.name);
  if (nodeCount < 3 || nemeses.length === 0) return null;
  const given = userSettings(base, widest);
  // Do not scale the timeouts if the user set any of these options, because their values assume the default timeouts.
  const keepsTimes = [
    base.network,
    base.rate,
    base.pattern?.timeout,
    ...durationOptions(widest.system.options).map(({ name }) => given.system[name]),
  ].some((value) => value !== undefined);
  const times = keepsTimes
    ? {}
    : drawTimes(widest, given.system, { nodeCount, ...drawScale(widest, tuning, random) }, random);
  /** The system's longest timeout in this run, in seconds. */
  const pace =
    base.pattern?.timeout ?? longestTimeout(widest.system.options, { ...widest.plan.systemOptions, ...times }) / 1000;
  const changes = Math.ceil(tuning.length / nodeCount);
  const timeLimit = base.timeLimit ?? rounded((20 + 5 * changes) * pace);
  if (
    pace < paceLimits.min ||
    pace > (changesMembership ? paceLimits.maxWithMembership : paceLimits.max) ||
    timeLimit < (15 + changes) * pace
  )
    return null;
  /** The longest normal frame delay, as a multiple of the system's longest timeout. */
  const delay = logUniform(tuning.minDelay, 0.038, random.fork('delay'));
  const keys = new Map([...drawChurnKeys(widest, random.fork('keys')), ...Object.entries(tuning.workload)]);
  return {
    ...base,
    ...drawClients(base, { pace, delay, nodeCount }, random.fork('clients')),
    seed,
    nodeCount,
    nemesis: nemeses,
    pattern: { name: 'churn', timeout: base.pattern?.timeout ?? rounded(pace), changes },
    timeLimit,
    liveness: base.liveness === true && random.chance(0.3),
    network:
      base.network ?? drawNetworkProfile(nemeses, { pace, delay, replay: tuning.replay }, random.fork('weather')),
    set: {
      ...base.set,
      ...drawWorkload(given.workload, widest, keys, random.fork('knobs')),
      ...drawSystem({ ...given.system, ...times }, widest, random.fork('system')),
      ...ownedBy('system', times),
    },
  };
}

/** Draws nemeses, at least one of which can exclude nodes from a quorum. Returns none if no nemesis can. */
export function drawChurnNemeses(
  burstCapable: Test['selections'],
  random: Random,
  probabilities: ReadonlyMap<string, number> = nemesisProbabilities,
): Test['selections'] {
  const able = burstCapable.filter(({ nemesis }) => nemesis.churn?.sideline !== undefined);
  if (able.length === 0) return [];
  const on = burstCapable.filter(({ nemesis: { name } }) =>
    random.fork(name).chance(probabilities.get(name) ?? defaultProbability),
  );
  return on.some((one) => able.includes(one)) ? on : [random.pick(able), ...on];
}

/** Draws how the system's timing options are scaled down. Long times shrink more than short ones. */
function drawScale({ system }: Test, { exponent, spreads }: ChurnTuning, random: Random): Omit<Scaling, 'nodeCount'> {
  const longest = longestTimeout(system.options, {});
  const pace = Math.min(longest, random.pick([80, 100, 150]));
  return { scaled: (time) => pace * (time / longest) ** exponent, spread: random.pick(spreads) };
}

/** Returns `factor` times the shortest useful operation timeout, but at most an hour. All times are in seconds. */
export const scaleOperationTimeout = (pace: number, attemptTimeout: number, factor: number): number =>
  rounded(Math.min(3600, Math.max(0.15, 1.5 * pace, attemptTimeout) * factor));

/**
 * Draws the client settings. Most clients stay idle, so that every node has a free client when the nemesis needs to
 * send it a request. The request rate applies only before and after the quorum churn.
 */
function drawClients(
  base: PlanRequest,
  { pace, delay, nodeCount }: { readonly pace: number; readonly delay: number; readonly nodeCount: number },
  random: Random,
): Pick<PlanRequest, 'rate' | 'concurrency' | 'attemptTimeout' | 'operationTimeout'> {
  const perNode = random.pick([3, 4]);
  // Each request may cost the system a round trip and a disk sync. If the clients together retry faster than the system
  // can serve them, it stays overloaded forever, and no system claims progress under overload.
  const minAttemptTimeout = 1.5 * perNode * nodeCount * (delay * Math.min(1, pace) + longestSync);
  const drawn = rounded(Math.max(minAttemptTimeout, pace * logUniform(0.13, 5, random)));
  const attemptTimeout = base.attemptTimeout ?? Math.min(drawn, base.operationTimeout ?? Infinity);
  const longer = scaleOperationTimeout(pace, attemptTimeout, logUniform(1.5, 15, random));
  return {
    rate: base.rate ?? rounded(20 / pace),
    concurrency: base.concurrency ?? `${perNode}n`,
    attemptTimeout,
    operationTimeout: base.operationTimeout ?? longer,
  };
}

export const onlyConverges = (test: Test): boolean => claimsOf(test).every(({ model }) => model === 'eventual');

/**
 * Draws the workload's keys and operation mix. A write makes diverged replicas equal again, which erases the evidence
 * of a bug. A cas does not, because it fails on the diverged replica. Most runs therefore use few writes, and the other
 * runs stop using each key early.
 */
export function drawChurnKeys(test: Test, random: Random): ReadonlyMap<string, number> {
  // Divergence is only visible for the last write to each key, so use many keys if convergence is the only claim.
  const keyCounts = onlyConverges(test) ? [2, 15, 40, 40] : [1, 1, 1, 2, 5];
  const swaps = Number(test.plan.workloadOptions['cas']) > 0 && random.chance(0.8);
  return new Map([
    ['keys', random.pick(keyCounts)],
    ['operations-per-key', Math.round(swaps ? logUniform(15, 300, random) : logUniform(5, 100, random))],
    ['read', 30],
    ['write', swaps ? 3 : 100],
    ['cas', 100],
  ]);
}

/**
 * Draws a network profile that is mild enough for the systems' liveness claims to apply. Replayed messages, duplicates
 * and late requests require the `packets` nemesis.
 */
function drawNetworkProfile(
  nemeses: readonly string[],
  { pace, delay, replay }: { readonly pace: number; readonly delay: number; readonly replay: number },
  random: Random,
): Settings {
  const times = (count: number): number => rounded(count * 1000 * Math.min(1, pace));
  const range = `${times(delay / 20)}-${times(delay)}`;
  const normal = { delay: range, slow: random.pick([0.005, 0.1]), 'slow-max': times(0.1) };
  if (!nemeses.includes('packets')) return normal;
  return {
    ...normal,
    ...(random.chance(replay) && { replay: random.pick([0.4, 0.9]), 'replay-max-age': times(15) }),
    ...(random.chance(0.2) && { duplicate: 0.2 }),
    ...(random.chance(0.35) && {
      'late-request': rounded(logUniform(0.05, 0.5, random)),
      'late-request-max': times(logUniform(0.03, 3, random)),
    }),
  };
}
