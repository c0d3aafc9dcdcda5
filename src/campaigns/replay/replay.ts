/** `replay`: runs a saved run or a script again. A simulated run repeats step for step. */
import { traitsOf } from '../../core/environment-traits.ts';
import { HarnessError, UsageError } from '../../core/errors.ts';
import type { RunReport } from '../../report/run-report.ts';
import { checkSeedRepeated } from '../../run/judge/coverage/script-coverage.ts';
import { type RunPlan, type Test, hasFixedFaults, scriptIn } from '../../run/plan/plan.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { hasFailedBefore } from '../../run/script/recorded-failure.ts';
import { ScriptRecorder } from '../../run/script/recorder.ts';
import { type Observer, note } from '../events.ts';
import { GracePeriod } from '../grace-period.ts';
import type { ReplayOptions } from '../options.ts';
import { savingSettings } from '../run-test.ts';
import { requireFile } from '../writable.ts';
import { dependsOnClockReads } from './clock-seed.ts';
import type { SavedCore } from './debug.ts';
import { writeScript } from './record-script.ts';
import type { RealReplay, RealReplayEvent } from './replay-real.ts';
import { type SavedRun, findOriginal, readRecorded, resolveSaved } from '../saved-runs/saved-run.ts';
import { type Retries, retryScript } from '../trials/retries.ts';
import { findRace, readRace } from '../trials/race-script.ts';
import { withOwnNemeses } from '../trials/candidate.ts';
import { scriptedPlan } from '../trials/edits.ts';
import { runTrial } from '../trial.ts';

export type ReplayEvent =
  | RealReplayEvent
  /** A simulated run was replayed to its end. */
  | {
      readonly type: 'simulated';
      readonly test: Test;
      readonly report: RunReport;
      readonly retries: Retries | null;
      /**
       * Whether the replay differs from the recorded run, and the program seems to seed its random numbers from the
       * clock (see clock-seed.ts).
       */
      readonly isSeededByClock: boolean;
    }
  | { readonly type: 'recorded'; readonly file: string }
  | ({ readonly type: 'stopped' } & SavedCore);

export type ReplayResult = { readonly kind: 'run'; readonly run: FinishedRun } | RealReplay;

/**
 * Whether `replay` reports one run's verdict, as it does for a simulated run or for a script without `--repeat`.
 * Otherwise it reports how many of its attempts reproduced the failure.
 */
export const hasOneResult = (plan: RunPlan, repeat: number): boolean =>
  traitsOf(plan.environment).isDeterministic || (scriptIn(plan) !== undefined && repeat === 1);

/**
 * Replaces the plan of a run by the script of its failed race, if it has one. A simulated run repeats exactly, so it keeps
 * its plan unless `--set` has changed the store.
 */
export function withOnlyRace(saved: SavedRun, isChanged: boolean): SavedRun {
  const { plan, report } = saved;
  const isSeed = (isChanged || !traitsOf(plan.environment).isDeterministic) && scriptIn(plan) === undefined;
  const recorded = isSeed && report?.commandTally?.isRace === true ? readRecorded(saved) : undefined;
  const script = recorded && readRace(plan, recorded);
  return script ? { ...saved, plan: withOwnNemeses(scriptedPlan(plan, { ...plan, script })) } : saved;
}

export async function replay(
  original: SavedRun,
  options: ReplayOptions,
  observer: Observer<ReplayEvent>,
  signal: AbortSignal,
): Promise<ReplayResult> {
  const { repeat = 1, record, bug } = options;
  const saved = { ...original, plan: planReplay(original, bug) };
  const isDebugged =
    (options.step ?? options.at ?? options.break ?? options.node) !== undefined || options.last === true;
  const debug = isDebugged ? await import('./debug.ts') : undefined;
  debug?.checkDebugOptions(saved, options);
  if (!traitsOf(saved.plan.environment).isDeterministic) {
    if (record !== undefined)
      throw new UsageError(
        `Only a simulated run can be recorded, and ${saved.path} ran on real nodes. Remove --record.`,
      );
    const { replayOnRealNodes, replayRealScript } = await import('./replay-real.ts');
    return hasOneResult(saved.plan, repeat)
      ? { kind: 'run', run: await replayRealScript(saved, options, observer, signal) }
      : await replayOnRealNodes(saved, options, observer, signal);
  }
  if (repeat > 1) note(observer, `A simulated run repeats exactly, so it is replayed once instead of ${repeat} times.`);
  if (record !== undefined) requireFile(record, '--record');
  const { test, finished } = await replaySimulation(
    { saved, hasFailed: hasFailedBefore(original.plan) && findRace(original.plan) === undefined, record },
    observer,
    signal,
  );
  if (debug !== undefined && !signal.aborted)
    observer.emit({ type: 'stopped', ...(await debug.saveCore(test, finished, options, signal)) });
  return { kind: 'run', run: finished };
}

/**
 * Returns the plan to replay. `bug` is the value of `--bug`. If it removes the planted bug, the plan still keeps the
 * options that the bug had set.
 */
export function planReplay(saved: SavedRun, bug: string | undefined): RunPlan {
  const { plan, report } = saved;
  if (bug === 'none' && plan.bug !== null) return { ...plan, bug: null, shrunk: undefined, expectedTrace: undefined };
  if (bug !== undefined && bug !== 'none' && bug !== plan.bug)
    throw new UsageError(`A replay can only turn the planted bug off, with --bug none; got "${bug}".`);
  if (report !== null && !hasFixedFaults(plan)) return { ...plan, expectedTrace: findExpectedTrace(plan, report) };
  return plan.shrunk === undefined ? plan : { ...plan, shrunk: { ...plan.shrunk, from: findOriginal(saved) } };
}

/**
 * Returns the trace hash that the replay of a seed must reproduce in order to pass. After a code change, the seed may
 * take other steps, and a pass would then not show a fix. Returns undefined if the saved run passed cleanly, because
 * there is then nothing to reproduce.
 */
function findExpectedTrace(plan: RunPlan, { outcome, excuses, coverage, trace }: RunReport): string | undefined {
  if (outcome.exitCode === 1) return trace?.hash;
  const isUndecided = outcome.exitCode === 2 && coverage.some(({ name, met }) => name === 'whole run' && met);
  return plan.expectedTrace ?? (isUndecided || excuses !== undefined ? trace?.hash : undefined);
}

interface Simulated {
  readonly saved: SavedRun;
  /** Whether to retry with other timings if the script passes. False for a race, which has its own repetitions. */
  readonly hasFailed: boolean;
  readonly record: string | undefined;
}

/**
 * Replays a simulated run. If its script has failed before but does not fail this time, also tries variations of the
 * script, because the bug may remain with a different timing (see trials/retries.ts).
 */
async function replaySimulation(
  { saved, hasFailed, record }: Simulated,
  observer: Observer<ReplayEvent>,
  signal: AbortSignal,
): Promise<{ readonly test: Test; readonly finished: FinishedRun }> {
  const test = resolveSaved(saved);
  using grace = new GracePeriod(signal, test.system);
  const runPlan = async (plan: RunPlan) => {
    const recorder = record === undefined ? undefined : new ScriptRecorder(plan);
    const saving = { ...savingSettings(saved), environment: grace.cuttingOff, recorder, signal };
    return { plan, recorder, finished: await runTrial({ ...saving, test: { ...test, plan } }) };
  };
  const exact = await runPlan(test.plan);
  const script = scriptIn(test.plan);
  const { outcome } = exact.finished.report;
  const mustSearch = script !== undefined && hasFailed && outcome.exitCode !== 1 && !signal.aborted;
  if (mustSearch)
    note(observer, 'The script no longer fails. Trying variations of it, in case only the timing has changed.');
  const settings = { environment: grace.cuttingOff, catalogue: saved.catalogue, signal };
  const retries = mustSearch ? await retryScript(test, script, exact.finished.report, settings) : null;
  // A pass does not count if the retries were interrupted. The run is then saved as interrupted.
  const isCutShort = mustSearch && signal.aborted && outcome.exitCode === 0;
  const other = isCutShort ? test.plan : signal.aborted ? undefined : retries?.shown?.plan;
  const { plan, recorder, finished } = other === undefined ? exact : await runPlan(other);
  if (!signal.aborted && retries?.shown?.report.outcome.exitCode === 1 && finished.report.outcome.exitCode !== 1)
    throw new HarnessError(
      `${retries.account} The recording of that run did not fail, so it could not be saved. Find the failure again with harness explore.`,
    );
  await observer.writeReports(finished, 'result');
  const result = { test: { ...test, plan }, finished };
  if (signal.aborted) return result;
  const recorded = saved.report?.trace?.hash ?? saved.plan.shrunk?.trace;
  const hasChanged = recorded !== undefined && recorded !== exact.finished.report.trace?.hash;
  const isSeededByClock =
    hasChanged && test.system.kind === 'program' && (await dependsOnClockReads(test, exact.finished, signal));
  observer.emit({ type: 'simulated', test, report: finished.report, retries, isSeededByClock });
  const hasMissed = outcome.exitCode !== 1 && checkSeedRepeated(plan, finished.report.trace?.hash).length > 0;
  if (record !== undefined && hasMissed)
    note(observer, `${record} was not written, because the saved run did not recur.`);
  else if (record !== undefined && recorder !== undefined) {
    writeScript(record, plan, recorder, finished.report);
    observer.emit({ type: 'recorded', file: record });
  }
  return result;
}
