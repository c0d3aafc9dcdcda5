/** `harness shrink`: reduces a failed run to a smaller run with the same kind of failure. */
import { UsageError } from '../../core/errors.ts';
import { quote } from '../../run/plan/command.ts';
import { findFailure, requireShrinkable } from '../../campaigns/shrink/failure.ts';
import { type FlagValues, readSeconds, readString } from '../flag-values.ts';
import { programName } from '../program.ts';
import type { Terminal } from '../terminal.ts';
import { type FailedRun, type SavedRun, openSavedRun } from './saved-run.ts';

export async function shrinkCommand(flags: FlagValues, terminal: Terminal): Promise<number> {
  const timeLimit = readTimeLimit(flags);
  const saved = await openSavedRun(flags);
  if (saved.plan.environment !== 'sim')
    return await (
      await import('./shrink-real.ts')
    ).shrinkOnRealNodes(requireFailure(saved), timeLimit, flags, terminal);
  // A script file has no results, so its failure is found by running it.
  const failure = saved.report === null ? null : requireFailure(saved).failure;
  return await (await import('./shrink-simulated.ts')).shrinkSimulatedRun(saved, failure, timeLimit, flags, terminal);
}

const maxTimeLimit = 86_400;

/** Returns the time limit in seconds, or undefined for the default of the run's environment. */
function readTimeLimit(flags: FlagValues): number | undefined {
  const seconds = readSeconds(flags, 'time-limit');
  if (seconds === undefined || (seconds > 0 && seconds <= maxTimeLimit)) return seconds;
  throw new UsageError(
    `--time-limit must be above 0 and at most ${maxTimeLimit} seconds, for example 5m; got "${readString(flags, 'time-limit')}".`,
  );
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
