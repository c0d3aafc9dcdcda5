/**
 * Draws the options of a run from its seed. Many configurations that each omit some features find more bugs than one
 * with everything enabled, because features can mask each other (Groce et al., "Swarm Testing", ISSTA 2012).
 *
 * Only options that the user did not set are drawn: nemeses and their variants, intervals, node count, network profile
 * and load. They become part of the request as if the user had typed them, so one command repeats the run. The draws
 * depend on the seed and the request but never on the bug, so a buggy run and its control run get the same options.
 */
import { UsageError } from '../../../core/errors.ts';
import { type Random, seeded } from '../../../core/random.ts';
import { isEnforceable } from '../../../run/plan/checkable-claims.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import { longestTimeout } from '../../../run/plan/options.ts';
import { type Test, canFollowBroadcasts, claimsOf, liveFunctions } from '../../../run/plan/plan.ts';
import { rounded } from '../../calibration/calibration.ts';
import { userSettings } from '../../request.ts';
import { drawSystem } from '../../explored-options.ts';
import { countSpared, drawKnobs, needsAccurateTimeouts, nodeCountsFor } from '../draw-options.ts';
import { drawFocusedChurn } from './draw-focused.ts';
import { drawQuorumChurn } from './draw-quorum-churn.ts';
import { drawRepairLoss } from './draw-repair-loss.ts';
import { drawFaultBursts } from './draw-fault-bursts.ts';
import { type Search, type SearchPolicy, defaultSearch, searches } from '../../searches.ts';
import type { Settings } from '../../../core/options/settings.ts';
import { type NemesisList, namesVariant } from '../../../core/options/nemesis-list.ts';

/** The size of the largest cluster that is drawn. */
const maxNodes = 7;

/** Expands a request with the largest node count that can be drawn or, if that is rejected, with the default count. */
export function expandWidest(request: PlanRequest, expand: (request: PlanRequest) => Test): Test {
  try {
    return expand({ ...request, nodeCount: request.nodeCount ?? maxNodes });
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return expand(request);
  }
}

/**
 * The node counts to draw from: mostly three and five, the common sizes. The other sizes expose mistakes in quorum
 * arithmetic.
 */
const nodeCounts = [1, 2, 3, 3, 3, 4, 5, 5, 5, 6, maxNodes];
const timeLimits = [5, 10, 10, 20];
const concurrencies = ['1n', '2n', '2n', '3n'];

/**
 * The probability that `--search deep` uses the strategy `mixed` for a seed, which favors large clusters and long faults.
 * It is low because such a seed costs two to three times as much as the others.
 */
const mixedProbability = 0.08;

/**
 * Returns the request for one seed. `widest` is `base` expanded with the largest node count that can be drawn, so it
 * includes every possible nemesis, variant and workload option. Long faults, fault bursts and quorum churn expose
 * different bugs, so all three are drawn.
 */
export function drawSwarm(base: PlanRequest, widest: Test, seed: number, search: Search = defaultSearch): PlanRequest {
  const isMixed = searches[search].isDeep === true && seeded(seed).fork('mixed').chance(mixedProbability);
  const policy = searches[isMixed ? 'mixed' : search];
  const drawn = drawBeyondClockBound(base, widest, seed, policy) ?? drawRequest(base, widest, seed, policy);
  // Turn the liveness phase off if the system claims no progress. The phase would be skipped, which makes the seed
  // inconclusive.
  return liveFunctions(widest).length > 0 ? drawn : { ...drawn, liveness: false };
}

/**
 * For a fraction of the seeds, draws a run whose clock faults exceed the system's assumed maximum clock error. Such a
 * run needs an enforceable claim that does not assume this bound. Returns null for the other seeds, if there is no such
 * claim, or if the user named variants of the clock nemesis.
 */
function drawBeyondClockBound(base: PlanRequest, widest: Test, seed: number, policy: SearchPolicy): PlanRequest | null {
  const clock = widest.selections.find(({ variants }) => variants.some(({ needs }) => needs === 'clock:within-bound'));
  if (clock === undefined) return null;
  const { name, variants } = clock.nemesis;
  const hasVerdict = claimsOf(widest).some(
    (one) => one.assumes.maxClockError === undefined && isEnforceable(one, widest),
  );
  const random = seeded(seed).fork('beyond clock bound');
  if (!hasVerdict || namesVariant(base.nemesis, name) || !random.chance(policy.beyondClockBound)) return null;
  // Avoid quorum churn, because such a run may end before the long clock fault starts.
  const drawn = drawRequest(base, widest, seed, policy.churn === null ? policy : searches.bursts);
  const others = drawn.nemesis?.filter((one) => one !== name) ?? [];
  const beyond = random.shuffle(variants.filter((one) => !clock.variants.includes(one))).slice(0, 2);
  return { ...drawn, nemesis: [...others, ...beyond.map((one) => `${name}:${one.name}`)] };
}

function drawRequest(base: PlanRequest, widest: Test, seed: number, policy: SearchPolicy): PlanRequest {
  if (!policy.hasBursts || !allowsFaultBursts(base, widest)) return drawClassic(base, widest, seed);
  // If a crash can interrupt a broadcast, so that only some nodes get the message, the system is vulnerable only for a
  // moment. Prefer fault bursts then, because they can trigger a kill on a broadcast, and so hit that moment far more
  // often.
  const prefersBursts = canFollowBroadcasts(widest) && seeded(seed).fork('broadcasts').chance(policy.broadcastBursts);
  // Quorum churn must be able to take any node out of the majority, so it is ruled out if the claims assume that some
  // nodes stay up.
  const mayChurn = policy.churn !== null && !prefersBursts && countSpared(widest) === 0;
  const repairLoss = mayChurn && policy.isDeep === true ? drawRepairLoss(base, widest, seed) : null;
  if (repairLoss !== null) return repairLoss;
  const churn = mayChurn ? (policy.churn === 'focused' ? drawFocusedChurn : drawQuorumChurn)(base, widest, seed) : null;
  return churn ?? drawFaultBursts(base, widest, seed) ?? drawClassic(base, widest, seed);
}

/**
 * Whether the request allows fault bursts. Bursts choose their own targets, so the user must not have named nemesis
 * variants. Bursts also derive their timing from the system's timeouts, so the system must have one.
 */
const allowsFaultBursts = ({ nemesis: asked }: PlanRequest, { selections, system }: Test): boolean =>
  !namesVariant(asked) &&
  selections.some(({ nemesis }) => nemesis.shortFault !== undefined) &&
  longestTimeout(system.options, {}) > 0;

function drawClassic(base: PlanRequest, widest: Test, seed: number): PlanRequest {
  const random = seeded(seed).fork('swarm');
  const given = userSettings(base, widest);
  const nodeCount = base.nodeCount ?? random.fork('nodes').pick(nodeCountsFor(widest, nodeCounts));
  const timeLimit = base.timeLimit ?? Math.max(random.fork('time').pick(timeLimits), 2 * (base.nemesisInterval ?? 0));
  const nemesisInterval = base.nemesisInterval ?? Math.min(drawInterval(random.fork('interval')), timeLimit / 2);
  return {
    ...base,
    seed,
    nodeCount,
    timeLimit,
    nemesis: drawLongFaultNemeses(base, widest, nodeCount, random.fork('nemeses')),
    nemesisInterval,
    rate: base.rate ?? rounded(20 * 10 ** random.fork('rate').unit()),
    concurrency: base.concurrency ?? random.fork('concurrency').pick(concurrencies),
    network:
      base.network ?? (needsAccurateTimeouts(widest) ? drawTimelyProfile : drawNetworkProfile)(random.fork('weather')),
    set: {
      ...base.set,
      ...drawKnobs(given.workload, widest, random.fork('knobs')),
      ...drawSystem(given.system, widest, random.fork('system')),
    },
  };
}

/** Enables each nemesis independently, but always at least one. Sometimes only a few of its variants are enabled. */
export function drawLongFaultNemeses(
  { nemesis: asked }: PlanRequest,
  widest: Test,
  nodeCount: number,
  random: Random,
  usualProbability: number = 0.5,
): NemesisList {
  const candidates = widest.selections.flatMap(({ nemesis, variants }) => {
    const able = variants.filter(({ minimumNodes }) => minimumNodes <= nodeCount);
    // A bare nemesis name selects all variants that are possible with this many nodes.
    const all = !namesVariant(asked, nemesis.name);
    return able.length === 0 ? [] : [{ name: nemesis.name, able: able.map(({ name }) => name), all }];
  });
  if (candidates.length === 0) return ['none'];
  // With only two nemeses, a bug often needs both of them.
  const probability = candidates.length > 2 ? usualProbability : 0.8;
  const on = candidates.filter(({ name }) => random.fork(name).chance(probability));
  const chosen = on.length > 0 ? on : [random.pick(candidates)];
  // Do not select variants by name if some nodes must stay up. A named variant is injected even if it would take those
  // nodes down.
  const mayNarrow = countSpared(widest) === 0;
  return chosen.flatMap(({ name, able, all }) => {
    const own = random.fork(`${name} variants`);
    const some = mayNarrow && own.chance(0.25) ? own.shuffle(able).slice(0, 1 + own.below(2)) : able;
    return all && some.length === able.length ? [name] : some.map((variant) => `${name}:${variant}`);
  });
}

/**
 * Draws the nemesis interval in seconds. Most intervals are of normal length, but many are so short that faults overlap
 * and the cluster never settles.
 */
function drawInterval(random: Random): number {
  const kind = random.unit();
  if (kind < 0.3) return rounded(0.2 + 0.6 * random.unit());
  return rounded(kind < 0.9 ? 1 + 2 * random.unit() : 4);
}

/** Draws a network that rarely loses or delays several messages in a row, so that heartbeats arrive in time. */
function drawTimelyProfile(random: Random): Settings | undefined {
  const kind = random.unit();
  if (kind < 0.3) return undefined;
  const delay = `${rounded(random.unit())}-${rounded(5 + 25 * random.unit())}`;
  if (kind < 0.6) return { delay };
  return { delay, slow: 0.05, loss: rounded(0.02 * random.unit()), duplicate: rounded(0.1 * random.unit()) };
}

function drawNetworkProfile(random: Random): Settings | undefined {
  const between = (min: number, span: number): number => rounded(min + span * random.unit());
  const kind = random.unit();
  if (kind < 0.4) return undefined;
  if (kind < 0.6) return { delay: `${between(0, 1)}-${between(5, 25)}` };
  if (kind < 0.75) return { slow: between(0.02, 0.1), 'slow-max': between(50, 250) };
  if (kind < 0.9) return { loss: between(0, 0.1), duplicate: between(0, 0.1) };
  const delay = `${between(0, 2)}-${between(10, 50)}`;
  return { delay, slow: 0.05, 'slow-max': between(100, 300), loss: between(0, 0.05) };
}
