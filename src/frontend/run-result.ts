/** Builds the result of a command from its verdict and from the run that it saved. */
import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { commandLines } from '../../reports/index.ts';
import { type Judgement, type Result, bareResult } from './result.ts';
import type { CommandRecord } from '../report/run-summary.ts';
import { scriptFile } from '../run/results/stored-plan.ts';
import type { FinishedRun } from '../run/finish.ts';
import { formatRunCommand } from '../campaigns/run-test.ts';

export type ReportedRun = Pick<FinishedRun, 'report' | 'folder'>;

/** `store` is the results folder. In a campaign, the verdict of `run` may differ from `outcome`. */
export function runResult(outcome: Judgement, run: ReportedRun | null, store: string): Result {
  if (run === null) return bareResult(outcome);
  const { report, folder } = run;
  const showsVerdict = report.outcome.exitCode === outcome.exitCode;
  const incidents = outcome.exitCode === 1 ? report.incidents.filter(({ promised }) => promised) : [];
  const locate = (file: string): string | null =>
    folder !== null && existsSync(join(folder.path, file)) ? realpathSync(join(folder.path, file)) : null;
  return {
    ...bareResult(outcome),
    incidents,
    commands: showsVerdict && (outcome.exitCode === 1 || report.commandEvidence?.refusal) ? commandLines(report) : [],
    cause: incidents[0]?.cause ?? null,
    folder: locate('.'),
    report: locate('index.html'),
    script: locate(scriptFile),
    replayCommand: folder !== null && showsVerdict ? formatRunCommand('replay', folder.path, { store }) : null,
  };
}

/** Adds the outputs that could not be saved to the reasons. They turn a pass into an undecided result. */
export function recordedOutcome(outcome: Judgement, { exitCode, gaps = [] }: CommandRecord): Judgement {
  const reasons = gaps.map(({ title, sentence }) => `The ${title} could not be saved: ${sentence}`);
  return exitCode === outcome.exitCode
    ? { ...outcome, reasons: [...outcome.reasons, ...reasons] }
    : { exitCode: 2, headline: 'No failure was found, but the results are incomplete.', reasons };
}
