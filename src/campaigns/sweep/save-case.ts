/** Saves the run of one case of a sweep. Simulated runs write nothing to disk, so the run is repeated. */
import { join } from 'node:path';
import { messageOf } from '../../core/errors.ts';
import type { Environment } from '../../environments/environment.ts';
import type { FinishedRun } from '../../run/finish.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import { savePlan } from '../../run/run-files.ts';
import { note } from '../events.ts';
import { GracePeriod } from '../grace-period.ts';
import { type Setup, planTest, runTest, savingSettings } from '../run-test.ts';
import { type TimedCall, collectBugFacts } from './bug-facts.ts';
import { formatBugReport } from './bug-report.ts';

/** The report for the store's maintainers, in the folder of a case whose fault has affected a disk call. */
export const bugReportFile = 'bug-report.md';

export const saveOnlyPlan = (setup: Setup, request: PlanRequest): RunFolder =>
  savePlan(setup.store, { ...savingSettings(setup), test: planTest({ ...setup, request }, request.seed) });

/** `folder` is the result of `saveOnlyPlan`. */
export async function saveCase(
  setup: Setup,
  request: PlanRequest,
  folder: RunFolder,
  signal: AbortSignal,
): Promise<FinishedRun> {
  // The run writes this file, so that its repeat command works.
  const schedule = request.schedule && { ...request.schedule, file: join(folder.path, 'schedule.json') };
  using grace = new GracePeriod(signal, planTest({ ...setup, request }, request.seed).system);
  const [problem] = (schedule?.faults ?? []).flatMap(({ fault }) =>
    fault.kind === 'disk' && fault.trouble.type === 'call' ? fault.trouble : [],
  );
  const calls: TimedCall[] = [];
  // The repetitions that explain the run have no directory.
  const deploy: Environment['deploy'] = (deployment, own) =>
    grace.abandoning.deploy(
      problem === undefined || deployment.directory === null
        ? deployment
        : { ...deployment, onDiskCall: (node, at, call) => void calls.push({ ...call, node, at }) },
      own,
    );
  const chosen = { ...setup.chosen, environment: { ...grace.abandoning, deploy } };
  const own = { ...setup, request: { ...request, schedule }, chosen, folder };
  // The run gets no signal, because a partial run would have a different verdict.
  const run = await runTest(own, planTest(own, request.seed), new AbortController().signal);
  await setup.observer.writeReports(run, 'seed');
  try {
    const facts = problem && (await collectBugFacts(planTest(own, request.seed), run, problem, calls));
    if (facts) run.folder?.write(bugReportFile, formatBugReport(facts));
  } catch (error) {
    // The run is saved, and remains a result.
    note(setup.observer, `${bugReportFile} could not be written. ${messageOf(error)}`);
  }
  return run;
}
