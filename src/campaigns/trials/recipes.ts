/**
 * Checks whether a bug is fixed by running its recipe with new seeds. A recipe lists the failover scenarios, such as
 * cutting off the leader, that led to the failure. This module also estimates the chance that the bug remains although
 * all seeds passed.
 */
import { formatCount, pluralize } from '../../core/format.ts';
import { seconds } from '../../core/time.ts';
import { type FailureId, distinctSymptoms } from '../../report/failure-id.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { resolveToRun } from '../../run/plan/expand.ts';
import { type RunPlan, paceIn, scriptIn } from '../../run/plan/plan.ts';
import { type Recipe, type Script, faultsIn } from '../../run/plan/script.ts';
import { type Attempt, type AttemptSettings, recordAttempt } from './attempt.ts';
import type { FailedTrial } from './candidate.ts';
import { measureWork } from './work.ts';
import { invariant } from '../../core/errors.ts';
import { maxMissChance, missChance, repeat } from './repeats.ts';

export interface RecipeSettings extends AttemptSettings {
  readonly catalogue: Catalogue;
}

/**
 * The limits for running a recipe: the first seed, the maximum number of seeds, and the maximum work (see work.ts).
 * `measure` finds the failure rate on the build with the bug. A later replay uses different seeds.
 */
const budgets = {
  measure: { first: 5_000, seeds: 16, work: 120 },
  replay: { first: 6_000, seeds: 60, work: 240 },
  replayWithoutRate: { first: 6_000, seeds: 8, work: 60 },
};

/**
 * Returns the recipe of a failed run: the scenarios of `--fault-pattern failovers` that had started before the failure
 * showed. If there are none, as in the run of a script, returns that script's recipe, if any.
 */
export function toRecipe(plan: RunPlan, failure: FailureId, { scenarios, visibleAt }: FailedTrial): Recipe | undefined {
  const { nemeses, concurrency, timeLimit, liveness } = plan;
  const played = scenarios.filter(({ startedAt }) => startedAt <= (visibleAt ?? Infinity));
  if (played.length === 0) return scriptIn(plan)?.recipe;
  return { failure: toKind(failure), plan: { nemeses, concurrency, timeLimit, liveness }, scenarios: played };
}

/** Returns the fields of an identity by which the failure of another seed is compared with it. */
function toKind(failure: FailureId): Recipe['failure'] {
  if (failure.kind === 'violation') return { kind: failure.kind, claim: failure.claim };
  invariant(failure.kind === 'finding', () => 'a case of a sweep has no recipe');
  return { kind: failure.kind, finding: failure.finding, ...(failure.error !== undefined && { error: failure.error }) };
}

interface PlayedSeed extends Attempt {
  readonly work: number;
}

/** Plays the scenarios under one seed. Returns null if the run was interrupted. */
export type PlaySeed = (recipe: Recipe, seed: number) => Promise<PlayedSeed | null>;

export const createSeedPlayer =
  (plan: RunPlan, script: Script, settings: RecipeSettings): PlaySeed =>
  async (recipe, seed) => {
    const { environment, catalogue, signal } = settings;
    const pattern = { kind: 'failovers', pace: paceIn(plan) ?? seconds(1), scenarios: recipe.scenarios } as const;
    const drawn = { ...plan, ...recipe.plan, pattern, seed, shrunk: undefined };
    const test = resolveToRun(drawn, { ...environment, reason: '' }, catalogue);
    const attempt = signal.aborted
      ? null
      : await recordAttempt(test, { ...settings, expects: recipe.failure, depth: 'kind' }, script);
    if (attempt === null || signal.aborted) return null;
    const kinds = new Set(attempt.report.faults.flatMap(({ kind, proof }) => (proof.held ? kind : [])));
    const hasAllFaults = faultsIn(script).every(({ fault }) => kinds.has(fault.kind));
    const isEmpty = attempt.verdict === 'passed' && (!hasAllFaults || attempt.report.counts.ok === 0);
    return {
      ...attempt,
      ...(isEmpty && { verdict: 'undecided' }),
      work: measureWork(test.system.kind, attempt.report),
    };
  };

/** Returns a function that plays the next seed, or returns null once the budget has ended. */
function withinBudget(recipe: Recipe, play: PlaySeed, budget: typeof budgets.measure) {
  let work = 0;
  return async (index: number): Promise<PlayedSeed | null> => {
    const played = index < budget.seeds && work < budget.work ? await play(recipe, budget.first + index) : null;
    work += played?.work ?? 0;
    return played;
  };
}

export interface MeasuredRecipe {
  readonly recipe: Recipe;
  /**
   * The symptoms of the seeds that failed. One bug may show as a stale read in one seed, and as a lost write in
   * another.
   */
  readonly symptoms: readonly FailureId[];
}

/** Measures how often the scenarios fail. A seed with another failure, or without a verdict, does not count. */
export async function measureRate(recipe: Recipe, play: PlaySeed): Promise<MeasuredRecipe> {
  const symptoms: FailureId[] = [];
  const next = withinBudget(recipe, play, budgets.measure);
  const playAndCollect = async (index: number): Promise<PlayedSeed | null> => {
    const played = await next(index);
    if (played?.verdict === 'recurred') symptoms.push(...(played.report.symptoms ?? []));
    return played;
  };
  const { counts } = await repeat(playAndCollect, () => false);
  const rate = { seeds: counts.passed + counts.recurred, failures: counts.recurred };
  return { recipe: { ...recipe, rate: rate.seeds === 0 ? undefined : rate }, symptoms: distinctSymptoms(symptoms) };
}

export interface RecipeResult extends Pick<Recipe, 'rate'> {
  readonly passes: number;
  /** The number of seeds that failed in another way than the recorded run. */
  readonly otherFailures: number;
  /**
   * A seed that reproduced the recorded failure. If none did, but more seeds failed in another way than passed, this is
   * the first seed that failed.
   */
  readonly failing?: Attempt | undefined;
  /**
   * A seed that passed. Set only if so many seeds passed that a build with the bug would do so with a probability below
   * 1%.
   */
  readonly passing?: Attempt;
}

/** Runs seeds until one fails, until enough have passed, or until the budget ends. */
export async function replayRecipe(recipe: Recipe, play: PlaySeed): Promise<RecipeResult> {
  const { rate } = recipe;
  const budget = (rate?.failures ?? 0) === 0 ? budgets.replayWithoutRate : budgets.replay;
  const isRuledOut = (passes: number): boolean => findMissChance({ passes, rate }) < maxMissChance;
  const next = withinBudget(recipe, play, budget);
  const { counts, first, last } = await repeat(next, ({ recurred, passed }) => recurred > 0 || isRuledOut(passed));
  const result = { passes: counts.passed, otherFailures: counts['other-failure'], rate };
  if (first.recurred !== undefined) return { ...result, failing: first.recurred };
  if (last !== undefined && isRuledOut(result.passes)) return { ...result, passing: last };
  return result.otherFailures > result.passes ? { ...result, failing: first['other-failure'] } : result;
}

const findMissChance = ({ passes, rate }: Pick<RecipeResult, 'passes' | 'rate'>): number =>
  rate === undefined ? 1 : missChance({ runs: rate.seeds, failures: rate.failures }, passes);

/**
 * Describes how many seeds passed, and how strongly that suggests a fix. Call it only if no seed had the recorded
 * failure.
 */
export function describePasses(result: RecipeResult): string {
  const { passes, otherFailures } = result;
  const others = ` ${pluralize(otherFailures, 'seed')} failed in another way; look for that failure with harness explore.`;
  return `${pluralize(passes, 'seed')} of its scenarios passed; ${compareWithRate(result)}.${otherFailures === 0 ? '' : others}`;
}

function compareWithRate(result: RecipeResult): string {
  const { rate } = result;
  const chance = findMissChance(result);
  if (rate === undefined) return 'how often they failed on the buggy build is not known';
  if (rate.failures === 0)
    return `that shows little, because the buggy build also passed all ${formatCount(rate.seeds)}`;
  const before = `the buggy build failed ${formatCount(rate.failures)} of ${formatCount(rate.seeds)}`;
  return chance < maxMissChance
    ? `${before}, so the chance of missing the bug is below 1%`
    : `${before}, and the budget ended with a ${Math.ceil(100 * chance)}% chance of missing the bug`;
}
