/**
 * Writes the bug report for a saved run with a disk or network fault. The report is meant for the store's maintainers.
 */
import type { CallProblem } from '../../core/observed/disk-calls.ts';
import { messageOf } from '../../core/errors.ts';
import type { Environment } from '../../environments/environment.ts';
import type { TimedCall } from '../../report/bug-facts.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { resolve } from '../../run/plan/expand.ts';
import type { RunPlan, Test } from '../../run/plan/plan.ts';
import { listFaults } from '../../run/plan/scheduled-faults.ts';
import { readStoredPlan } from '../../run/results/stored-plan.ts';
import { note } from '../events.ts';
import { GracePeriod } from '../grace-period.ts';
import type { Setup } from '../run-test.ts';
import { collectDiskFacts, collectNetworkFacts } from './bug-facts.ts';
import { listening } from './listing.ts';
import { runTrial } from '../trial.ts';

/**
 * Runs a test with `runIn`, and then writes its bug report. If the test injects a fault at a disk call, records all
 * disk calls for the report. `plan` is called before and after the run, because a store's workload may be unknown until
 * the run has loaded its client.
 */
export async function withBugReport(
  setup: Setup,
  plan: () => Test,
  environment: Environment,
  runIn: (environment: Environment) => Promise<FinishedRun>,
): Promise<FinishedRun> {
  const calls: TimedCall[] = [];
  // To explain a failure, harness simulates the run again. That repeat has `directory: null`. Ignore its disk calls, or
  // the report would list each call twice.
  const run = await runIn(
    listCallProblems(plan().plan).length > 0
      ? listening(environment, ({ directory }) => (directory === null ? {} : { onCall: (call) => calls.push(call) }))
      : environment,
  );
  await writeBugReport(setup, run, plan, async () => calls);
  return run;
}

/**
 * Writes the bug report for a failing run that has been shrunk. If the run has a disk fault, it is simulated once more,
 * because the report needs its disk calls and shrinking does not record them.
 */
export async function reportShrunkCase(setup: Setup, shrunk: FinishedRun, signal: AbortSignal): Promise<void> {
  const { folder } = shrunk;
  if (folder === null || signal.aborted) return;
  const readTest = (): Test => resolve(readStoredPlan(folder.path).plan, setup.catalogue);
  await writeBugReport(setup, shrunk, readTest, async (test) => {
    using grace = new GracePeriod(signal, test.system);
    const calls: TimedCall[] = [];
    const environment = listening(grace.abandoning, () => ({ onCall: (call) => calls.push(call) }));
    await runTrial({ test, environment });
    return calls;
  });
}

/**
 * Collects the facts for a run's bug report, and passes them to the observer. An error only produces a warning, because
 * the saved run is a valid result without its bug report.
 */
async function writeBugReport(
  { observer }: Setup,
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
