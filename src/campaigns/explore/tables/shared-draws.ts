/**
 * Preconditions and random choices that the searches of node programs and of stores share. Simulating a second of a
 * real process costs far more CPU time than simulating a built-in protocol, so these runs have few nodes, faults and
 * operations.
 */
import { namesVariant } from '../../../core/options/nemesis-list.ts';
import { type Random, logUniform } from '../../../core/random.ts';
import type { Settings } from '../../../core/options/settings.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import type { Test } from '../../../run/plan/plan.ts';
import { defaultsForSystem } from '../../../run/plan/timing.ts';
import type { ChurnPreset } from '../../../run/schedule/churn/profile.ts';
import { rounded } from '../../calibration/calibration.ts';
import { drawBurstNemeses } from '../protocols/draw-fault-bursts.ts';
import { drawChurnNemeses } from '../protocols/draw-quorum-churn.ts';
import { drawLongFaultNemeses } from '../protocols/swarm.ts';
import type { Need, SearchContext } from './seed-kind.ts';

/** The probability that a seed uses each nemesis, if the search may use it. */
export type Odds = { readonly [nemesis: string]: number };

/** Draws the nemeses and their timing for a cluster of a known size. */
export type DrawFaults = (context: SearchContext, nodeCount: number, random: Random) => Partial<PlanRequest>;

/**
 * The longest that clients wait for a response, in seconds. The heal phase has 60 s, first to heal the faults and then to
 * complete the pending calls.
 */
const maxWait = 35;

const withShortFaults = ({ selections }: Test): Test['selections'] =>
  selections.filter(({ nemesis }) => nemesis.shortFault !== undefined);

export const focusedSearch: Need = {
  what: '--search deep or focused',
  isMet: ({ policy }) => policy.churn === 'focused',
};

export const minNodes = (count: number): Need => ({
  what: `at least ${count} nodes`,
  isMet: ({ base }) => (base.nodeCount ?? count) >= count,
});

export const burstNeeds: readonly Need[] = [
  { what: 'another search than --search classic', isMet: ({ policy }) => policy.hasBursts },
  // Short faults choose their own targets, so they would ignore a variant such as `partition:ring`.
  { what: 'a --nemesis without variants', isMet: ({ base }) => !namesVariant(base.nemesis) },
  { what: 'a nemesis with short faults, such as partition', isMet: ({ widest }) => withShortFaults(widest).length > 0 },
];

export const churnNeeds: readonly Need[] = [
  { what: '--search deep, focused or mixed', isMet: ({ policy }) => policy.churn !== null },
  ...burstNeeds,
  minNodes(3),
  {
    what: 'a nemesis that takes nodes out of the quorum, such as partition',
    isMet: ({ widest }) => withShortFaults(widest).some(({ nemesis }) => nemesis.churn?.sideline !== undefined),
  },
  {
    what: 'a --time-limit of at least nine timeouts',
    isMet: ({ base, pace }) => (base.timeLimit ?? Infinity) >= 9 * pace,
  },
];

/**
 * The precondition for seeds with long faults. `--fault-pattern timeout=...` asks for short faults, so it rules out
 * long ones, unless short faults are impossible. `needs` are the preconditions of short faults.
 */
export const noGivenTimeout = (needs: readonly Need[]): Need => ({
  what: 'a search without --fault-pattern',
  isMet: (context) => context.base.pattern === undefined || needs.some(({ isMet }) => !isMet(context)),
});

/**
 * Draws a run with quorum churn: faults that keep only a bare majority working, and keep changing its members. By
 * default, the run has 4 to 8 such changes, and the seed determines its profile.
 */
export const churn =
  (odds?: Odds, profile?: ChurnPreset, maxChanges?: number): DrawFaults =>
  ({ base, widest, pace }, _nodeCount, random) => {
    const drawn = drawChurnNemeses(
      withShortFaults(widest),
      random.fork('nemeses'),
      odds && new Map(Object.entries(odds)),
    );
    const fitting = Math.max(4, Math.floor((base.timeLimit ?? Infinity) / pace / 3));
    const changes = Math.min(fitting, maxChanges ?? random.pick([4, 6, 6, 8]));
    return {
      nemesis: drawn.map(({ nemesis }) => nemesis.name),
      pattern: { name: 'churn', timeout: pace, changes, profile },
      timeLimit: base.timeLimit ?? rounded((15 + 3 * changes) * pace),
    };
  };

export const bursts =
  (odds: Odds = {}): DrawFaults =>
  ({ base, widest, pace }, nodeCount, random) => ({
    nemesis: drawBurstNemeses(widest, nodeCount, random.fork('nemeses'), new Map(Object.entries(odds))),
    pattern: { name: 'bursts', timeout: pace },
    nemesisInterval: base.nemesisInterval ?? rounded(2 * pace),
    timeLimit: base.timeLimit ?? rounded(10 * pace),
  });

/** Draws a run with long faults. Each nemesis is included with the given probability. */
export const longFaults =
  (probability: number): DrawFaults =>
  ({ base, widest, pace }, nodeCount, random) => {
    const interval = base.nemesisInterval ?? rounded(pace * logUniform(1, 2, random));
    const timeLimit = base.timeLimit ?? rounded(6 * interval);
    return {
      nemesis: drawLongFaultNemeses(base, widest, nodeCount, random.fork('nemeses'), probability),
      pattern: { name: 'long' },
      nemesisInterval: base.nemesisInterval ?? Math.min(interval, timeLimit / 2),
      timeLimit,
    };
  };

/**
 * Returns the client timeouts for a wait of `paces` times `context.pace`, which is a store's failover time or a
 * program's longest timeout. Keeps any timeout that the user has set.
 */
export function waitFor({ base, widest, pace }: SearchContext, paces: number): Partial<PlanRequest> {
  const { attemptTimeout } = defaultsForSystem(widest.system, widest.plan);
  const wait = Math.max(attemptTimeout, rounded(Math.max(pace, Math.min(paces * pace, maxWait))));
  const operationTimeout = base.operationTimeout ?? Math.max(base.attemptTimeout ?? 0, wait);
  return { operationTimeout, attemptTimeout: base.attemptTimeout ?? Math.min(attemptTimeout, operationTimeout) };
}

/** Draws the number of calls per second. `load` multiplies it. */
export const drawRate = ({ pace }: SearchContext, load: number, random: Random): number =>
  rounded((load * logUniform(6, 15, random.fork('rate'))) / Math.min(pace, 2));

/**
 * Draws the network's settings. `maxPaces` limits the delay, as a fraction of `context.pace`. `drawTrouble` adds late
 * or lost messages, and is used only if the search may use the nemesis `packets`.
 */
export function drawNetwork(
  { base, widest, pace }: SearchContext,
  random: Random,
  drawTrouble: (random: Random) => Settings,
  maxPaces = 0.02,
): Settings {
  const own = random.fork('network');
  const delay = rounded(1000 * Math.min(1, pace) * logUniform(0.001, maxPaces, own));
  const hasPackets = widest.selections.some(({ nemesis }) => nemesis.name === 'packets');
  return base.network ?? { delay: `${rounded(delay / 10)}-${delay}`, ...(hasPackets && drawTrouble(own)) };
}
