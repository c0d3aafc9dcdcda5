/**
 * The seeds of a store start small, so that a search gives its first verdicts within seconds. Later seeds mix in larger
 * sizes, which reach more states. A size is a multiple of the usual number of rounds or faults.
 */
import { seeded } from '../../core/random.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { lastScenarioPaces } from '../../run/schedule/failovers/plan.ts';
import { rounded } from '../calibration/calibration.ts';
import { type SeedResult, isConclusive } from '../seed-result.ts';
import { seedsPerMachine } from './exploration.ts';

const small = 0.3;
const firstSmallSeeds = 6;
const laterSizes = [small, 1, 2, 2];
/** A search with at most this many seeds has no small ones, because it would test too little as a whole. */
const maxSeedsOfShortSearch = 10;
/** A store that takes longer to fail over, in seconds, gets fewer faults per seed. */
const maxUsualPace = 5;

/**
 * `first` and `wanted` describe the whole search, so a seed has the same size in any shard. With `--for` and no
 * `--seeds`, the shards are `seedsPerMachine` apart, and each starts small.
 */
export function sizeOf(seed: number, { first, wanted }: { readonly first: number; readonly wanted: number }): number {
  if (wanted <= maxSeedsOfShortSearch) return 1;
  return (seed - first) % seedsPerMachine < firstSmallSeeds ? small : seeded(seed).fork('size').pick(laterSizes);
}

/** Returns the time limit of a seed with continuous load. It always leaves time for a whole fault. */
export function scaleTimeLimit(
  { timeLimit, nemesisInterval = 0, pattern }: Partial<PlanRequest>,
  size: number,
  pace: number,
): number | undefined {
  const scale = size * Math.min(1, maxUsualPace / pace);
  if (timeLimit === undefined || scale >= 1) return timeLimit;
  const hasScenarios = pattern?.name === 'failovers' || pattern?.name === 'recoveries';
  const fixed = Math.min(timeLimit, hasScenarios ? lastScenarioPaces * pace : 2 * nemesisInterval);
  return Math.max(0.1, rounded(fixed + scale * (timeLimit - fixed)));
}

/** The search as a whole needs one seed that meets this goal. */
const enoughCommands = 'enough commands and comparisons';

/** The goals that a short run may miss by chance. The search as a whole must still confirm its nemeses and an admin call. */
const chanceGoals: ReadonlySet<string> = new Set(['faults happened', 'admin calls succeeded']);

/** Whether the seed is inconclusive only because it had too few commands or faults. */
export const isOnlyShort = ({ kind, cause, coverage, commandTally, refusedToStart }: SeedResult): boolean =>
  kind === 'inconclusive' &&
  refusedToStart === undefined &&
  (cause?.kind === 'coverage' || commandTally?.isShort === true) &&
  coverage.every(({ name, met }) => met || chanceGoals.has(name));

/**
 * Counts a small seed as valid if it is only short, and leaves it to the search as a whole to test enough. If such a seed
 * has injected any fault, the search need not make up for its unused nemeses, except for those that the user has `named`.
 */
export function judgeSize(result: SeedResult, isSmall: boolean, named: readonly string[] = []): SeedResult {
  const { coverage, commandTally, proven } = result;
  const isUnlucky = isOnlyShort(result) && commandTally?.isShort !== true;
  const goals = commandTally === undefined ? [] : [{ name: enoughCommands, met: isConclusive(result) || isUnlucky }];
  const own = { ...result, coverage: [...coverage, ...goals] };
  if (!isSmall || !isOnlyShort(result)) return own;
  const hasFaults = Object.keys(proven).length > 0;
  const nemeses = result.nemeses.filter((name) => !hasFaults || name in proven || named.includes(name));
  return { ...own, kind: 'valid', reasons: [], cause: undefined, nemeses };
}
