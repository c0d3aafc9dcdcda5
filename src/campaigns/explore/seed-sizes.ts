/**
 * Varies the length of a store's seeds. The first seeds are short, so that a search gives its first verdicts within
 * seconds. Later seeds mix in longer runs, which reach more states. A seed's size is a factor: at 0.3, it has 30% of
 * the usual number of rounds or faults.
 */
import { seeded } from '../../core/random.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { lastScenarioPaces } from '../../run/schedule/failovers/plan.ts';
import { rounded } from '../calibration/calibration.ts';
import { type SeedResult, isConclusive } from '../seed-result.ts';
import { seedsPerMachine } from './exploration.ts';
import { weigh } from '../../run/judge/evidence.ts';

const small = 0.3;
const firstSmallSeeds = 6;
const laterSizes = [small, 1, 2, 2];
/** A search with at most this many seeds runs them all at the usual length. Shorter runs would test too little. */
const maxSeedsOfShortSearch = 10;
/**
 * If a store's failover takes more than this many seconds, its seeds get fewer faults, so that they do not run too
 * long.
 */
const maxUsualPace = 5;

/**
 * Returns the factor by which a seed's run is longer or shorter than usual. `first` and `wanted` are the first seed and
 * the number of seeds of the whole search, not of one shard. A seed thus gets the same factor with and without sharding.
 *
 * In a search that only `--for` limits, the shards start `seedsPerMachine` apart. The modulo gives each of them short
 * runs first.
 */
export function sizeOf(seed: number, { first, wanted }: { readonly first: number; readonly wanted: number }): number {
  if (wanted <= maxSeedsOfShortSearch) return 1;
  return (seed - first) % seedsPerMachine < firstSmallSeeds ? small : seeded(seed).fork('size').pick(laterSizes);
}

/**
 * Shortens a run's time limit if `size` is below 1, or if the store fails over slowly. Always leaves time for one whole
 * fault. `pace` is the store's failover time in seconds.
 */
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

/** The name of a coverage goal of the workload `commands`. A short run may miss it, but at least one seed must meet it. */
const enoughCommands = 'enough commands and comparisons';

/**
 * The coverage goals that a short run may miss by chance. The search as a whole must still meet them: each nemesis must
 * inject a confirmed fault in some seed, and some admin call must succeed.
 */
const chanceGoals: ReadonlySet<string> = new Set(['faults happened', 'admin calls succeeded']);

/** Whether the seed is inconclusive only because it had too few commands or faults. */
const isOnlyShort = (result: SeedResult): boolean =>
  weigh(result) === 'too-little' &&
  result.refusedToStart === undefined &&
  (result.cause?.kind === 'coverage' || result.commandTally?.isShort === true) &&
  result.coverage.every(({ name, met }) => met || chanceGoals.has(name));

/**
 * Lets a shortened run (`isSmall`) pass if it was inconclusive only because it had too few commands or faults. The search
 * as a whole must still have enough of both.
 *
 * A search cannot pass if its results list a nemesis that never injected a fault. A short run may not get to every
 * nemesis. So if it injected any fault, its result omits the unused nemeses, except those that the user has `named`.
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
