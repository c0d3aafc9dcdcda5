/** `shrink`: reduces a failed run to a smaller run with the same kind of failure. */
import { traitsOf } from '../../core/environment-traits.ts';
import { UsageError } from '../../core/errors.ts';
import { quote } from '../../run/plan/command.ts';
import type { Observer } from '../events.ts';
import { programName } from '../installation.ts';
import type { ShrinkOptions } from '../options.ts';
import { type FailedRun, type SavedRun, hasTimedOwnFaults } from '../saved-runs/saved-run.ts';
import { findFailure, requireShrinkable } from '../trials/failure.ts';
import type { ShrinkResult } from './shrink-result.ts';

/** Aborting the signal saves the smallest failing run so far. */
export async function shrink(
  saved: SavedRun,
  options: ShrinkOptions,
  observer: Observer,
  signal: AbortSignal,
): Promise<ShrinkResult> {
  const isReal = !traitsOf(saved.plan.environment).isDeterministic;
  // Only a simulated run has a script, from which single commands can be removed.
  if (isReal && !hasTimedOwnFaults(saved))
    return await (await import('./shrink-real.ts')).shrinkOnRealNodes(requireFailure(saved), options, observer, signal);
  // A script file has no results, so its failure is found by running it.
  const failure = saved.report === null && !isReal ? null : requireFailure(saved).failure;
  const { shrinkSimulatedRun } = await import('./shrink-simulated.ts');
  return await shrinkSimulatedRun(saved, failure, options, observer, signal);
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
