/**
 * Defines the settings and results of shrinking. Also runs the smallest script one last time, to save it with its reports.
 */
import type { HistoryEvent } from 'knossos-ts';
import { formatRunSize } from '../../../reports/shrinkage.ts';
import { Interruption } from '../../core/errors.ts';
import { MachineError } from '../../core/machine-error.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { RunSize } from '../../report/shrinkage.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { resolve } from '../../run/plan/expand.ts';
import type { RunPlan } from '../../run/plan/plan.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import { formatRunCommand, savingSettings } from '../run-test.ts';
import type { SeedPool } from '../seeds/seed-pool.ts';
import type { SessionSettings, ShrinkSession } from './shrink-session.ts';
import type { RunSettings } from '../../run/settings.ts';
import { type Trial, runTrial } from '../trial.ts';
import type { FailureId } from '../../report/failure-id.ts';

export interface ShrinkSettings extends SessionSettings {
  readonly plan: RunPlan;
  readonly failure: FailureId;
  /** The name of the original run in the results folder. */
  readonly from: string | null;
  /** The report of the original run, if it has one. */
  readonly original?: Pick<RunReport, 'trace' | 'counts' | 'faults'> | null;
  /**
   * The report and history of the original run. Set only for workloads such as `commands`, whose calls can be rerun in
   * order without their exact times.
   */
  readonly recorded?: { readonly report: RunReport; readonly history: readonly HistoryEvent[] } | undefined;
  readonly pool: Pick<SeedPool, 'trialRunners'>;
  /** The value of `--pull`, for a run in containers. */
  readonly pull?: string | undefined;
}

export type ShrinkRunResult =
  /** Shrinking succeeded. The reports of the shrunk run have not been written yet. */
  | { readonly kind: 'shrunk'; readonly run: FinishedRun }
  /**
   * Shrinking found a smaller script, but could not finish the run that writes its reports. The cause is an interruption,
   * the time limit or `error`. `folder` contains only the script.
   */
  | {
      readonly kind: 'script';
      readonly folder: RunFolder;
      readonly size: RunSize | undefined;
      readonly error: string | null;
    }
  /** The failure did not recur when the original run was repeated. */
  | { readonly kind: 'gone' }
  /**
   * The shrunk run did not fail again, because the simulation cannot repeat this system exactly. `reason` explains that to
   * the user in full sentences.
   */
  | { readonly kind: 'unrepeatable'; readonly reason: string }
  /** Shrinking was interrupted or ran out of time before it had reproduced the failure. */
  | { readonly kind: 'unfinished' };

export const unconfirmed = 'Its failure has not been confirmed with the full waiting times.';

/**
 * Runs the shrunk plan, and saves it with its results in a new folder. If the run is cut short, the folder has only the
 * script, and the result has the kind `script`.
 */
export async function runShrunk(
  settings: ShrinkSettings,
  session: ShrinkSession,
  plan: RunPlan,
  where: Pick<RunSettings, 'environment' | 'signal'>,
): Promise<Trial | (ShrinkRunResult & { readonly kind: 'script' })> {
  const test = resolve(plan, settings.catalogue);
  const folder = session.save(plan);
  try {
    const finished = await runTrial({
      ...savingSettings(settings),
      ...(folder ? { folder } : { resultsFolder: null }),
      test,
      expects: settings.failure,
      ...where,
    });
    where.signal.throwIfAborted();
    return { ...finished, saveError: finished.saveError ?? session.saveError };
  } catch (error) {
    if (folder === null || !(error instanceof Interruption || error instanceof MachineError || where.signal.aborted))
      throw error;
    const doubt = plan.shrunk?.trace === undefined ? unconfirmed : null;
    return {
      kind: 'script',
      folder,
      size: plan.shrunk?.after,
      error: error instanceof MachineError ? error.message : doubt,
    };
  }
}

/**
 * Returns the message for a shrunk script that was saved without a report, with the commands that replay it or shrink it
 * further.
 */
export const describeScript = ({ folder, size, error }: ShrinkRunResult & { kind: 'script' }, store: string): string =>
  `The smallest failing run so far${size === undefined ? '' : ` (${formatRunSize(size)})`} was saved without a report.${error === null ? '' : ` ${error}`}
  To write one: ${formatRunCommand('replay', folder.path, { store })}
  To continue:  ${formatRunCommand('shrink', folder.path, { store })}`;
