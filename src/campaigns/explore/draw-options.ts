/** Draws the options that the user did not set: the node count, and the options of the system and the workload. */
import { UsageError } from '../../core/errors.ts';
import { nodeNames } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { strictestAssumptions } from '../../run/plan/assumptions.ts';
import { areClaimsDecidable } from '../../run/plan/checkable-claims.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { durationOptions } from '../../run/plan/options.ts';
import { type Test, claimsOf, defaultNodeCount, systemOptionsOf } from '../../run/plan/plan.ts';
import { rounded } from '../calibration/calibration.ts';
import { isPinned } from '../explored-options.ts';
import { userSettings } from '../request.ts';
import { type Settings, ownedBy } from '../../core/options/settings.ts';

/**
 * Filters `counts` to the node counts that the options allow. Claims may depend on the count: R=1 and W=5 are
 * linearizable on five nodes but only eventually consistent on six. Counts whose claims the workload cannot check are
 * dropped too, unless it cannot check the claims for the default count either.
 */
export function nodeCountsFor(widest: Test, counts: readonly number[]): readonly number[] {
  const defaultCount = defaultNodeCount(widest.system);
  const accepted = counts.filter((count) => accepts(widest, count) && countSpared(widest, count) < count);
  const possible = accepted.length === 0 && accepts(widest, defaultCount) ? [defaultCount] : accepted;
  const [closest = defaultCount] = possible.toSorted(
    (one, other) => Math.abs(one - defaultCount) - Math.abs(other - defaultCount),
  );
  const isDecidable = (count: number): boolean =>
    areClaimsDecidable({ ...widest, plan: { ...widest.plan, nodes: nodeNames(count) } });
  if (isDecidable(closest)) return possible.filter(isDecidable);
  // If the default cluster is too small to tolerate the requested number of Byzantine nodes, use the largest cluster.
  const largest = widest.plan.nodes.length;
  return widest.system.countByzantine !== undefined && isDecidable(largest) ? [largest] : possible;
}

/**
 * Whether the system accepts the plan's options, overridden by `options`, with this many nodes. For example, a quorum
 * of five needs five nodes.
 */
function accepts({ system, plan }: Test, nodeCount: number, options: Test['plan']['systemOptions'] = {}): boolean {
  const systemOptions = { ...plan.systemOptions, ...options };
  try {
    system.claims(systemOptionsOf({ ...plan, systemOptions }), nodeNames(nodeCount));
    return true;
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}

/** Returns the number of nodes that must never go down for the system's claims to apply, in a cluster of this size. */
export function countSpared(test: Test, nodeCount: number = test.plan.nodes.length): number {
  const claims = claimsOf({ ...test, plan: { ...test.plan, nodes: nodeNames(nodeCount) } });
  return strictestAssumptions(claims).neverDown?.length ?? 0;
}

/**
 * Whether the system's guarantees assume that a live node is never suspected of having failed. If so, the drawn
 * timeouts and network delays must prevent such a suspicion, or the run would have no verdict.
 */
export const needsAccurateTimeouts = (test: Test): boolean =>
  claimsOf(test).some(({ assumes }) => assumes.noFalseSuspicion === true);

/**
 * Lists the option values that select another correct design of the system (`alternatives`), one setting for each.
 * Skips the options that the user or a planted bug has fixed.
 */
export function listAlternatives(base: PlanRequest, widest: Test): readonly Settings[] {
  const { system: set } = userSettings(base, widest);
  return widest.system.options.flatMap(({ name, alternatives = [] }) =>
    isPinned(set, widest, name) ? [] : alternatives.map((value) => ownedBy('system', { [name]: value })),
  );
}

export interface Scaling {
  readonly nodeCount: number;
  /** Scales the default value of a timing option, in milliseconds. */
  readonly scaled: (time: number) => number;
  /** Each scaled value is then multiplied or divided by a random factor of at most this size. */
  readonly spread: number;
}

/**
 * Draws the system's timing options, except those fixed by the user or a planted bug. Returns no options if the system
 * rejects every drawn combination.
 */
export function drawTimes(
  widest: Test,
  set: Test['plan']['systemOptions'],
  { nodeCount, scaled, spread }: Scaling,
  random: Random,
): { readonly [name: string]: number } {
  const free = durationOptions(widest.system.options).filter(({ name }) => !isPinned(set, widest, name));
  for (const factor of [spread, spread, spread, spread, 1]) {
    const times = Object.fromEntries(
      free.map(({ name, fallback, range: [min, max] = [1, Infinity] }) => {
        const drawn = Math.round(scaled(Number(fallback)) * factor ** (2 * random.unit() - 1));
        return [name, Math.min(max, Math.max(min, drawn))];
      }),
    );
    if (accepts(widest, nodeCount, times)) return times;
  }
  return {};
}

/**
 * Draws workload options. Options named in `drawn` take that value, clamped to their range; `drawKnobs` draws the rest.
 */
export function drawWorkload(
  set: Test['plan']['workloadOptions'],
  widest: Test,
  drawn: ReadonlyMap<string, number>,
  random: Random,
): Settings {
  const own = widest.workload.options.flatMap(({ name, range, shareOf }) => {
    const value = Object.hasOwn(set, name) ? undefined : drawn.get(name);
    if (value === undefined || range === undefined) return [];
    // A disabled operation type stays disabled, because the system or the checker may not support it.
    if (shareOf !== undefined && widest.plan.workloadOptions[name] === 0) return [];
    return [[`workload.${name}`, Math.min(range[1], Math.max(range[0], value))]];
  });
  return { ...drawKnobs({ ...set, ...Object.fromEntries(drawn) }, widest, random), ...Object.fromEntries(own) };
}

/**
 * Draws numeric workload options between a quarter and four times their defaults. Options that default to 0 usually
 * stay 0.
 */
export function drawKnobs(set: Test['plan']['workloadOptions'], { system, workload }: Test, random: Random): Settings {
  const knobs = workload.options.flatMap(({ name, fallback, range, shareOf, isOptIn }) => {
    const own = random.fork(name);
    if (isOptIn === true) return [];
    if (shareOf !== undefined && !system.operations.includes(shareOf)) return [];
    if (Object.hasOwn(set, name) || typeof fallback !== 'number' || range === undefined || own.chance(0.5)) return [];
    const [min, max] = range;
    const drawn = fallback === 0 ? (own.chance(0.4) ? max * own.unit() : 0) : fallback * 4 ** (2 * own.unit() - 1);
    const whole = Number.isInteger(fallback) && max > 1 ? Math.round(drawn) : rounded(drawn);
    const value = Math.min(max, Math.max(min, whole));
    return value === fallback ? [] : [[`workload.${name}`, value]];
  });
  return Object.fromEntries(knobs);
}
