/**
 * Checks whether a bug is fixed by running its recipe with new seeds. A recipe lists the failover scenarios, such as
 * cutting off the leader, that led to the failure. This module also estimates the chance that the bug remains although
 * all seeds passed.
 */
import { formatCount, pluralize } from '../../core/format.ts';
import { seconds } from '../../core/time.ts';
import { type FailureSymptom, distinctSymptoms } from '../../report/failure-symptom.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { resolveToRun } from '../../run/plan/expand.ts';
import { type RunPlan, paceIn, scriptIn } from '../../run/plan/plan.ts';
import { type Recipe, type Script, faultsIn } from '../../run/plan/script.ts';
import { type Attempt, type AttemptSettings, recordAttempt } from './attempt.ts';
import { type Failure, nameFailure, nameFailures } from './failure.ts';
import type { FailedTrial } from './trial.ts';
import { measureWork } from './work.ts';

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
const maxMissChance = 0.01;

/**
 * Returns the recipe of a failed run: the scenarios of `--fault-pattern failovers` that had started before the failure
 * showed. If there are none, as in the run of a script, returns that script's recipe, if any.
 */
export function toRecipe(plan: RunPlan, failure: Failure, { scenarios, visibleAt }: FailedTrial): Recipe | undefined {
  const { nemeses, concurrency, timeLimit, liveness } = plan;
  const played = scenarios.filter(({ startedAt }) => startedAt <= (visibleAt ?? Infinity));
  if (played.length === 0) return scriptIn(plan)?.recipe;
  return { failure: nameFailure(failure), plan: { nemeses, concurrency, timeLimit, liveness }, scenarios: played };
}

interface PlayedSeed extends Attempt {
  readonly work: number;
  /** Whether every kind of fault in the script has taken effect. */
  readonly hasAllFaults: boolean;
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
    const attempt = signal.aborted ? null : await recordAttempt(test, settings, script);
    if (attempt === null || signal.aborted) return null;
    const kinds = new Set(attempt.report.faults.flatMap(({ kind, proof }) => (proof.held ? kind : [])));
    const hasAllFaults = faultsIn(script).every(({ fault }) => kinds.has(fault.kind));
    return { ...attempt, hasAllFaults, work: measureWork(test.system.kind, attempt.report) };
  };

async function* playSeeds(recipe: Recipe, play: PlaySeed, budget: typeof budgets.measure) {
  for (let seed = budget.first, work = 0; seed < budget.first + budget.seeds && work < budget.work; seed++) {
    const attempt = await play(recipe, seed);
    if (attempt === null) return;
    work += attempt.work;
    yield { attempt, verdict: judgeSeed(attempt, recipe) };
  }
}

function judgeSeed(
  { report, hasAllFaults }: PlayedSeed,
  { failure }: Recipe,
): 'recurred' | 'passed' | 'other-failure' | 'inconclusive' {
  const { outcome, reasonData, coverage, counts } = report;
  if (outcome.exitCode === 1) return nameFailures(report).includes(failure) ? 'recurred' : 'other-failure';
  // The run consists of only a few scenarios, so it may miss two coverage goals and still count as a pass: injecting a
  // fault from every nemesis, and completing every type of operation both with and without faults.
  const isMerelyShort =
    reasonData?.[0]?.kind === 'coverage' &&
    counts.ok > 0 &&
    coverage.every(({ met, f, name }) => met || f !== undefined || name === 'faults happened');
  return hasAllFaults && (outcome.exitCode === 0 || isMerelyShort) ? 'passed' : 'inconclusive';
}

export interface MeasuredRecipe {
  readonly recipe: Recipe;
  /**
   * The symptoms of the seeds that failed. One bug may show as a stale read in one seed, and as a lost write in
   * another.
   */
  readonly symptoms: readonly FailureSymptom[];
}

/** Measures how often the scenarios fail. A seed with another failure, or without a verdict, does not count. */
export async function measureRate(recipe: Recipe, play: PlaySeed): Promise<MeasuredRecipe> {
  const rate = { seeds: 0, failures: 0 };
  const symptoms: FailureSymptom[] = [];
  for await (const { attempt, verdict } of playSeeds(recipe, play, budgets.measure)) {
    if (verdict === 'passed' || verdict === 'recurred') rate.seeds++;
    if (verdict !== 'recurred') continue;
    rate.failures++;
    symptoms.push(...(attempt.report.symptoms ?? []));
  }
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
  const result = { passes: 0, otherFailures: 0, rate: recipe.rate };
  let other: Attempt | undefined;
  const budget = (recipe.rate?.failures ?? 0) === 0 ? budgets.replayWithoutRate : budgets.replay;
  for await (const { attempt, verdict } of playSeeds(recipe, play, budget)) {
    if (verdict === 'recurred') return { ...result, failing: attempt };
    if (verdict === 'other-failure' && result.otherFailures++ === 0) other = attempt;
    if (verdict === 'passed') result.passes++;
    if (missChance(result) < maxMissChance) return { ...result, passing: attempt };
  }
  return result.otherFailures > result.passes ? { ...result, failing: other } : result;
}

/**
 * The chance that the buggy build would pass this many seeds in a row. It is beta-binomial with a uniform prior, so a
 * rate that rests on few seeds needs more passes.
 */
function missChance({ passes, rate }: RecipeResult): number {
  if (rate === undefined) return 1;
  let chance = 1;
  for (let done = 0; done < passes; done++) chance *= (rate.seeds - rate.failures + 1 + done) / (rate.seeds + 2 + done);
  return chance;
}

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
  const chance = missChance(result);
  if (rate === undefined) return 'how often they failed on the buggy build is not known';
  if (rate.failures === 0)
    return `that shows little, because the buggy build also passed all ${formatCount(rate.seeds)}`;
  const before = `the buggy build failed ${formatCount(rate.failures)} of ${formatCount(rate.seeds)}`;
  return chance < maxMissChance
    ? `${before}, so the chance of missing the bug is below 1%`
    : `${before}, and the budget ended with a ${Math.ceil(100 * chance)}% chance of missing the bug`;
}
