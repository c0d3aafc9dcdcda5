/**
 * Looks for the failure of a script that no longer fails. A script fixes times and nodes, so it may miss a bug that is still
 * there. The stages are, in order: the script with aligned elections, its scenarios under new seeds, and nearby schedules.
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
import { searchNearby } from './nearby-schedules.ts';
import { type RecipeSettings, describePasses, replayRecipe } from './recipes.ts';

export interface Retries {
  /** The attempt to report in place of the script: one that failed, or a pass if the script missed its roles. */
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
  const aligned =
    alignment && (await recordAttempt(test, settings, script.recipe, new ElectionAlignment(script, plan, alignment)));
  if (aligned?.report.outcome.exitCode === 1)
    return found(aligned, "it did once it was aligned with this build's elections");
  const seeds = script.recipe && (await replayRecipe(plan, script.recipe, settings));
  if (seeds?.failing !== undefined) return found(seeds.failing, 'its scenarios did under a new seed');
  const { failing, passing, tried } = await searchNearby(test, script, settings.environment, settings.signal);
  if (failing !== null)
    return found(
      failing,
      `a nearby schedule did (about ${Number(failing.scale.toPrecision(2))} times the length${failing.swapsNodes ? ', on other nodes' : ''})`,
    );

  const isUnmet = (item: string): boolean => exact.coverage.some(({ name, met }) => name === item && !met);
  const hasMissed = isUnmet(failoverItem) || (aligned !== undefined && isUnmet(scriptItem) && !isUnmet(fixItem));
  const alignedPass = aligned?.report.outcome.exitCode === 0 ? aligned : undefined;
  const shown = hasMissed ? (alignedPass ?? passing ?? seeds?.passing) : undefined;
  const sentences = [
    shown && 'The script itself was inconclusive, so the verdict is that of another attempt.',
    aligned && `With aligned elections, the script ${alignedPass ? 'passed' : 'was inconclusive'}.`,
    seeds && describePasses(seeds),
    `None of ${pluralize(tried, 'nearby schedule')} failed${passing === null && plan.bug === null ? ', but none was conclusive' : ''}.`,
  ];
  return { shown, account: sentences.filter(Boolean).join(' ') };
}
