/**
 * Implements `harness shrink` for the runs that can be turned into an editable script: simulated runs, script files, and
 * runs of the workload `commands` in any environment.
 */
import { availableParallelism } from 'node:os';
import { traitsOf } from '../../core/environment-traits.ts';
import { formatDuration } from '../../core/time-format.ts';
import { seconds } from '../../core/time.ts';
import { resolve } from '../../run/plan/expand.ts';
import { scriptIn } from '../../run/plan/plan.ts';
import { type Observer, note } from '../events.ts';
import { GracePeriod } from '../grace-period.ts';
import { programName } from '../installation.ts';
import { kindOf } from '../kinds/kind-of.ts';
import type { ShrinkOptions } from '../options.ts';
import { reopenEnvironment } from '../reopen-environment.ts';
import { displayPath } from '../saved-runs/real-runs.ts';
import { type SavedRun, findOriginal, nameInStore, readRecorded, resolveSaved } from '../saved-runs/saved-run.ts';
import { formatRunCommand, savingSettings } from '../run-test.ts';
import { SeedPool } from '../seeds/seed-pool.ts';
import { describeFailure } from '../trials/failure.ts';
import { repeatUntilFailure } from '../trials/real-script.ts';
import { shrinkingOf } from './load-shrinking.ts';
import { describeScript } from './saved-result.ts';
import { type ShrinkResult, giveUp } from './shrink-result.ts';
import { shrinkRun } from './shrink-run.ts';
import { runTrial } from '../trial.ts';
import type { FailureId } from '../../report/failure-id.ts';
import { findFailure } from '../../run/facts/failure-identity.ts';

/**
 * Shrinks a saved run or a script file. `known` is the failure according to the saved report. If it is null, the function
 * first repeats the run to see how it fails.
 */
export async function shrinkSavedRun(
  saved: SavedRun,
  known: FailureId | null,
  { for: timeLimit, jobs = availableParallelism(), pull }: ShrinkOptions,
  observer: Observer,
  signal: AbortSignal,
): Promise<ShrinkResult> {
  const { catalogue, store } = saved;
  const path = displayPath(saved);
  const isReal = !traitsOf(saved.plan.environment).isDeterministic;
  const test = isReal && scriptIn(saved.plan) === undefined ? resolve(saved.plan, catalogue) : resolveSaved(saved);
  const { plan } = test;
  const start = performance.now();
  const deadline = timeLimit === undefined ? undefined : AbortSignal.timeout(Math.ceil(1000 * timeLimit));
  const replay = `To see its current result: ${formatRunCommand('replay', path, saved)}`;
  const interrupted = 'Interrupted before the run had been repeated, so nothing was saved.';
  const tooSlow = 'Repeating the run takes too long, so nothing was saved. Raise --for.';
  using grace = new GracePeriod(signal, test.system, deadline);
  const repeat = async () => {
    const unsaved = { ...savingSettings(saved), resultsFolder: null, test, signal };
    if (!isReal) return await runTrial({ ...unsaved, environment: grace.cuttingOff });
    const limited = AbortSignal.any([signal, ...(deadline === undefined ? [] : [deadline])]);
    const { environment } = await reopenEnvironment(saved, { pull }, observer, signal);
    return (await repeatUntilFailure(plan, () => runTrial({ ...unsaved, environment, signal: limited }))).shown;
  };
  const repeated = known === null ? await repeat() : undefined;
  const failure = repeated === undefined ? known : findFailure(repeated.report);
  if (signal.aborted) return giveUp(interrupted);
  if (grace.isOver || (failure === null && deadline?.aborted === true)) return giveUp(tooSlow);
  if (failure === null) return giveUp(`${path} does not fail, so there is nothing to shrink. ${replay}`);
  const limit = timeLimit === undefined ? '' : ` for up to ${formatDuration(seconds(timeLimit))}`;
  note(observer, `Shrinking ${path}${limit}: ${describeFailure(failure)}.`);
  await using pool = new SeedPool(plan.environmentReason, jobs);
  // If the input is already a shrunk run, link the result to the original run, not to the input.
  const from = plan.shrunk === undefined ? nameInStore(saved) : findOriginal(saved);
  const budget = timeLimit === undefined ? 'shrink' : Math.max(0.001, timeLimit - (performance.now() - start) / 1000);
  const recorded = shrinkingOf(test).isSequence ? (repeated ?? readRecorded(saved)) : undefined;
  const result = await shrinkRun(
    { plan, failure, from, original: saved.report, recorded, catalogue, store, pool, pull, budget, observer },
    signal,
  );
  if (result.kind === 'gone' && isReal && recorded?.report.commandTally?.needsTiming === true)
    return giveUp(
      `${path} needs a fault in the middle of a command, which only a simulation can repeat. To search there, repeat the original command line with explore in place of test, and without --env.`,
    );
  if (result.kind === 'gone' && isReal)
    return giveUp(
      `The commands and faults of ${path} did not show ${describeFailure(failure)} again, so it probably depends on their timing. To search for it in simulation, which repeats the timing exactly, use ${programName()} explore.`,
    );
  if (result.kind === 'gone')
    return giveUp(
      `${path} no longer shows ${describeFailure(failure)}, so there is nothing to shrink. The ${kindOf(test.system).changeable} may have changed since that run. ${replay}`,
    );
  if (result.kind === 'unrepeatable') return giveUp(result.reason);
  if (result.kind === 'unfinished') return giveUp(signal.aborted ? interrupted : tooSlow);
  if (result.kind === 'script')
    return giveUp(describeScript(result, store), {
      kind: failure.kind === 'violation' ? 'violated' : 'finding',
      exitCode: 1,
    });
  await observer.writeReports(result.run, 'result');
  return result;
}
