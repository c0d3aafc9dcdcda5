/**
 * Saves one run of a search or a sweep in the results folder. If a worker recorded the run in a temporary folder, this
 * module moves the recording. Otherwise it repeats the run to produce the files.
 */
import { HarnessError, Interruption, messageOf } from '../../core/errors.ts';
import type { FinishedRun } from '../../run/finish.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import { savePlan } from '../../run/run-files.ts';
import { withBugReport } from '../cases/bug-report.ts';
import { scheduleIn } from '../cases/baseline.ts';
import type { RunRole } from '../events.ts';
import type { GracePeriod } from '../grace-period.ts';
import { type Setup, planTest, runTest, saveSymptoms, savingSettings } from '../run-test.ts';
import { type SeedResult, isFailing, isRunaway } from '../seed-result.ts';
import type { FirstRuns } from './first-runs.ts';
import { weigh } from '../../run/judge/evidence.ts';

export interface SavedSeed {
  /** The result of the seed's first run, on which the verdict is based. */
  readonly result: SeedResult;
  /** Null if the seed could not be rerun. */
  readonly run: FinishedRun | null;
  /** Why the run folder is missing or incomplete; null if it is complete. */
  readonly error: string | null;
  /**
   * Set if `run` was recorded during the search. The seed was then not rerun, so its failure has been seen only once.
   */
  readonly isFirstRun?: true;
  /** Set if the rerun was interrupted or failed. The folder has the plan of the run, but no report. */
  readonly unfinished?: RunFolder;
}

export interface RunToSave {
  readonly result: SeedResult;
  readonly request: PlanRequest;
  /** The run folder that `saveOnlyPlan` has created. Undefined if that failed. */
  readonly folder: RunFolder | undefined;
  readonly role?: RunRole;
  readonly firstRuns?: FirstRuns | undefined;
}

/** Writes the plan into a new folder at once, so that the run can be replayed even if the command is killed. */
export const saveOnlyPlan = (setup: Setup, request: PlanRequest): RunFolder =>
  savePlan(setup.store, { ...savingSettings(setup), test: planTest({ ...setup, request }, request.seed) });

/** Never rejects. An error is returned with the result, so that it does not keep other runs from being saved. */
export async function saveRun(setup: Setup, one: RunToSave, grace: GracePeriod): Promise<SavedSeed> {
  const { result, request, folder, firstRuns, role = 'seed' } = one;
  try {
    const recorded = folder && firstRuns?.moveInto(folder, result, planTest({ ...setup, request }, request.seed));
    // Only a simulated run can be repeated. The plan of any other run still lets the user try it again.
    if (recorded == null && result.trace === null)
      return { result, run: null, error: null, ...(folder && { unfinished: folder }) };
    if (recorded == null) {
      const run = await repeatRun(setup, one, grace);
      return { result, run, error: run.saveError };
    }
    await setup.observer.writeReports(saveSymptoms(setup, recorded), role);
    return { result, run: recorded, error: recorded.saveError, isFirstRun: true };
  } catch (error) {
    const text = error instanceof Interruption ? null : messageOf(error);
    return { result, run: null, error: text, ...(folder && { unfinished: folder }) };
  }
}

/**
 * Repeats a run, and writes its reports to `folder`. For a run of a sweep, it also writes a bug report for the store's
 * maintainers.
 */
export async function repeatRun(
  setup: Setup,
  { result, request, folder, role = 'seed' }: RunToSave,
  grace: GracePeriod,
): Promise<FinishedRun> {
  if (grace.isOver) throw new Interruption('The run was interrupted.');
  const isCase = result.place !== undefined;
  const own = { ...setup, folder, request: isCase && folder ? scheduleIn(request, folder.path) : request };
  const plan = () => planTest(own, request.seed);
  const runIn = async (environment: Setup['chosen']['environment']): Promise<FinishedRun> => {
    // Pass a signal that never aborts, because an interrupted run would have a different verdict.
    const run = await runTest({ ...own, chosen: { ...own.chosen, environment } }, plan(), new AbortController().signal);
    if (isCase) saveSymptoms(setup, run, result.symptoms);
    return run;
  };
  // The bug report comes first, so that the page can link to it.
  const saved = await (isCase && weigh(result) !== 'unexplained'
    ? withBugReport(setup, plan, grace.abandoning, runIn)
    : runIn(grace.abandoning));
  await setup.observer.writeReports(saved, role);
  return saved;
}

/**
 * Throws if a run failed but its rerun did not. That has two possible causes:
 * - The first run exceeded its CPU time or memory limit by chance.
 * - The first run skipped message serialization for speed (see shortcuts.ts), and that changed its behavior.
 */
export function requireSameFailure(result: SeedResult, rerunExitCode: number | undefined): void {
  if (isRunaway(result) && (rerunExitCode ?? 1) !== 1)
    throw new HarnessError(
      `Seed ${result.seed} exceeded a limit on CPU time or memory, but not when it was rerun, so the failure is not confirmed. ${result.reasons[0]}`,
    );
  if (result.trace?.hash !== '' || !isFailing(result) || rerunExitCode !== 0) return;
  throw new HarnessError(
    `Seed ${result.seed} failed, but passed when it was rerun with serialized messages, so the failure is not confirmed. Run it with --check-determinism 1. If that passes, this is a bug in harness.`,
  );
}
