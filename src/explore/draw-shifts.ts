/**
 * Draws runs with shifts (src/nemesis/shift-lane.ts). They are made to spend few steps on each change of the majority: short
 * timeouts, few heartbeats within a timeout, few clients. Times are multiples of the pace, the longest timeout of the system.
 */
import { type Random, seeded } from '../core/random.ts';
import type { PlanRequest } from '../harness/plan/expand.ts';
import { longestTimeout, timesIn } from '../harness/plan/pace.ts';
import type { Test } from '../harness/plan/plan.ts';
import { between, drawSystem, drawTimes, drawWorkload, nodeCountsFor, rounded, settingsOf } from './draw-options.ts';

/** The share of runs with a nemesis, by its name. */
const shares = new Map([
  ['partition', 0.9],
  ['kill', 0.8],
  ['packets', 0.8],
]);
const otherShare = 0.45;

/** Three nodes find the most for their cost. With four, a change of members changes the size of a majority. */
const nodeCounts = { fixed: [3, 3, 5], changing: [3, 3, 4, 4, 4, 5] };

/** Seconds. A change of members has a fixed deadline, within which several moves must fit. */
const paces = { least: 0.05, changing: 1, most: 60 };

/** Null if the seed gets a run without shifts, or if the request does not allow them. */
export function drawShifts(base: PlanRequest, widest: Test, seed: number): PlanRequest | null {
  const random = seeded(seed).fork('shifts');
  const breaking = widest.selections.filter(({ variants }) => variants.length > 0);
  const striking = breaking.filter(({ nemesis }) => nemesis.strike !== undefined);
  // The other nemeses are left to the other kinds of runs, which prevail if the user names one.
  const namesOthers = base.nemesis !== 'all' && striking.length < breaking.length;
  if (!random.chance(namesOthers ? 0.25 : 0.75)) return null;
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
  const shifts = Math.ceil(120 / nodeCount);
  const timeLimit = base.timeLimit ?? rounded((20 + 5 * shifts) * pace);
  if (pace < paces.least || pace > (isChanging ? paces.changing : paces.most) || timeLimit < (15 + shifts) * pace)
    return null;
  const { load, ...clients } = drawClients(base, pace, random.fork('clients'));
  return {
    ...base,
    ...clients,
    seed,
    nodeCount,
    nemesis: nemeses.join(','),
    strikes: base.strikes ?? rounded(pace),
    shifts,
    timeLimit,
    // Nothing holds clients back in the liveness phase, which is expensive under a high load.
    liveness: base.liveness === true && load < 50 && random.chance(0.4),
    weather: base.weather ?? drawWeather(nemeses, pace, random.fork('weather')),
    set: [
      ...(base.set ?? []),
      ...drawWorkload(given.workload, widest, drawKeys(random), random.fork('knobs')),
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
  const pace = Math.min(longest, random.pick([100, 150, 250]));
  return { scaled: (time) => pace * (time / longest) ** 0.65, spread: random.pick([1.2, 1.5]) };
}

/** `load`: operations in one pace, while clients are neither silent nor waiting. */
function drawClients(
  base: PlanRequest,
  pace: number,
  random: Random,
): Pick<PlanRequest, 'rate' | 'concurrency' | 'attemptTimeout' | 'operationTimeout'> & { readonly load: number } {
  const rate = base.rate ?? rounded(between(15, 500, random) / pace);
  const drawn = rounded(Math.max(0.01, pace * between(0.13, 5, random)));
  const attemptTimeout = base.attemptTimeout ?? Math.min(drawn, base.operationTimeout ?? Infinity);
  const longer = rounded(Math.min(3600, Math.max(0.15, 1.5 * pace, attemptTimeout) * between(1.5, 10, random)));
  const concurrency = base.concurrency ?? random.pick(['1n', '2n', '2n', '3n']);
  return { load: rate * pace, rate, concurrency, attemptTimeout, operationTimeout: base.operationTimeout ?? longer };
}

/** Few keys and many writes, because writers wait more than readers do. */
const drawKeys = (random: Random): ReadonlyMap<string, number> =>
  new Map([
    ['keys', random.pick([1, 1, 3, 6])],
    ['operations-per-key', Math.round(between(15, 300, random))],
    ['write', random.pick([50, 200])],
    ['cas', random.pick([25, 50])],
  ]);

/** Good enough for what systems promise about recovery. Echoes and late requests are drawn only with `packets`. */
function drawWeather(nemeses: readonly string[], pace: number, random: Random): string {
  const times = (count: number): number => rounded(count * 1000 * Math.min(1, pace));
  const delay = between(0.002, 0.038, random);
  const words = [`delay=${times(delay / 20)}-${times(delay)},slow=${random.pick([0.005, 0.1])},slowest=${times(0.1)}`];
  if (!nemeses.includes('packets')) return words.join(',');
  if (random.chance(0.7)) words.push(`echo=${random.pick([0.4, 0.9])},echoing=${times(15)}`);
  if (random.chance(0.35))
    words.push(`late=${rounded(between(0.05, 0.5, random))},latest=${times(between(0.03, 3, random))}`);
  return words.join(',');
}
