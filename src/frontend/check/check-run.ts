/** Rechecks a saved run and prints the result as `harness test` does. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Result } from '../result.ts';
import { programName } from '../../campaigns/installation.ts';
import { defaultResultsFolder } from '../../campaigns/options.ts';
import { customResultsFolder } from '../../campaigns/run-test.ts';
import { catalogue as own } from '../../catalogue/built-in.ts';
import { readReport } from '../../campaigns/saved-runs/saved-run.ts';
import { loadSavedDefinitions } from '../../catalogue/configuration.ts';
import { resolveToCheck } from '../../catalogue/resolve-store.ts';
import { UsageError, messageOf } from '../../core/errors.ts';
import type { RunReport } from '../../report/run-report.ts';
import { defaultCheckLimits } from '../../run/judge/models/model-reports.ts';
import { toUsageError } from '../../run/results/history-errors.ts';
import { readRecording } from '../../run/results/read-run.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import { peekPlan } from '../../run/results/stored-plan.ts';
import { finish } from '../../run/finish.ts';
import { type CheckArguments, historyFileFlags, maelstromFlags, listGiven } from '../options/check-flags.ts';
import { updateVerdict } from '../records/update-verdict.ts';
import { showRun } from '../run-reports.ts';
import { runResult } from '../run-result.ts';
import type { Terminal } from '../terminal.ts';

export async function checkRun(path: string, options: CheckArguments, terminal: Terminal): Promise<Result> {
  if (options.html !== undefined && existsSync(path))
    throw new UsageError(
      `--html applies only to a history file. Remove it: ${path} is a run, and its page is index.html.`,
    );
  const unused = listGiven({ ...historyFileFlags, ...maelstromFlags }, options)[0];
  if (unused !== undefined && existsSync(path))
    throw new UsageError(
      `--${unused} applies only to a history file. Remove it: ${path} is a run, and its plan determines how it is checked.`,
    );
  const plan = peekPlan(path) ?? { system: '', source: null };
  const resolveOrigin = resolveToCheck(Object.values(readReport(path)?.services ?? {}));
  const { catalogue, config, source } = await loadSavedDefinitions(plan, own, options.config, resolveOrigin);
  const { recording, folder } = readRecording(path, catalogue, programName(), source);
  if (recording.torn) terminal.note('Warning: the last line of the history is incomplete and was ignored.');
  try {
    const store = options.store ?? defaultResultsFolder;
    const finished = await finish(
      { ...recording, customResultsFolder: customResultsFolder({ store }) },
      defaultCheckLimits,
      folder,
    );
    await showRun({ terminal, reports: config.reports, json: options.json === true }, finished);
    updateResultsIndex(folder, finished.report, terminal.note);
    return runResult(finished.report.outcome, finished, store);
  } catch (error) {
    throw toUsageError(join(path, 'history.jsonl'), error);
  }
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
