/**
 * Draws runs with fault bursts. These runs are short and dense: many clients share few keys, short faults follow each
 * other, and old frames and late requests arrive. Each feature is drawn independently, because none suits every bug.
 *
 * All times are multiples of the system's longest timeout. Many runs scale all timeouts down, to reach the same states
 * in less time.
 */
import { type Random, logUniform, seeded } from '../../../core/random.ts';
import { longestTimeout } from '../../../run/plan/options.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import { type Test, canFollowBroadcasts } from '../../../run/plan/plan.ts';
import { maxDelay } from '../../../run/plan/network.ts';
import { rounded } from '../../calibration/calibration.ts';
import { userSettings } from '../../request.ts';
import { drawSystem } from '../../explored-options.ts';
import { drawTimes, drawWorkload, needsAccurateTimeouts, nodeCountsFor } from '../draw-options.ts';
import { type Settings, ownedBy } from '../../../core/options/settings.ts';

/**
 * The probability that a seed gets fault bursts, given that it does not get quorum churn. The remaining seeds get long
 * faults.
 */
const burstProbability = 2 / 3;

const nodeCounts = [2, 3, 3, 3, 3, 4, 5, 5, 5];

/**
 * The longest timeout is never scaled below this. It must stay well above the duration of a disk sync, which is not
 * scaled.
 */
const minScaledTimeoutMs = 50;

/**
 * The minimum time unit of fault bursts, in seconds. With a smaller unit, a run would be shorter than `--time-limit`
 * allows.
 */
const minBurstPace = 0.015;

/** Returns null if this seed does not draw fault bursts. */
export function drawFaultBursts(base: PlanRequest, widest: Test, seed: number): PlanRequest | null {
  const random = seeded(seed).fork('dense');
  if (base.pattern?.timeout === undefined && !random.fork('share').chance(burstProbability)) return null;
  const given = userSettings(base, widest);
  const nodeCount = base.nodeCount ?? random.fork('nodes').pick(nodeCountsFor(widest, nodeCounts));
  if (selectionsFor(widest, nodeCount).every(({ nemesis }) => nemesis.shortFault === undefined)) return null;
  const scale = base.pattern?.timeout === undefined ? drawScale(widest, random.fork('scale')) : 1;
  const scaling = {
    nodeCount,
    scaled: (time: number) => time * scale,
    spread: needsAccurateTimeouts(widest) ? 1.2 : 2,
  };
  const times = scale === 1 ? {} : drawTimes(widest, given.system, scaling, random.fork('times'));
  /** The system's longest timeout after scaling, in seconds. */
  const pace = longestTimeout(widest.system.options, { ...widest.plan.systemOptions, ...times }) / 1000;
  // Sometimes use a multiple of the timeout, because some systems need several consecutive timeouts to replace a node.
  const burstPace =
    base.pattern?.timeout ?? Math.max(minBurstPace, pace * random.fork('stretch').pick([1, 1, 1, 2, 3]));
  const own = random.fork('requests');
  const nemeses = drawBurstNemeses(widest, nodeCount, random.fork('nemeses'));
  // Some runs kill a node in the middle of a broadcast. A bug then needs many kills, but only one operation per kill,
  // so these runs are longer and have a lower request rate.
  const dilution = canFollowBroadcasts(widest) ? 4 : 1;
  const attemptTimeout = base.attemptTimeout ?? rounded(scale * 2 ** (own.unit() - 0.5));
  return {
    ...base,
    seed,
    nodeCount,
    nemesis: nemeses,
    pattern: { name: 'bursts', timeout: base.pattern?.timeout ?? rounded(burstPace) },
    nemesisInterval: base.nemesisInterval ?? rounded(2 * burstPace),
    timeLimit: base.timeLimit ?? rounded(dilution * burstPace * (7 + 10 * own.unit())),
    rate: base.rate ?? rounded((15 * 5 ** own.unit()) / pace / Math.sqrt(dilution)),
    concurrency: base.concurrency ?? `${3 + own.below(6)}n`,
    attemptTimeout,
    // The liveness phase takes as long as all other phases together, so only some runs include it.
    liveness: base.liveness === true && random.fork('liveness').chance(0.5),
    operationTimeout: base.operationTimeout ?? rounded(Math.max(attemptTimeout, 5 * scale)),
    network: base.network ?? drawNetworkProfile(nemeses, { pace, scale }, random.fork('weather')),
    set: {
      ...base.set,
      ...drawKeys(given.workload, widest, own),
      ...drawSystem({ ...given.system, ...times }, widest, random.fork('system')),
      ...ownedBy('system', times),
    },
  };
}

/** Draws the factor for all timeouts of the system. */
function drawScale({ system }: Test, random: Random): number {
  const drawn = random.fork('by').pick([0.5, 0.2, 0.1]);
  const minScale = Math.min(1, minScaledTimeoutMs / longestTimeout(system.options, {}));
  return random.chance(0.4) ? Math.max(drawn, minScale) : 1;
}

/** Returns the selected nemeses that have at least one variant that works with this number of nodes. */
const selectionsFor = ({ selections }: Test, nodeCount: number): Test['selections'] =>
  selections.filter(({ variants }) => variants.some(({ minimumNodes }) => minimumNodes <= nodeCount));

/** Draws at least one nemesis that supports bursts. Nemeses with only long faults are added occasionally. */
export function drawBurstNemeses(
  widest: Test,
  nodeCount: number,
  random: Random,
  probabilities?: ReadonlyMap<string, number>,
): readonly string[] {
  const able = selectionsFor(widest, nodeCount);
  const burstCapable = able
    .filter(({ nemesis }) => nemesis.shortFault !== undefined)
    .map(({ nemesis }) => nemesis.name);
  const on = burstCapable.filter((name) => random.fork(name).chance(probabilities?.get(name) ?? 0.6));
  const others = able
    .filter(({ nemesis, variants }) => nemesis.shortFault === undefined && variants.length > 0)
    .map(({ nemesis }) => nemesis.name)
    .filter((name) => random.fork(name).chance(0.15));
  return [...(on.length > 0 ? on : [random.pick(burstCapable)]), ...others];
}

/**
 * Draws one to ten concurrent keys. Keys often get only a few operations, because a corrupted value stays visible once
 * writes to its key stop. The other workload options are drawn as usual.
 */
function drawKeys(set: Test['plan']['workloadOptions'], widest: Test, random: Random): Settings {
  const drawn = new Map([
    ['keys', 1 + random.below(10)],
    ['operations-per-key', Math.round(8 * 25 ** random.unit())],
  ]);
  return drawWorkload(set, widest, drawn, random.fork('knobs'));
}

/** Late frames and late requests are packet faults, so they require the `packets` nemesis. */
function drawNetworkProfile(
  nemeses: readonly string[],
  { pace, scale }: { readonly pace: number; readonly scale: number },
  random: Random,
): Settings | undefined {
  const times = (from: number, to: number): number =>
    Math.min(maxDelay, rounded(1000 * pace * logUniform(from, to, random)));
  // A slow network keeps nodes in intermediate protocol states for longer, so that faults are more likely to hit those
  // states. Replies still arrive within all timeouts.
  const delay = rounded(2 * scale * 20 ** random.unit());
  const hasPackets = nemeses.includes('packets');
  const network = {
    ...((scale < 1 || random.chance(0.75)) && { delay: `${rounded(delay / 20)}-${delay}` }),
    ...(scale < 1 && { 'slow-max': rounded(40 * scale) }),
    ...(hasPackets &&
      random.chance(0.5) && {
        'late-duplicate': rounded(0.01 * 20 ** random.unit()),
        'late-duplicate-max': times(0.1, 2),
      }),
    ...(hasPackets &&
      random.chance(0.25) && {
        'late-request': rounded(0.02 * 15 ** random.unit()),
        'late-request-max': times(0.3, 2),
      }),
  };
  return Object.keys(network).length === 0 ? undefined : network;
}
