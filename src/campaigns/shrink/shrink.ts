/** `shrink`: reduces a failed run to a smaller run with the same kind of failure. */
import { traitsOf } from '../../core/environment-traits.ts';
import { UsageError } from '../../core/errors.ts';
import { quote } from '../../run/plan/command.ts';
import { scriptIn } from '../../run/plan/plan.ts';
import type { Observer } from '../events.ts';
import { programName } from '../installation.ts';
import type { ShrinkOptions } from '../options.ts';
import type { FailedRun, SavedRun } from '../saved-runs/saved-run.ts';
import { requireShrinkable } from '../trials/failure.ts';
import { shrinkingOf } from './load-shrinking.ts';
import type { ShrinkResult } from './shrink-result.ts';
import { findFailure } from '../../run/facts/failure-identity.ts';

/**
 * Whether shrinking can turn the run into a script and edit individual calls. This works for simulated runs, and for
 * workloads such as `commands`. In all other runs, shrinking removes only faults and idle time.
 */
export function shrinksScript({ plan, catalogue }: Pick<SavedRun, 'plan' | 'catalogue'>): boolean {
  const workload = catalogue.workloads[plan.workload];
  return traitsOf(plan.environment).isDeterministic || (workload !== undefined && shrinkingOf({ workload }).isSequence);
}

/** Aborting the signal saves the smallest failing run so far. */
export async function shrink(
  saved: SavedRun,
  options: ShrinkOptions,
  observer: Observer,
  signal: AbortSignal,
): Promise<ShrinkResult> {
  const isReal = !traitsOf(saved.plan.environment).isDeterministic;
  if (!shrinksScript(saved))
    return await (await import('./shrink-real.ts')).shrinkOnRealNodes(requireFailure(saved), options, observer, signal);
  // A script file has no results, so its failure is found by running it.
  const isUnknown = saved.report === null && (!isReal || scriptIn(saved.plan) !== undefined);
  const failure = isUnknown ? null : requireFailure(saved).failure;
  const { shrinkSavedRun } = await import('./shrink-saved.ts');
  return await shrinkSavedRun(saved, failure, options, observer, signal);
}

function requireFailure(saved: SavedRun): FailedRun {
  const { path, report } = saved;
  if (report === null)
    throw new UsageError(
      `${path} has no readable results.json, so its failure is unknown. Check it first: ${programName()} check ${quote(path)}`,
    );
  const failure = findFailure(report);
  if (failure === null)
    throw new UsageError(
      `${path} did not fail, so there is nothing to shrink. To list the failed runs: ${programName()} runs --verdict failed`,
    );
  requireShrinkable(failure, saved.plan);
  return { ...saved, report, failure };
}
