/** `harness shrink` on real nodes: removes faults and idle time while the failure recurs, and saves the smallest run. */
import { readdirSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { formatDuration } from '../../core/time-format.ts';
import { invariant } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { inSeconds, seconds } from '../../core/time.ts';
import { defaultCheckLimits } from '../../run/judge/model-reports.ts';
import { repeatCommand } from '../../run/plan/command.ts';
import { readRecording } from '../../run/results/read-run.ts';
import { createRunFolder } from '../../run/results/run-folders.ts';
import { formatStoredPlan } from '../../run/results/stored-plan.ts';
import { type FinishedRun, finish } from '../../run/run.ts';
import type { RunSize, Shrinkage } from '../../report/shrinkage.ts';
import { describeFailure } from '../../campaigns/shrink/failure.ts';
import { findFailureTime, measureRealRun } from '../../campaigns/shrink/real-trial.ts';
import { type ShrunkSchedule, shrinkSchedule } from '../../campaigns/shrink/schedule-search.ts';
import { customResultsFolder, formatRunCommand, showRun } from '../execution/run-test.ts';
import type { FlagValues } from '../flag-values.ts';
import { linkShrunkRun } from '../results/update-verdict.ts';
import { programName } from '../program.ts';
import { type Terminal, interruptible } from '../terminal.ts';
import { describeTargets, displayPath, openEnvironment, readFaultSchedule } from './real-runs.ts';
import { type FailedRun, nameInStore } from './saved-run.ts';
import { describeNextSteps } from './shrink-advice.ts';
import { Trials, estimateOverhead } from './shrink-trials.ts';

/** The default time limit: `seconds`, or the time that `runs` runs of the original length take, whichever is longer. */
const defaultLimit = { seconds: 600, runs: 20 };

const interruptionMessage = 'Interrupted: stopping the nodes, then saving the smallest failing run so far.';

/** `givenLimit` is in seconds. Resolves to the exit code: 1 if a shrunk run was saved, and 2 otherwise. */
export async function shrinkOnRealNodes(
  original: FailedRun,
  givenLimit: number | undefined,
  flags: FlagValues,
  terminal: Terminal,
): Promise<number> {
  const { plan, report, failure } = original;
  const { note } = terminal;
  const json = flags['json'] === true;
  const schedule = readFaultSchedule(original);
  const { failedAt, before } = examine(original);
  const runSeconds = inSeconds(plan.timeLimit) + estimateOverhead(report);
  const timeLimit = givenLimit ?? Math.max(defaultLimit.seconds, Math.ceil(defaultLimit.runs * runSeconds));
  const faults = pluralize(schedule.faults.length, 'fault');
  note(
    `Shrinking ${displayPath(original)} on real nodes (${plan.environment}): ${describeFailure(failure)}, ${faults}.`,
  );
  note(describeTimeLimit(timeLimit, runSeconds));
  for (const line of describeTargets(schedule)) note(line);
  const work = async (signal: AbortSignal): Promise<number> => {
    const chosen = await openEnvironment(original, flags, terminal, signal);
    using trials = new Trials({ original, chosen, timeLimit, note, signal });
    const shrunk = await shrinkSchedule(schedule, failedAt, (candidate, purpose) => trials.run(candidate, purpose));
    if (shrunk === null) {
      const headline = describeNoResult(trials.count, signal.aborted);
      const outcome = { kind: 'inconclusive', exitCode: 2, headline, reasons: [] };
      terminal.print(json ? JSON.stringify({ outcome, shrunk: null }, null, 2) : headline);
      return outcome.exitCode;
    }
    const saved = await save(original, shrunk.run, toShrinkage(original, before, shrunk));
    await showRun({ terminal, reports: original.reports, json }, saved);
    linkShrunkRun(original.store, saved, note);
    const replay = `${formatRunCommand('replay', saved.folder?.path ?? '', original)} --repeat 10`;
    const evidence = describeEvidence(shrunk);
    const lines = [
      ...describeNextSteps(saved, original.store),
      ...(evidence.length === 0 ? [] : [evidence.join(terminal.verbose === true ? '\n' : ' ')]),
      `To measure how often the shrunk run fails: ${replay}`,
    ];
    (json ? note : terminal.print)(lines.join('\n'));
    return saved.report.outcome.exitCode;
  };
  return await interruptible({ note }, work, interruptionMessage);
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
  const [limit, each] = [formatDuration(seconds(timeLimit)), formatDuration(seconds(runSeconds))];
  const runs = pluralize(Math.floor(timeLimit / runSeconds), 'run');
  return `Time limit: ${limit} (--time-limit), enough for about ${runs} of ${each}, or more as the runs get shorter.`;
}

function describeNoResult(count: number, isInterrupted: boolean): string {
  if (isInterrupted) return 'Interrupted before the failure recurred, so nothing was saved.';
  if (count === 0) return 'No run fit into the time limit, so nothing was saved. Raise --time-limit.';
  return `The failure did not recur in ${pluralize(count, 'run')}, so nothing was saved. Raise --time-limit to try more runs.`;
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
  const schedule = tried.schedule && { ...tried.schedule, file: join(folder.path, 'schedule.json') };
  const test = { ...recording.test, plan: { ...tried, schedule, shrunk } };
  const store = customResultsFolder(original);
  const command = repeatCommand(test, program, store);
  folder.write(
    'test.json',
    formatStoredPlan({ schema: 1, startedAt, versions, command, plan: test.plan }, folder.path),
  );
  const { setup } = trial.report.durations;
  const moved = { ...recording, test, name: folder.name, setup, customResultsFolder: store };
  return await finish(moved, defaultCheckLimits, folder);
}

/** Lists the run counts that show why each fault in `neededFaults` is needed. */
function describeEvidence({ run, recurrence, faults }: ShrunkSchedule<FinishedRun>): readonly string[] {
  const { failures, runs } = recurrence;
  const repeats =
    runs === 0 ? [] : [`When the shrunk run was repeated, it failed in ${failures} of ${pluralize(runs, 'run')}.`];
  const tested = run.report.faults.slice(0, faults.length).map(({ nemesis, targets }, index) => {
    const { passesWithout = 0, isNeeded = false } = faults[index] ?? {};
    if (passesWithout === 0) return `Not tested: ${nemesis} ${targets}.`;
    const passes = `${pluralize(passesWithout, 'run')} without it passed`;
    return isNeeded
      ? `Needed: ${nemesis} ${targets}; ${passes}.`
      : `Not shown to be needed: ${nemesis} ${targets}; ${passes}, which may be chance.`;
  });
  return [...repeats, ...tested];
}
