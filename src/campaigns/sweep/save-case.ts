/**
 * Saves the run of one case of a sweep. A sweep runs its cases without writing any results, so a case is saved by
 * running it again.
 */
import { join } from 'node:path';
import type { CallProblem } from '../../core/observed/disk-calls.ts';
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
import { GracePeriod } from '../grace-period.ts';
import { type Setup, planTest, runTest, savingSettings, unsavedRun } from '../run-test.ts';
import { collectDiskFacts, collectNetworkFacts } from './bug-facts.ts';
import { listening } from '../cases/listing.ts';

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
  const environment = hasProblem
    ? listening(grace.abandoning, ({ directory }) => (directory === null ? {} : { onCall: (call) => calls.push(call) }))
    : grace.abandoning;
  const chosen = { ...setup.chosen, environment };
  const own = { ...setup, request: { ...request, schedule }, chosen, folder };
  // Ctrl-C must not cut this run short, because a partial run would have a different verdict.
  const run = await runTest(own, planTest(own, request.seed), new AbortController().signal);
  await setup.observer.writeReports(run, 'seed');
  await writeBugReport(
    setup,
    run,
    () => planTest(own, request.seed),
    async () => calls,
  );
  return run;
}

/**
 * Writes a bug report for a shrunk run, which is short enough to list all its writes. Shrinking does not record disk
 * calls, so a run with a disk fault is simulated once more.
 */
export async function reportShrunkCase(setup: SweepSetup, shrunk: FinishedRun, signal: AbortSignal): Promise<void> {
  const { folder } = shrunk;
  if (folder === null || signal.aborted) return;
  const readTest = (): Test => resolve(readStoredPlan(folder.path).plan, setup.catalogue);
  await writeBugReport(setup, shrunk, readTest, async (test) => {
    using grace = new GracePeriod(signal, test.system);
    const calls: TimedCall[] = [];
    const environment = listening(grace.abandoning, () => ({ onCall: (call) => calls.push(call) }));
    await runOnce({ ...unsavedRun, test, environment, signal: new AbortController().signal });
    return calls;
  });
}

/**
 * Collects the facts for a run's bug report, and passes them to the observer. An error only produces a warning, because
 * the saved run is a valid result without its bug report.
 */
async function writeBugReport(
  { observer }: SweepSetup,
  run: FinishedRun,
  getTest: () => Test,
  listCalls: (test: Test) => Promise<readonly TimedCall[]>,
): Promise<void> {
  try {
    const test = getTest();
    const [problem] = listCallProblems(test.plan);
    const facts = await (problem === undefined
      ? collectNetworkFacts(test, run)
      : collectDiskFacts(test, run, problem, await listCalls(test)));
    if (facts && run.folder) observer.emit({ type: 'bug-facts-collected', facts, folder: run.folder });
  } catch (error) {
    note(observer, `The bug report could not be written. ${messageOf(error)}`);
  }
}

const listCallProblems = (plan: RunPlan): readonly CallProblem[] =>
  listFaults(plan).flatMap((fault) => (fault.kind === 'disk' && fault.trouble.type === 'call' ? fault.trouble : []));
