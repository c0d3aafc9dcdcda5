/** Rechecks a saved run and prints the result as `harness test` does. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError, messageOf } from '../../core/errors.ts';
import { defaultCheckLimits } from '../../run/judge/model-reports.ts';
import { toUsageError } from '../../run/results/history-errors.ts';
import { readRecording } from '../../run/results/read-run.ts';
import { finish } from '../../run/run.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import type { RunReport } from '../../report/run-report.ts';
import { catalogue as own } from '../catalogue.ts';
import { configureForSavedRun } from '../configuration.ts';
import { historyFileFlags, maelstromFlags } from './check-flags.ts';
import { readRunSource } from '../../run/results/stored-plan.ts';
import { type FlagValues, defaultResultsFolder, readString } from '../flag-values.ts';
import { updateVerdict } from '../results/update-verdict.ts';
import { programName } from '../program.ts';
import type { Terminal } from '../terminal.ts';
import { customResultsFolder, showRun } from '../execution/run-test.ts';
import type { Result } from '../../api/result.ts';
import { runResult } from '../results/run-result.ts';

export async function checkRun(path: string, flags: FlagValues, terminal: Terminal): Promise<Result> {
  if (flags['html'] !== undefined && existsSync(path))
    throw new UsageError(
      `--html applies only to a history file. Remove it: ${path} is a run, and its page is index.html.`,
    );
  const unused = Object.keys({ ...historyFileFlags, ...maelstromFlags }).find((flag) => flags[flag] !== undefined);
  if (unused !== undefined && existsSync(path))
    throw new UsageError(
      `--${unused} applies only to a history file. Remove it: ${path} is a run, and its plan determines how it is checked.`,
    );
  const { catalogue, reports, source } = await configureForSavedRun(
    readRunSource(path),
    own,
    readString(flags, 'config'),
  );
  const { recording, folder } = readRecording(path, catalogue, programName(), source);
  if (recording.torn) terminal.note('Warning: the last line of the history is incomplete and was ignored.');
  try {
    const store = readString(flags, 'store') ?? defaultResultsFolder;
    const finished = await finish(
      { ...recording, customResultsFolder: customResultsFolder({ store }) },
      defaultCheckLimits,
      folder,
    );
    await showRun({ terminal, reports, json: flags['json'] === true }, finished);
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
