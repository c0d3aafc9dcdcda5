/** `harness replay` on real nodes: injects the faults of a saved run again, and counts how often its failure recurs. */
import { pluralize } from '../../core/format.ts';
import type { FinishedRun } from '../../run/run.ts';
import type { RunOutcome } from '../../report/run-report.ts';
import { type Failure, describeFailure, findFailure, showsFailure } from '../../campaigns/shrink/failure.ts';
import { withSchedule } from '../../campaigns/shrink/fault-schedule.ts';
import { formatRunCommand, showRun } from '../execution/run-test.ts';
import type { FlagValues } from '../flag-values.ts';
import { type Terminal, interruptible } from '../terminal.ts';
import { describeTargets, displayPath, openEnvironment, readFaultSchedule, rerun, scheduleFile } from './real-runs.ts';
import type { SavedRun } from './saved-run.ts';
import type { Result } from '../../api/result.ts';
import { type ReportedRun, runResult } from '../results/run-result.ts';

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
  readonly failure: Failure | null;
  readonly requested: number;
  readonly recurred: number;
  readonly runs: readonly ReplayedRun[];
  readonly exitCode: RunOutcome['exitCode'];
  readonly headline: string;
}

export async function replayOnRealNodes(
  saved: SavedRun,
  count: number,
  flags: FlagValues,
  terminal: Terminal,
): Promise<Result> {
  const json = flags['json'] === true;
  const print = json ? terminal.note : terminal.print;
  const schedule = readFaultSchedule(saved);
  const plan = withSchedule(saved.plan, schedule, scheduleFile(saved));
  const failure = saved.report && findFailure(saved.report);
  const faults = pluralize(schedule.faults.length, 'fault');
  print(`Replaying ${displayPath(saved)} on real nodes (${plan.environment}): ${faults}, seed ${plan.seed}.`);
  for (const line of describeTargets(schedule)) print(line);
  if (failure !== null) print(`Looking for ${describeFailure(failure)}.`);
  const runs: ReplayedRun[] = [];
  const firstByExitCode = new Map<number, ReportedRun>();
  // Print the full summary only if there is a single run. With several runs, the reports are only saved.
  const output = { ...terminal, print: count === 1 && !json ? terminal.print : () => {} };
  await interruptible(terminal, async (signal) => {
    const chosen = await openEnvironment(saved, flags, terminal, signal);
    while (runs.length < count && !signal.aborted) {
      const finished = await rerun({ saved, chosen, plan, resultsFolder: saved.store }, signal).catch(
        (error: unknown) => (signal.aborted ? null : Promise.reject(error)),
      );
      if (finished === null) return;
      await showRun({ terminal: output, reports: saved.reports, json: false }, finished);
      if (finished.saveError !== null) terminal.note(`The run could not be saved: ${finished.saveError}`);
      // An interrupted run did not inject all faults, so it counts only if it failed anyway.
      if (signal.aborted && finished.report.outcome.exitCode !== 1) return;
      const replayed = toReplayedRun(finished, failure);
      runs.push(replayed);
      const { report, folder } = finished;
      if (!firstByExitCode.has(report.outcome.exitCode))
        firstByExitCode.set(report.outcome.exitCode, { report, folder });
      if (count > 1) print(`Run ${runs.length} of ${count}: ${describeRun(replayed, failure)}`);
    }
  });
  const summary = summarizeReplay(runs, count, failure);
  terminal.print(json ? JSON.stringify(summary, null, 2) : summary.headline);
  if (summary.recurred > 0 && saved.plan.shrunk === undefined && !json)
    print(`To find the faults that it needs: ${formatRunCommand('shrink', displayPath(saved), saved)}`);
  const shown = firstByExitCode.get(summary.exitCode) ?? null;
  return runResult({ ...summary, reasons: shown?.report.outcome.reasons ?? [] }, shown, saved.store);
}

const toReplayedRun = ({ report, folder }: FinishedRun, failure: Failure | null): ReplayedRun => ({
  folder: folder?.path ?? null,
  recurred: failure !== null && showsFailure(report, failure),
  outcome: report.outcome,
});

function describeRun({ folder, recurred, outcome }: ReplayedRun, failure: Failure | null): string {
  const where = folder === null ? '' : ` (${folder})`;
  if (recurred) return `the failure recurred${where}`;
  if (outcome.exitCode === 0) return `passed${where}`;
  if (outcome.exitCode === 2) return `undecided${where}. ${outcome.reasons[0] ?? outcome.headline}`;
  return `${failure === null ? 'failed' : 'another failure'}${where}. ${outcome.headline}`;
}

export function summarizeReplay(
  runs: readonly ReplayedRun[],
  requested: number,
  failure: Failure | null,
): ReplaySummary {
  const countExits = (code: number): number => runs.filter(({ outcome }) => outcome.exitCode === code).length;
  const [failed, undecided] = [countExits(1), countExits(2)];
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
