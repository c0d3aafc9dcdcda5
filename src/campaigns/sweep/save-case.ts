/** Saves the run of one case of a sweep. Simulated runs write nothing to disk, so the run is repeated. */
import { join } from 'node:path';
import type { FinishedRun } from '../../run/finish.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import { savePlan } from '../../run/run-files.ts';
import { GracePeriod } from '../grace-period.ts';
import { type Setup, planTest, runTest, savingSettings } from '../run-test.ts';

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
  const chosen = { ...setup.chosen, environment: grace.abandoning };
  const own = { ...setup, request: { ...request, schedule }, chosen, folder };
  // The run gets no signal, because a partial run would have a different verdict.
  const run = await runTest(own, planTest(own, request.seed), new AbortController().signal);
  await setup.observer.writeReports(run, 'seed');
  return run;
}
