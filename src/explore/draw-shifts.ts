/**
 * Draws runs with shifts (src/nemesis/churn/scheduler.ts). They are made to spend few steps on each change of the majority: short
 * timeouts, few heartbeats within a timeout, few clients. Times are multiples of the pace, the longest timeout of the system.
 */
import { type Random, seeded } from '../core/random.ts';
import type { PlanRequest } from '../harness/plan/expand.ts';
import { longestTimeout, timesIn } from '../harness/plan/pace.ts';
import { type Test, claimsOf } from '../harness/plan/plan.ts';
import { between, drawSystem, drawTimes, drawWorkload, nodeCountsFor, rounded, settingsOf } from './draw-options.ts';

/** The share of runs with a nemesis, by its name. */
const shares = new Map([
  ['partition', 0.95],
  ['kill', 0.9],
  ['pause', 0.9],
  ['packets', 0.8],
]);
const otherShare = 0.45;

/** Three nodes find the most for their cost. With four, a change of members changes the size of a majority. */
const nodeCounts = { fixed: [3, 3, 3, 5], changing: [3, 3, 4, 4, 4, 4, 5] };

/** Seconds. A change of members has a fixed deadline, within which several moves must fit. */
const paces = { least: 0.05, changing: 1, most: 60 };

/** Seconds, of a simulated disk. */
const longestSync = 0.001;

/** Null if the seed gets a run without shifts, or if the request does not allow them. */
export function drawShifts(base: PlanRequest, widest: Test, seed: number): PlanRequest | null {
  const random = seeded(seed).fork('shifts');
  const breaking = widest.selections.filter(({ variants }) => variants.length > 0);
  const striking = breaking.filter(({ nemesis }) => nemesis.strike !== undefined);
  // The other nemeses are left to the other kinds of runs, which prevail if the user names one.
  const namesOthers = base.nemesis !== 'all' && striking.length < breaking.length;
  if (!random.chance(namesOthers ? 0.25 : 0.85)) return null;
  const drawn = drawNemeses(striking, random.fork('nemeses'));
  const isChanging = drawn.some(({ nemesis }) => nemesis.needs.includes('membership'));
  const counts = nodeCountsFor(widest, isChanging ? nodeCounts.changing : nodeCounts.fixed);
  const nodeCount = base.nodeCount ?? (counts.length === 0 ? 0 : random.pick(counts));
  const nemeses = drawn
    .filter(({ variants }) => variants.some(({ minimumNodes }) => minimumNodes <= nodeCount))
    .map(({ nemesis }) => nemesis.name);
  if (nodeCount < 3 || nemeses.length === 0) return null;
  const given = settingsOf(base, widest);
  // The user has chosen these with the usual timeouts in mind.
  const keepsTimes = [
    base.weather,
    base.rate,
    base.strikes,
    ...timesIn(widest.system.options).map(({ name }) => given.system[name]),
  ].some((value) => value !== undefined);
  const times = keepsTimes ? {} : drawTimes(widest, given.system, { nodeCount, ...drawScale(widest, random) }, random);
  /** Seconds. */
  const pace = base.strikes ?? longestTimeout(widest.system.options, { ...widest.plan.systemOptions, ...times }) / 1000;
  const shifts = Math.ceil(180 / nodeCount);
  const timeLimit = base.timeLimit ?? rounded((20 + 5 * shifts) * pace);
  if (pace < paces.least || pace > (isChanging ? paces.changing : paces.most) || timeLimit < (15 + shifts) * pace)
    return null;
  /** The longest ordinary delay of a frame, in multiples of the pace. */
  const delay = between(0.002, 0.038, random.fork('delay'));
  return {
    ...base,
    ...drawClients(base, { pace, delay, nodeCount }, random.fork('clients')),
    seed,
    nodeCount,
    nemesis: nemeses.join(','),
    strikes: base.strikes ?? rounded(pace),
    shifts,
    timeLimit,
    liveness: base.liveness === true && random.chance(0.3),
    weather: base.weather ?? drawWeather(nemeses, pace, delay, random.fork('weather')),
    set: [
      ...(base.set ?? []),
      ...drawWorkload(given.workload, widest, drawKeys(widest, random.fork('keys')), random.fork('knobs')),
      ...drawSystem({ ...given.system, ...times }, widest, random.fork('system')),
      ...Object.entries(times).map(([name, value]) => `system.${name}=${value}`),
    ],
  };
}

/** At least one that can keep nodes away. Empty if there is none. */
function drawNemeses(striking: Test['selections'], random: Random): Test['selections'] {
  const able = striking.filter(({ nemesis }) => nemesis.shifts?.sideline !== undefined);
  if (able.length === 0) return [];
  const on = striking.filter(({ nemesis: { name } }) => random.fork(name).chance(shares.get(name) ?? otherShare));
  return on.some((one) => able.includes(one)) ? on : [random.pick(able), ...on];
}

/** Long times shrink more than short ones: of ten heartbeats within a timeout, four or five are left. */
function drawScale({ system }: Test, random: Random): { scaled: (time: number) => number; spread: number } {
  const longest = longestTimeout(system.options, {});
  const pace = Math.min(longest, random.pick([80, 100, 150]));
  return { scaled: (time) => pace * (time / longest) ** 0.65, spread: random.pick([1.2, 1.5]) };
}

/** Most clients are idle, so that one is free wherever it is called. The rate matters only before and after the shifts. */
function drawClients(
  base: PlanRequest,
  { pace, delay, nodeCount }: { readonly pace: number; readonly delay: number; readonly nodeCount: number },
  random: Random,
): Pick<PlanRequest, 'rate' | 'concurrency' | 'attemptTimeout' | 'operationTimeout'> {
  const perNode = random.pick([3, 4]);
  // A system may take a round trip and a sync for each request. Clients that all retry sooner than it can serve them keep it
  // overloaded for good, which no claim has to withstand.
  const bearable = 1.5 * perNode * nodeCount * (delay * Math.min(1, pace) + longestSync);
  const drawn = rounded(Math.max(bearable, pace * between(0.13, 5, random)));
  const attemptTimeout = base.attemptTimeout ?? Math.min(drawn, base.operationTimeout ?? Infinity);
  const longer = rounded(Math.min(3600, Math.max(0.15, 1.5 * pace, attemptTimeout) * between(1.5, 15, random)));
  return {
    rate: base.rate ?? rounded(20 / pace),
    concurrency: base.concurrency ?? `${perNode}n`,
    attemptTimeout,
    operationTimeout: base.operationTimeout ?? longer,
  };
}

/**
 * A write makes replicas equal again, and so erases the traces of a mistake. A cas that fails at one replica keeps it apart for
 * good. So most runs use hardly anything else, and the others soon give their keys up.
 */
function drawKeys(test: Test, random: Random): ReadonlyMap<string, number> {
  // Only the last write of each key can show that replicas do not converge.
  const onlyConverges = claimsOf(test).every(({ model }) => model === 'eventual');
  const swaps = Number(test.plan.workloadOptions['cas']) > 0 && random.chance(0.8);
  return new Map([
    ['keys', random.pick(onlyConverges ? [2, 15, 40, 40] : [1, 1, 1, 2, 5])],
    ['operations-per-key', Math.round(swaps ? between(15, 300, random) : between(5, 100, random))],
    ['read', 30],
    ['write', swaps ? 3 : 100],
    ['cas', 100],
  ]);
}

/** Good enough for what systems promise about recovery. Echoes, copies and late requests are drawn only with `packets`. */
function drawWeather(nemeses: readonly string[], pace: number, delay: number, random: Random): string {
  const times = (count: number): number => rounded(count * 1000 * Math.min(1, pace));
  const words = [`delay=${times(delay / 20)}-${times(delay)},slow=${random.pick([0.005, 0.1])},slow-max=${times(0.1)}`];
  if (!nemeses.includes('packets')) return words.join(',');
  if (random.chance(0.65)) words.push(`replay=${random.pick([0.4, 0.9])},replay-max-age=${times(15)}`);
  if (random.chance(0.2)) words.push('duplicate=0.2');
  if (random.chance(0.35))
    words.push(
      `late-request=${rounded(between(0.05, 0.5, random))},late-request-max=${times(between(0.03, 3, random))}`,
    );
  return words.join(',');
}
