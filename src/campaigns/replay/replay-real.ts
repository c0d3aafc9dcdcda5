/** `replay` on real nodes: injects the faults of a saved run again, and counts how often its failure recurs. */
import { pluralize } from '../../core/format.ts';
import type { RunOutcome } from '../../report/run-report.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { resolve } from '../../run/plan/expand.ts';
import { loadOf } from '../../run/plan/load.ts';
import { type RunPlan, hasFixedFaults, scriptIn } from '../../run/plan/plan.ts';
import { discardRun } from '../../run/results/old-runs.ts';
import { type Repetitions, countNeededPasses, repeatUntilFailure } from '../trials/real-script.ts';
import { unlessAborted } from '../environments.ts';
import { type Observer, note } from '../events.ts';
import type { ReplayOptions } from '../options.ts';
import { type RecordedSchedule, withSchedule } from '../saved-runs/fault-schedule.ts';
import { readFaultSchedule, rerun, scheduleFile } from '../saved-runs/real-runs.ts';
import { reopenEnvironment } from '../reopen-environment.ts';
import { type SavedRun, resolveSaved } from '../saved-runs/saved-run.ts';
import type { Trial } from '../trial.ts';
import { findRace } from '../trials/race-script.ts';
import type { FailureId } from '../../report/failure-id.ts';
import { findFailure } from '../../run/facts/failure-identity.ts';

export interface ReplayedRun {
  /** Null if the run could not be saved. */
  readonly folder: string | null;
  /** Whether the run shows the same kind of failure as the original. */
  readonly recurred: boolean;
  readonly outcome: RunOutcome;
}

/** The output of `--json`. */
export interface ReplaySummary {
  /** The failure of the original run. Null if it did not fail. */
  readonly failure: FailureId | null;
  readonly requested: number;
  readonly recurred: number;
  readonly runs: readonly ReplayedRun[];
  readonly exitCode: RunOutcome['exitCode'];
  readonly headline: string;
}

export type RealReplayEvent =
  | {
      readonly type: 'planned';
      readonly schedule: RecordedSchedule;
      readonly failure: FailureId | null;
      /**
       * True if the replay runs the original seed again. False if it injects the recorded faults at their recorded
       * times.
       */
      readonly repeatsSeed: boolean;
    }
  /** `number` counts from 1. */
  | {
      readonly type: 'replayed';
      readonly number: number;
      readonly run: ReplayedRun;
      readonly failure: FailureId | null;
    };

export interface RealReplay {
  readonly kind: 'real';
  readonly summary: ReplaySummary;
  /** The first run that has the verdict of the summary. */
  readonly shown: Pick<FinishedRun, 'report' | 'folder'> | null;
}

function planFaults(saved: SavedRun, failure: FailureId | null, observer: Observer<RealReplayEvent>): RunPlan {
  const schedule = readFaultSchedule(saved);
  // A workload such as `commands` triggers each fault itself, between its commands. The recorded fault times would not
  // line up with the commands of a new run. So run the same seed again, which picks the same faults.
  const repeatsSeed = !hasFixedFaults(saved.plan) && loadOf(resolve(saved.plan, saved.catalogue)).asksForFaults;
  observer.emit({ type: 'planned', schedule, failure, repeatsSeed });
  return repeatsSeed ? saved.plan : withSchedule(saved.plan, schedule, scheduleFile(saved));
}

export async function replayRealScript(
  saved: SavedRun,
  options: ReplayOptions,
  observer: Observer,
  signal: AbortSignal,
): Promise<FinishedRun> {
  const { plan } = resolveSaved(saved);
  const race = findRace(plan);
  const limit = pluralize(race?.runs ?? countNeededPasses(plan), 'time');
  note(
    observer,
    `Replaying the ${race ? 'race' : 'script'} on real nodes (${plan.environment}) until it fails, at most ${limit}.`,
  );
  const { shown, account } = await repeatRealScript({ ...saved, plan }, options, observer, signal);
  await observer.writeReports(shown, 'result');
  if (account !== undefined) note(observer, account);
  return shown;
}

/**
 * Repeats a script on real nodes until a run fails, or until so many runs have passed that the bug is probably gone.
 * Only the last run stays in the results folder.
 */
export async function repeatRealScript(
  saved: SavedRun,
  options: { readonly pull?: string | undefined },
  observer: Observer,
  signal: AbortSignal,
): Promise<Repetitions> {
  const { plan } = saved;
  const chosen = await reopenEnvironment(saved, options, observer, signal);
  let previous: Trial | undefined;
  const runOnce = async (): Promise<Trial> => {
    if (previous?.folder) discardRun(saved.store, previous.folder);
    return (previous = await rerun({ saved, chosen, plan, resultsFolder: saved.store, observer }, signal));
  };
  return await repeatUntilFailure(plan, runOnce);
}

export async function replayOnRealNodes(
  saved: SavedRun,
  options: ReplayOptions,
  observer: Observer<RealReplayEvent>,
  signal: AbortSignal,
): Promise<RealReplay> {
  const { repeat = 1 } = options;
  const failure = saved.report && findFailure(saved.report);
  const plan = scriptIn(saved.plan) === undefined ? planFaults(saved, failure, observer) : resolveSaved(saved).plan;
  const chosen = await reopenEnvironment(saved, options, observer, signal);
  const runs: ReplayedRun[] = [];
  const firstByExitCode = new Map<number, RealReplay['shown']>();
  while (runs.length < repeat && !signal.aborted) {
    const finished = await unlessAborted(
      rerun({ saved, chosen, plan, resultsFolder: saved.store, observer, expects: failure }, signal),
      signal,
    );
    if (finished === null) break;
    const { report, folder, saveError } = finished;
    await observer.writeReports(finished, 'result');
    if (saveError !== null) note(observer, `The run could not be saved: ${saveError}`);
    // An interrupted run did not inject all faults, so it counts only if it failed anyway.
    if (signal.aborted && report.outcome.exitCode !== 1) break;
    const run = { folder: folder?.path ?? null, recurred: finished.verdict === 'recurred', outcome: report.outcome };
    runs.push(run);
    if (!firstByExitCode.has(report.outcome.exitCode)) firstByExitCode.set(report.outcome.exitCode, { report, folder });
    observer.emit({ type: 'replayed', number: runs.length, run, failure });
  }
  const summary = summarizeReplay(runs, repeat, failure);
  return { kind: 'real', summary, shown: firstByExitCode.get(summary.exitCode) ?? null };
}

export function summarizeReplay(
  runs: readonly ReplayedRun[],
  requested: number,
  failure: FailureId | null,
): ReplaySummary {
  const countExits = (code: number): number => runs.filter(({ outcome }) => outcome.exitCode === code).length;
  const failed = countExits(1);
  const undecided = countExits(2);
  const recurred = runs.filter((run) => run.recurred).length;
  const all = pluralize(runs.length, 'run');
  const counts = [
    failure === null ? `${failed} of ${all} failed.` : `The failure recurred in ${recurred} of ${all}.`,
    ...(failure !== null && failed > recurred ? [`${pluralize(failed - recurred, 'run')} failed in another way.`] : []),
    ...(undecided > 0 ? [`${pluralize(undecided, 'run was', 'runs were')} undecided.`] : []),
  ];
  const isInterrupted = runs.length < requested;
  const headline = [
    ...(runs.length > 0 ? counts : []),
    ...(isInterrupted ? [`Interrupted after ${runs.length} of ${pluralize(requested, 'run')}.`] : []),
  ].join(' ');
  const exitCode = failed > 0 ? 1 : undecided > 0 || isInterrupted ? 2 : 0;
  return { failure, requested, recurred, runs, exitCode, headline };
}
