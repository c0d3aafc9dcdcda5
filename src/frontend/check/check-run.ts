/** Rechecks a saved run and prints the result as `harness test` does. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Result } from '../result.ts';
import { programName } from '../../campaigns/installation.ts';
import { defaultResultsFolder } from '../../campaigns/options.ts';
import { customResultsFolder } from '../../campaigns/run-test.ts';
import { catalogue as own } from '../../catalogue/built-in.ts';
import { loadSavedDefinitions } from '../../catalogue/configuration.ts';
import { resolveToCheck } from '../../catalogue/resolve-store.ts';
import { UsageError, messageOf } from '../../core/errors.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { Recording } from '../../run/facts/recording.ts';
import { defaultCheckLimits } from '../../run/judge/models/model-reports.ts';
import { quote } from '../../run/plan/command.ts';
import { withClaim } from '../../run/plan/expand.ts';
import { toUsageError } from '../../run/results/history-errors.ts';
import { readRecording } from '../../run/results/read-run.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import { peekPlan } from '../../run/results/stored-plan.ts';
import { type FinishedRun, finish } from '../../run/finish.ts';
import { type CheckArguments, historyFileFlags, maelstromFlags, listGiven } from '../options/check-flags.ts';
import { updateVerdict } from '../records/update-verdict.ts';
import { showRun } from '../run-reports.ts';
import { runResult } from '../run-result.ts';
import type { Terminal } from '../terminal.ts';
import { readReport } from '../../run/results/read-report.ts';

export async function checkRun(path: string, options: CheckArguments, terminal: Terminal): Promise<Result> {
  if (options.html !== undefined && existsSync(path))
    throw new UsageError(
      `--html applies only to a history file. Remove it: ${path} is a run, and its page is index.html.`,
    );
  const unused = listGiven({ ...historyFileFlags, ...maelstromFlags }, options)[0];
  if (unused !== undefined && existsSync(path))
    throw new UsageError(
      `--${unused} applies only to a history file, but ${path} is a run. Remove the flag.${unused.startsWith('model') ? ' For a run, --verbose shows all models, and --claim MODEL enforces one.' : ''}`,
    );
  const plan = peekPlan(path) ?? { system: '', source: null };
  const resolveOrigin = resolveToCheck(Object.values(readReport(path)?.services ?? {}));
  const { catalogue, config, source } = await loadSavedDefinitions(plan, own, options.config, resolveOrigin);
  const { recording, folder } = readRecording(path, catalogue, programName(), source);
  if (recording.torn) terminal.note('Warning: the last line of the history is incomplete and was ignored.');
  try {
    const store = options.store ?? defaultResultsFolder;
    const saved = { ...recording, customResultsFolder: customResultsFolder({ store }) };
    const { claim } = options;
    const finished = await (claim === undefined
      ? finish(saved, defaultCheckLimits, folder)
      : judgeByClaim(saved, folder, claim, options));
    await showRun(
      { terminal, reports: claim === undefined ? config.reports : [], json: options.json === true },
      finished,
    );
    if (claim === undefined) updateResultsIndex(folder, finished.report, terminal.note);
    return runResult(finished.report.outcome, finished, store);
  } catch (error) {
    throw toUsageError(join(path, 'history.jsonl'), error);
  }
}

/** Judges the run by another model. Reads the logs in its folder, but changes none of its files. */
async function judgeByClaim(
  recording: Recording,
  folder: RunFolder,
  claim: string,
  { config }: CheckArguments,
): Promise<FinishedRun> {
  if (recording.test.workload.hasRaces === true)
    throw new UsageError(
      'A run of races cannot be checked against another claim, because it records only the serial orders that its own claim needs. Run the test again with --claim.',
    );
  const test = withClaim(recording.test, claim);
  const { report, ...finished } = await finish({ ...recording, test }, defaultCheckLimits, { ...folder, write() {} });
  const command = `${programName()} check ${quote(folder.path || '.')} --claim ${quote(claim)}${config === undefined ? '' : ` --config ${quote(config)}`}`;
  return { ...finished, report: { ...report, command, files: [] }, folder: null };
}

/**
 * Updates the run's verdict in the results index. An error only causes a warning, so that a read-only results folder
 * does not affect the verdict.
 */
function updateResultsIndex(folder: RunFolder, report: RunReport, note: Terminal['note']): void {
  try {
    updateVerdict(folder, report);
  } catch (error) {
    note(`Warning: the results index still shows the earlier verdict: ${messageOf(error)}`);
  }
}
