/** `shrink` on real nodes: removes faults and idle time while the failure recurs, and saves the smallest run. */
import { readdirSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { invariant } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { formatDuration } from '../../core/time-format.ts';
import { inSeconds, seconds } from '../../core/time.ts';
import type { RunSize, Shrinkage } from '../../report/shrinkage.ts';
import { defaultCheckLimits } from '../../run/judge/models/model-reports.ts';
import { repeatCommand } from '../../run/plan/command.ts';
import { readRecording } from '../../run/results/read-run.ts';
import { createRunFolder } from '../../run/results/run-folders.ts';
import { formatStoredPlan } from '../../run/results/stored-plan.ts';
import { type FinishedRun, finish } from '../../run/finish.ts';
import { type Observer, note } from '../events.ts';
import { programName } from '../installation.ts';
import type { ShrinkOptions } from '../options.ts';
import { describeTargets, displayPath, readFaultSchedule } from '../saved-runs/real-runs.ts';
import { reopenEnvironment } from '../reopen-environment.ts';
import { type FailedRun, nameInStore } from '../saved-runs/saved-run.ts';
import { customResultsFolder } from '../run-test.ts';
import { describeFailure } from '../trials/failure.ts';
import { findFailureTime, measureRealRun } from './real-size.ts';
import { type ShrunkSchedule, shrinkSchedule } from './schedule-search.ts';
import { type ShrinkResult, giveUp } from './shrink-result.ts';
import { ScheduleTrials, estimateOverhead } from './shrink-trials.ts';

/** The default time limit: `seconds`, or the time that `runs` runs of the original length take, whichever is longer. */
const defaultLimit = { seconds: 600, runs: 20 };

export async function shrinkOnRealNodes(
  original: FailedRun,
  options: ShrinkOptions,
  observer: Observer,
  signal: AbortSignal,
): Promise<ShrinkResult> {
  const { plan, report, failure } = original;
  const schedule = readFaultSchedule(original);
  const { failedAt, before } = examine(original);
  const runSeconds = inSeconds(plan.timeLimit) + estimateOverhead(report);
  const timeLimit = options.for ?? Math.max(defaultLimit.seconds, Math.ceil(defaultLimit.runs * runSeconds));
  const faults = pluralize(schedule.faults.length, 'fault');
  note(
    observer,
    `Shrinking ${displayPath(original)} on real nodes (${plan.environment}): ${describeFailure(failure)}, ${faults}.`,
  );
  note(observer, describeTimeLimit(timeLimit, runSeconds));
  for (const line of describeTargets(schedule)) note(observer, line);
  const chosen = await reopenEnvironment(original, options, observer, signal);
  using trials = new ScheduleTrials({ original, chosen, timeLimit, observer, signal });
  const shrunk = await shrinkSchedule(schedule, failedAt, (candidate, purpose) => trials.run(candidate, purpose));
  if (shrunk === null) return giveUp(describeNoResult(trials.count, signal.aborted));
  const run = await save(original, shrunk.run, toShrinkage(original, before, shrunk));
  await observer.writeReports(run, 'result');
  return { kind: 'shrunk', run, evidence: shrunk };
}

/**
 * Examines the history of the original run. This is a separate function so that the history can be garbage collected
 * during the search.
 */
function examine({ folder, catalogue, report, failure, plan }: FailedRun): { failedAt: number; before: RunSize } {
  const { recording } = readRecording(folder, catalogue, programName(), plan.source ?? undefined);
  const checked = { report, history: recording.events };
  return { failedAt: findFailureTime(checked, failure), before: measureRealRun(checked) };
}

function describeTimeLimit(timeLimit: number, runSeconds: number): string {
  const limit = formatDuration(seconds(timeLimit));
  const each = formatDuration(seconds(runSeconds));
  const runs = pluralize(Math.floor(timeLimit / runSeconds), 'run');
  return `Time limit: ${limit} (--for), enough for about ${runs} of ${each}, or more as the runs get shorter.`;
}

function describeNoResult(count: number, isInterrupted: boolean): string {
  if (isInterrupted) return 'Interrupted before the failure recurred, so nothing was saved.';
  if (count === 0) return 'No run fit into the time limit, so nothing was saved. Raise --for.';
  return `The failure did not recur in ${pluralize(count, 'run')}, so nothing was saved. Raise --for to try more runs.`;
}

function toShrinkage(original: FailedRun, before: RunSize, shrunk: ShrunkSchedule<FinishedRun>): Shrinkage {
  const { run, faults, isFinished } = shrunk;
  // Scheduled faults are numbered from 1, in the order in which they start.
  const neededFaults = faults.flatMap(({ isNeeded }, index) => (isNeeded ? [index + 1] : []));
  return {
    from: nameInStore(original),
    before,
    after: measureRealRun(run),
    // Shrinking never removes liveness-phase faults one by one, so a run with such faults is not known to be minimal.
    isComplete: isFinished && neededFaults.length === run.report.faults.length,
    neededFaults,
    neededDisturbances: [],
  };
}

/** Moves a trial into the results folder, and analyzes it again as a shrunk run. */
async function save(original: FailedRun, trial: FinishedRun, shrunk: Shrinkage): Promise<FinishedRun> {
  invariant(trial.folder !== null, () => 'a trial that could not be saved was accepted');
  const { path: from, name } = trial.folder;
  const { recording } = readRecording(from, original.catalogue, programName(), original.plan.source ?? undefined);
  const { startedAt, versions, program } = recording;
  const folder = createRunFolder(original.store, dirname(name), new Date(startedAt), '');
  for (const entry of readdirSync(from)) renameSync(join(from, entry), join(folder.path, entry));
  const { plan: tried } = recording.test;
  const file = join(folder.path, 'schedule.json');
  const pattern =
    tried.pattern.kind === 'schedule'
      ? { ...tried.pattern, schedule: { ...tried.pattern.schedule, file } }
      : tried.pattern;
  const test = { ...recording.test, plan: { ...tried, pattern, shrunk } };
  const store = customResultsFolder(original);
  const command = repeatCommand(test, program, store);
  folder.write('test.json', formatStoredPlan({ startedAt, versions, command, plan: test.plan }, folder.path));
  const { setup } = trial.report.durations;
  const moved = { ...recording, test, name: folder.name, setup, customResultsFolder: store };
  return await finish(moved, defaultCheckLimits, folder);
}
