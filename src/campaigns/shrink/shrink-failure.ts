/**
 * Shrinks the first failure that `explore`, `sweep` or a cell of `matrix` has found. The verdict is already known by then.
 */
import { join } from 'node:path';
import { summarizeShrunkRun } from '../../../reports/rows/summary.ts';
import { messageOf } from '../../core/errors.ts';
import type { ShrunkSummary } from '../../report/run-summary.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { resolve } from '../../run/plan/expand.ts';
import { scriptIn } from '../../run/plan/plan.ts';
import { reportShrunkCase } from '../cases/bug-report.ts';
import { note } from '../events.ts';
import { copyFailureFile } from '../failure-file.ts';
import { type Setup, formatRunCommand } from '../run-test.ts';
import { type SeedResult, isRepeatedBy } from '../seed-result.ts';
import { shrinkingOf } from './load-shrinking.ts';
import { type ShrinkSettings, describeScript } from './saved-result.ts';
import { shrinkRun } from './shrink-run.ts';
import { findFailure } from '../../run/facts/failure-identity.ts';

export interface FoundFailure extends Pick<ShrinkSettings, 'plan' | 'pool' | 'budget'> {
  /** The name of the failure in messages, such as `seed 7`. */
  readonly name: string;
  /** The result of the seed's first run, on which the verdict is based. */
  readonly result: SeedResult;
  /** The saved run of that seed. */
  readonly run: FinishedRun;
}

export interface ShrunkFailure {
  readonly run: FinishedRun;
  readonly summary: ShrunkSummary;
}

/** Returns null if there is no shrunk run. It never rejects, so that an error cannot affect the verdict. */
export async function shrinkFailure(
  setup: Setup,
  { name, result, run: { report, folder, history }, ...settings }: FoundFailure,
  signal: AbortSignal,
): Promise<ShrunkFailure | null> {
  const { catalogue, store, observer, keepData } = setup;
  const failure = findFailure(report);
  // Check that the saved run repeated the first run, unless it is a script. A network sweep may save a run as a script,
  // which gives the same history but different simulation steps, so the check would wrongly fail.
  const isRepeated = scriptIn(settings.plan) !== undefined || isRepeatedBy(result, report);
  const isRepeatable = isRepeated && result.isNondeterministic !== true;
  if (signal.aborted || failure === null || folder === null) return null;
  // `result.place` is set if a sweep found the failure. A sweep injects its fault at one exact disk call or message, so
  // rerunning the commands in order, without their times, would not reproduce it.
  const isSequence = result.place === undefined && shrinkingOf(resolve(settings.plan, catalogue)).isSequence;
  if (!isRepeatable && !isSequence) return null;
  const recorded = isSequence ? { report, history } : undefined;
  const giveUp = (reason: string): null => {
    note(observer, `Could not shrink ${name}. ${reason}`);
    return null;
  };
  note(observer, `Shrinking ${name} (Ctrl-C keeps the smallest run so far; --no-shrink skips this).`);
  try {
    const shrunk = await shrinkRun(
      { ...settings, failure, from: folder.name, original: report, recorded, catalogue, store, keepData, observer },
      signal,
    );
    if (shrunk.kind === 'gone') return giveUp('Its failure did not recur when it was replayed as a script.');
    if (shrunk.kind === 'unrepeatable') return giveUp(shrunk.reason);
    if (shrunk.kind === 'unfinished')
      return giveUp(
        `${signal.aborted ? 'Shrinking was interrupted' : 'There was not enough time'}. To try again: ${formatRunCommand('shrink', folder.path, setup)}`,
      );
    if (shrunk.kind === 'script') {
      note(observer, describeScript(shrunk, store));
      return null;
    }
    const { run } = shrunk;
    const summary = run.folder === null ? undefined : summarizeShrunkRun(run.report, run.folder.name);
    if (summary === undefined) return giveUp(run.saveError ?? 'The shrunk run could not be saved.');
    copyFailureFile(folder.path, join(store, summary.folder));
    // The bug report comes first, so that the page can link to it.
    if (result.place !== undefined) await reportShrunkCase(setup, run, signal);
    await observer.writeReports(run, 'shrunk');
    return { run, summary };
  } catch (error) {
    return giveUp(messageOf(error));
  }
}
