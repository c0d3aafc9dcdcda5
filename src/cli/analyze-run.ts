/** Checks a run of the store again, and shows it as `test` does. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError, messageOf } from '../core/errors.ts';
import { ordinaryLimits } from '../harness/judge/model-reports.ts';
import { toUsageError } from '../harness/results/history-errors.ts';
import { readRecording } from '../harness/results/recorded.ts';
import { finish } from '../harness/run.ts';
import type { RunFolder } from '../harness/results/store.ts';
import type { RunReport } from '../report/run-report.ts';
import { catalogue as own } from './catalogue.ts';
import { configuredAgain } from './configuration.ts';
import { historyFileFlags } from './bare-flags.ts';
import { readRunSource } from '../harness/results/stored-plan.ts';
import { type Texts, textOf } from './flags.ts';
import { correctRow } from './judged-again.ts';
import { programName } from './program.ts';
import type { Terminal } from './terminal.ts';
import { showRun } from './test-command.ts';

export async function analyzeRun(path: string, flags: Texts, terminal: Terminal): Promise<number> {
  const unused = Object.keys(historyFileFlags).find((flag) => flags[flag] !== undefined);
  if (unused !== undefined && existsSync(path))
    throw new UsageError(
      `--${unused} works with a bare history file only. Leave it out: ${path} is a run, whose plan says how to check it.`,
    );
  const { catalogue, reports, source } = await configuredAgain(readRunSource(path), own, textOf(flags, 'config'));
  const { recording, folder } = readRecording(path, catalogue, programName(), source);
  if (recording.torn) terminal.note('Warning: the last line of the history is incomplete and was ignored.');
  try {
    const finished = await finish(recording, ordinaryLimits, folder);
    await showRun({ terminal, reports, json: flags['json'] === true }, finished);
    correctList(folder, finished.report, terminal.note);
    return finished.report.outcome.exitCode;
  } catch (error) {
    throw toUsageError(join(path, 'history.jsonl'), error);
  }
}

/** A store that cannot be written to must not cost the verdict. */
function correctList(folder: RunFolder, report: RunReport, note: Terminal['note']): void {
  try {
    correctRow(folder, report);
  } catch (error) {
    note(`Warning: the list of the store still shows the earlier verdict: ${messageOf(error)}`);
  }
}
