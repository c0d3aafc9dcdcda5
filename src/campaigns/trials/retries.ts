/**
 * Tries to reproduce a failure whose script no longer fails. A script fixes times and nodes, so it may miss a bug that
 * is still there. The stages are, in order:
 *
 * 1. Run the script again, adjusted to when elections end and which nodes win them (election-alignment.ts).
 * 2. Run the failover scenarios that led to the failure with new seeds (recipes.ts).
 * 3. Run the same faults and calls at other times and on other nodes (nearby-schedules.ts).
 */
import { pluralize } from '../../core/format.ts';
import type { RunReport } from '../../report/run-report.ts';
import { scriptItem } from '../../run/judge/coverage/coverage-item.ts';
import { failoverItem, fixItem } from '../../run/judge/coverage/script-coverage.ts';
import { type Test, paceIn } from '../../run/plan/plan.ts';
import type { Script } from '../../run/plan/script.ts';
import { kindOf } from '../kinds/kind-of.ts';
import { type Attempt, recordAttempt } from './attempt.ts';
import { ElectionAlignment, alignTo } from './election-alignment.ts';
import { type NearbyResult, searchNearby } from './nearby-schedules.ts';
import { type PlaySeed, type RecipeSettings, createSeedPlayer, describePasses, replayRecipe } from './recipes.ts';

export interface Retries {
  /**
   * The run to report instead of the script's own run. It is a retry that failed, if any. It may also be a retry that
   * passed, if the script's own run was inconclusive, for example because its fault missed the leader.
   */
  readonly shown: Attempt | undefined;
  /** Sentences that say what was tried, and with which result. */
  readonly account: string;
}

const found = (shown: Attempt, how: string): Retries => ({
  shown,
  account: `The script itself did not fail, but ${how}.`,
});

/** `exact` is the report of the script's own run. */
export async function retryScript(
  test: Test,
  script: Script,
  exact: RunReport,
  settings: RecipeSettings,
): Promise<Retries> {
  const { plan, system } = test;
  const alignment = alignTo(script.elections, paceIn(plan) ?? kindOf(system).shrinking.pace(test));
  return await tryStages(script, exact, {
    align: async () =>
      alignment && (await recordAttempt(test, settings, script, new ElectionAlignment(script, plan, alignment))),
    playSeed: createSeedPlayer(plan, script, settings),
    searchNearby: () => searchNearby(test, script, settings.environment, settings.signal),
  });
}

interface Stages {
  /** Returns undefined if the script has no elections. */
  readonly align: () => Promise<Attempt | undefined>;
  readonly playSeed: PlaySeed;
  readonly searchNearby: () => Promise<NearbyResult>;
}

/** Runs the stages until one fails. */
export async function tryStages(script: Script, exact: RunReport, stages: Stages): Promise<Retries> {
  const aligned = await stages.align();
  if (aligned?.report.outcome.exitCode === 1)
    return found(aligned, "it failed when aligned with this build's elections");
  const seeds = script.recipe && (await replayRecipe(script.recipe, stages.playSeed));
  if (seeds?.failing !== undefined) return found(seeds.failing, 'its scenarios failed under a new seed');
  const { failing, passing, tried } = await stages.searchNearby();
  if (failing !== null)
    return found(
      failing,
      `a nearby schedule failed (about ${Number(failing.scale.toPrecision(2))} times the length${failing.swapsNodes ? ', on other nodes' : ''})`,
    );

  const isUnmet = (item: string): boolean => exact.coverage.some(({ name, met }) => name === item && !met);
  const hasMissed = isUnmet(failoverItem) || (aligned !== undefined && isUnmet(scriptItem) && !isUnmet(fixItem));
  const alignedPass = aligned?.report.outcome.exitCode === 0 ? aligned : undefined;
  const shown = hasMissed ? (alignedPass ?? passing ?? seeds?.passing) : undefined;
  const source = alignedPass ? 'the aligned run' : passing ? 'a nearby schedule' : 'its scenarios';
  const sentences = [
    shown && `The script itself was inconclusive, so the verdict comes from ${source}.`,
    aligned && `With aligned elections, the script ${alignedPass ? 'passed' : 'was inconclusive'}.`,
    seeds && describePasses(seeds),
    `None of ${pluralize(tried, 'nearby schedule')} failed${passing === null && exact.plan.bug === null ? ', but none was conclusive' : ''}.`,
    seeds?.passing === undefined && 'That does not prove a fix, so search again with harness explore.',
  ];
  return { shown, account: sentences.filter(Boolean).join(' ') };
}
