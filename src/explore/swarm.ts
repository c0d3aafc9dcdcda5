/**
 * Draws the options of a run from its seed. Many configurations that each leave something out find more bugs than one with
 * everything switched on, because some features hide the effects of others (Groce et al., "Swarm Testing", ISSTA 2012).
 * Options that the user did not set are drawn: nemeses and their variants, intervals, number of nodes, network conditions,
 * load. They become part of the request as if the user had typed them, so that one command repeats the run. They depend on
 * the seed and the request, never on the bug, so that a system with a bug and its correct twin get the same options.
 */
import { type Random, seeded } from '../core/random.ts';
import type { PlanRequest } from '../harness/plan/expand.ts';
import { longestTimeout } from '../harness/plan/pace.ts';
import type { Test } from '../harness/plan/plan.ts';
import { drawKnobs, drawSystem, nodeCountsFor, rounded, settingsOf } from './draw-options.ts';
import { drawShifts } from './draw-shifts.ts';
import { drawStrikes } from './draw-strikes.ts';

/** The size of the largest cluster that is drawn. */
export const maxNodes = 7;

/** Mostly three and five, which people use. The others reveal wrong arithmetic. */
const nodeCounts = [1, 2, 3, 3, 3, 4, 5, 5, 5, 6, maxNodes];
const timeLimits = [5, 10, 10, 20];
const concurrencies = ['1n', '2n', '2n', '3n'];

/** `bursts`: without shifts. `classic`: without any strikes, as in version 0.1.0. */
export const searches = ['mixed', 'bursts', 'classic'] as const;
export type Search = (typeof searches)[number];
export const isSearch = (name: string): name is Search => (searches as readonly string[]).includes(name);

/**
 * Returns the request of one seed. `widest`: the test of `base` with the most nodes that may be drawn, which has all possible
 * nemeses and variants, and the options of the workload. Long faults, bursts and shifts reveal different bugs, so all
 * are drawn.
 */
export function drawSwarm(base: PlanRequest, widest: Test, seed: number, search: Search = 'mixed'): PlanRequest {
  if (search === 'classic' || !allowsStrikes(base, widest)) return drawClassic(base, widest, seed);
  const shifts = search === 'mixed' ? drawShifts(base, widest, seed) : null;
  return shifts ?? drawStrikes(base, widest, seed) ?? drawClassic(base, widest, seed);
}

/** Strikes choose their own targets, and take their pace from the timeouts of the system. */
const allowsStrikes = ({ nemesis: asked = '' }: PlanRequest, { selections, system }: Test): boolean =>
  !asked.includes(':') &&
  selections.some(({ nemesis }) => nemesis.strike !== undefined) &&
  longestTimeout(system.options, {}) > 0;

function drawClassic(base: PlanRequest, widest: Test, seed: number): PlanRequest {
  const random = seeded(seed).fork('swarm');
  const given = settingsOf(base, widest);
  const nodeCount = base.nodeCount ?? random.fork('nodes').pick(nodeCountsFor(widest, nodeCounts));
  const timeLimit = base.timeLimit ?? Math.max(random.fork('time').pick(timeLimits), 2 * (base.nemesisInterval ?? 0));
  const nemesisInterval = base.nemesisInterval ?? Math.min(drawInterval(random.fork('interval')), timeLimit / 2);
  return {
    ...base,
    seed,
    nodeCount,
    timeLimit,
    nemesis: drawNemeses(base, widest, nodeCount, random.fork('nemeses')),
    nemesisInterval,
    rate: base.rate ?? rounded(20 * 10 ** random.fork('rate').unit()),
    concurrency: base.concurrency ?? random.fork('concurrency').pick(concurrencies),
    weather: base.weather ?? drawWeather(random.fork('weather')),
    set: [
      ...(base.set ?? []),
      ...drawKnobs(given.workload, widest, random.fork('knobs')),
      ...drawSystem(given.system, widest, random.fork('system')),
    ],
  };
}

/** Switches each nemesis on or off independently, at least one on, and sometimes only some of its variants. */
function drawNemeses(
  { nemesis: asked = '' }: PlanRequest,
  { selections }: Test,
  nodeCount: number,
  random: Random,
): string {
  const carried = selections.flatMap(({ nemesis, variants }) => {
    const able = variants.filter(({ minimumNodes }) => minimumNodes <= nodeCount);
    // The name alone means all variants that are possible with this many nodes.
    const all = !asked.includes(`${nemesis.name}:`);
    return able.length === 0 ? [] : [{ name: nemesis.name, able: able.map(({ name }) => name), all }];
  });
  if (carried.length === 0) return 'none';
  // With only two, often it takes both together to reveal a bug.
  const share = carried.length > 2 ? 0.5 : 0.8;
  const on = carried.filter(({ name }) => random.fork(name).chance(share));
  const chosen = on.length > 0 ? on : [random.pick(carried)];
  return chosen
    .flatMap(({ name, able, all }) => {
      const own = random.fork(`${name} variants`);
      const some = own.chance(0.25) ? own.shuffle(able).slice(0, 1 + own.below(2)) : able;
      return all && some.length === able.length ? [name] : some.map((variant) => `${name}:${variant}`);
    })
    .join(',');
}

/** Seconds. Mostly as in normal runs, but often so short that faults overlap and the cluster never settles. */
function drawInterval(random: Random): number {
  const kind = random.unit();
  if (kind < 0.3) return rounded(0.2 + 0.6 * random.unit());
  return rounded(kind < 0.9 ? 1 + 2 * random.unit() : 4);
}

function drawWeather(random: Random): string | undefined {
  const kind = random.unit();
  if (kind < 0.4) return undefined;
  if (kind < 0.6) return `delay=${rounded(random.unit())}-${rounded(5 + 25 * random.unit())}`;
  if (kind < 0.75) return `slow=${rounded(0.02 + 0.1 * random.unit())},slow-max=${rounded(50 + 250 * random.unit())}`;
  if (kind < 0.9) return `loss=${rounded(0.1 * random.unit())},duplicate=${rounded(0.1 * random.unit())}`;
  const delay = `delay=${rounded(2 * random.unit())}-${rounded(10 + 50 * random.unit())}`;
  return `${delay},slow=0.05,slow-max=${rounded(100 + 300 * random.unit())},loss=${rounded(0.05 * random.unit())}`;
}
