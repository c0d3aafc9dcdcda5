/** Plays the scenarios of a failure under new seeds, and says how much it shows if those seeds pass. */
import { formatCount, pluralize } from '../../core/format.ts';
import { seconds } from '../../core/time.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { resolveToRun } from '../../run/plan/expand.ts';
import { type RunPlan, paceIn, scriptIn } from '../../run/plan/plan.ts';
import type { Recipe } from '../../run/plan/script.ts';
import { type Attempt, type AttemptSettings, recordAttempt } from './attempt.ts';
import { type Failure, nameFailure, nameFailures } from './failure.ts';
import type { FailedTrial } from './trial.ts';
import { measureWork } from './work.ts';

export interface RecipeSettings extends AttemptSettings {
  readonly catalogue: Catalogue;
}

/** The first seed, the most seeds, and the most work (see work.ts). A replay avoids the seeds that measured the rate. */
const budgets = {
  measure: { first: 5_000, seeds: 16, work: 120 },
  replay: { first: 6_000, seeds: 60, work: 240 },
  replayWithoutRate: { first: 6_000, seeds: 8, work: 60 },
};
const maxMissChance = 0.01;

/** Returns the recipe of a run of `--fault-pattern failovers`. A script keeps the recipe that it has. */
export function toRecipe(plan: RunPlan, failure: Failure, { scenarios, visibleAt }: FailedTrial): Recipe | undefined {
  const { nemeses, concurrency, timeLimit, liveness } = plan;
  const played = scenarios.filter(({ startedAt }) => startedAt <= (visibleAt ?? Infinity));
  if (played.length === 0) return scriptIn(plan)?.recipe;
  return { failure: nameFailure(failure), plan: { nemeses, concurrency, timeLimit, liveness }, scenarios: played };
}

/** Yields the seeds that have the recipe's failure or pass. A seed with another failure, or without a verdict, is skipped. */
async function* playSeeds(plan: RunPlan, recipe: Recipe, budget: typeof budgets.measure, settings: RecipeSettings) {
  const { environment, catalogue, signal } = settings;
  const pattern = { kind: 'failovers', pace: paceIn(plan) ?? seconds(1), scenarios: recipe.scenarios } as const;
  for (let [seed, work] = [budget.first, 0]; seed < budget.first + budget.seeds && work < budget.work; seed++) {
    const drawn = { ...plan, ...recipe.plan, pattern, seed, shrunk: undefined };
    const test = resolveToRun(drawn, { ...environment, reason: '' }, catalogue);
    const attempt = await recordAttempt(test, settings);
    if (signal.aborted) return;
    work += measureWork(test.system.kind, attempt.report);
    const hasFailed = nameFailures(attempt.report).includes(recipe.failure);
    if (hasFailed || hasPassed(attempt.report)) yield { attempt, hasFailed };
  }
}

/** A few scenarios leave little time without faults, and need not use every nemesis, so those coverage goals do not apply. */
const hasPassed = ({ outcome, reasonData, coverage, counts }: RunReport): boolean =>
  outcome.exitCode === 0 ||
  (outcome.kind === 'inconclusive' &&
    reasonData?.[0]?.kind === 'coverage' &&
    counts.ok > 0 &&
    coverage.every(({ met, f, name }) => met || f !== undefined || name === 'faults happened'));

/** Measures how often the scenarios fail. Returns undefined if they never do, because the bug may already be fixed. */
export async function measureRate(plan: RunPlan, recipe: Recipe, settings: RecipeSettings): Promise<Recipe['rate']> {
  const rate = { seeds: 0, failures: 0 };
  for await (const { hasFailed } of playSeeds(plan, recipe, budgets.measure, settings)) {
    rate.seeds++;
    rate.failures += Number(hasFailed);
  }
  return rate.failures === 0 ? undefined : rate;
}

export interface RecipeResult extends Pick<Recipe, 'rate'> {
  readonly passes: number;
  readonly failing?: Attempt;
  readonly passing?: Attempt | undefined;
}

/** Runs seeds until one fails, until a build with the bug would hardly have passed them all, or until the budget ends. */
export async function replayRecipe(plan: RunPlan, recipe: Recipe, settings: RecipeSettings): Promise<RecipeResult> {
  let result: RecipeResult = { passes: 0, rate: recipe.rate };
  const budget = recipe.rate === undefined ? budgets.replayWithoutRate : budgets.replay;
  for await (const { attempt, hasFailed } of playSeeds(plan, recipe, budget, settings)) {
    if (hasFailed) return { ...result, failing: attempt };
    result = { ...result, passes: result.passes + 1, passing: result.passing ?? attempt };
    if (missChance(result) < maxMissChance) break;
  }
  return result;
}

/**
 * The chance that the build with the bug would pass this many seeds in a row. It is beta-binomial with a uniform prior, so
 * a rate from few seeds needs more passes.
 */
function missChance({ passes, rate }: RecipeResult): number {
  if (rate === undefined) return 1;
  const factors = Array.from(
    { length: passes },
    (_, done) => (rate.seeds - rate.failures + 1 + done) / (rate.seeds + 2 + done),
  );
  return factors.reduce((product, factor) => product * factor, 1);
}

/** Says what the seeds show, if none has failed. */
export function describePasses(result: RecipeResult): string {
  const [{ passes, rate }, chance] = [result, missChance(result)];
  const passed = `${pluralize(passes, 'seed')} of its scenarios passed`;
  if (rate === undefined) return `${passed}; how often they failed on the buggy build is not known.`;
  const miss =
    chance < maxMissChance
      ? 'so a miss has a chance below 1%'
      : `and the budget ended while a miss still had a chance of ${Math.ceil(100 * chance)}%`;
  return `${passed}; the buggy build failed ${formatCount(rate.failures)} of ${formatCount(rate.seeds)}, ${miss}.`;
}
