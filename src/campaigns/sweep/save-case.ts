/**
 * Saves the run of one case of a sweep. A sweep runs its cases without writing any results, so a case is saved by
 * running it again.
 */
import { join } from 'node:path';
import type { CallProblem } from '../../core/disk-calls.ts';
import { messageOf } from '../../core/errors.ts';
import type { BugFacts, TimedCall } from '../../report/bug-facts.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { type PlanRequest, resolve } from '../../run/plan/expand.ts';
import type { RunPlan, Test } from '../../run/plan/plan.ts';
import { listFaults } from '../../run/plan/scheduled-faults.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import { readStoredPlan } from '../../run/results/stored-plan.ts';
import { run as runOnce } from '../../run/run.ts';
import { savePlan } from '../../run/run-files.ts';
import { type Observer, note } from '../events.ts';
import { unsavedRun } from '../explore/calibration.ts';
import { GracePeriod } from '../grace-period.ts';
import { type Setup, planTest, runTest, savingSettings } from '../run-test.ts';
import { collectBugFacts } from './bug-facts.ts';
import { listening } from './listing.ts';

/** Asks the observer to write the report for the store's maintainers into the folder of a saved case. */
export interface BugFactsEvent {
  readonly type: 'bug-facts-collected';
  readonly facts: BugFacts;
  readonly folder: RunFolder;
}

export interface SweepSetup extends Setup {
  readonly observer: Observer<BugFactsEvent>;
}

export const saveOnlyPlan = (setup: Setup, request: PlanRequest): RunFolder =>
  savePlan(setup.store, { ...savingSettings(setup), test: planTest({ ...setup, request }, request.seed) });

/** Runs a case again, and writes its reports into `folder`, which must come from `saveOnlyPlan`. */
export async function saveCase(
  setup: SweepSetup,
  request: PlanRequest,
  folder: RunFolder,
  signal: AbortSignal,
): Promise<FinishedRun> {
  // The run saves its schedule under this path, so that the command that repeats the run can name the file.
  const schedule = request.schedule && { ...request.schedule, file: join(folder.path, 'schedule.json') };
  const test = planTest({ ...setup, request }, request.seed);
  using grace = new GracePeriod(signal, test.system);
  const calls: TimedCall[] = [];
  const hasProblem = listCallProblems(test.plan).length > 0;
  // To explain a failure, harness simulates the run a second time, in a deployment without a directory. Ignore that
  // deployment, or each disk call would be listed twice.
  const environment = listening(grace.abandoning, ({ directory }) =>
    hasProblem && directory !== null ? { onCall: (call) => calls.push(call) } : {},
  );
  const chosen = { ...setup.chosen, environment };
  const own = { ...setup, request: { ...request, schedule }, chosen, folder };
  // Ctrl-C must not cut this run short, because a partial run would have a different verdict.
  const run = await runTest(own, planTest(own, request.seed), new AbortController().signal);
  await setup.observer.writeReports(run, 'seed');
  await writeBugReport(setup, run, async () => ({ test: planTest(own, request.seed), calls }));
  return run;
}

/**
 * Writes a bug report for a shrunk run, which is short enough to list all its writes. Shrinking does not record disk
 * calls, so the run is simulated once more.
 */
export async function reportShrunkCase(setup: SweepSetup, shrunk: FinishedRun, signal: AbortSignal): Promise<void> {
  const { folder } = shrunk;
  if (folder === null || signal.aborted) return;
  await writeBugReport(setup, shrunk, async () => {
    const test = resolve(readStoredPlan(folder.path).plan, setup.catalogue);
    using grace = new GracePeriod(signal, test.system);
    const calls: TimedCall[] = [];
    const environment = listening(grace.abandoning, () => ({ onCall: (call) => calls.push(call) }));
    await runOnce({ ...unsavedRun, test, environment, signal: new AbortController().signal });
    return { test, calls };
  });
}

/**
 * Collects the facts for a run's bug report, and passes them to the observer. An error only produces a warning, because
 * the saved run is a valid result without its bug report.
 */
async function writeBugReport(
  { observer }: SweepSetup,
  run: FinishedRun,
  observe: () => Promise<{ readonly test: Test; readonly calls: readonly TimedCall[] }>,
): Promise<void> {
  try {
    const { test, calls } = await observe();
    const [problem] = listCallProblems(test.plan);
    const facts = problem && (await collectBugFacts(test, run, problem, calls));
    if (facts && run.folder) observer.emit({ type: 'bug-facts-collected', facts, folder: run.folder });
  } catch (error) {
    note(observer, `The bug report could not be written. ${messageOf(error)}`);
  }
}

const listCallProblems = (plan: RunPlan): readonly CallProblem[] =>
  listFaults(plan).flatMap((fault) => (fault.kind === 'disk' && fault.trouble.type === 'call' ? fault.trouble : []));
