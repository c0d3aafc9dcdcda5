/** Reruns a saved run on real nodes with the same faults, for `replay` and `shrink`. */
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { UsageError } from '../../core/errors.ts';
import { resolvePullPolicy } from '../../environments/docker/images/pull-policy.ts';
import type { Progress } from '../../run/drive/phases.ts';
import { defaultCheckLimits } from '../../run/judge/model-reports.ts';
import { quote } from '../../run/plan/command.ts';
import { resolve, resolveToRun } from '../../run/plan/expand.ts';
import type { RunPlan } from '../../run/plan/plan.ts';
import { injectedFaults } from '../../run/plan/scheduled-faults.ts';
import { instant } from '../../core/time.ts';
import { readSavedSchedule } from '../../run/results/schedule-file.ts';
import { type FinishedRun, run } from '../../run/run.ts';
import { shapesPackets } from '../../run/schedule/selection.ts';
import type { FaultSchedule } from '../../campaigns/shrink/fault-schedule.ts';
import { type ChosenEnvironment, chooseEnvironment } from '../execution/environments.ts';
import { progressView } from '../execution/progress.ts';
import { customResultsFolder } from '../execution/run-test.ts';
import { type FlagValues, readString } from '../flag-values.ts';
import { harnessVersion, programName } from '../program.ts';
import type { Terminal } from '../terminal.ts';
import type { SavedRun } from './saved-run.ts';

/** The path of a run's folder for messages and commands: relative if it is within the working directory. */
export function displayPath({ folder }: SavedRun): string {
  const path = relative('.', folder);
  return path.startsWith('..') ? folder : path || '.';
}

export const scheduleFile = (saved: SavedRun): string => join(displayPath(saved), 'schedule.json');

/** Reads the faults that the run injected. Throws a UsageError if they were not saved or do not fit its plan. */
export function readFaultSchedule(saved: SavedRun): FaultSchedule {
  const { path, plan } = saved;
  const file = scheduleFile(saved);
  if (!existsSync(file))
    throw new UsageError(
      `${path} has no schedule.json, so its faults are unknown. To write the file: ${programName()} check ${quote(path)}`,
    );
  const schedule = readSavedSchedule(file, plan.liveness);
  if (schedule.timesFrom === undefined && schedule.faults.length > 0)
    throw new UsageError(`${file} is from an older version. To update the file: ${programName()} check ${quote(path)}`);
  const faults = injectedFaults({ schedule, timeLimit: plan.timeLimit }, instant(0));
  return { faults, timeLimit: plan.timeLimit, liveness: plan.liveness };
}

/** Returns a sentence on how the faults' target nodes are chosen, or no lines if there are no faults. */
export function describeTargets({ faults }: FaultSchedule): readonly string[] {
  if (faults.length === 0) return [];
  return faults.some(({ primary }) => primary !== undefined)
    ? ['If another node leads when a fault starts, the two swap places, so that the fault hits the same roles.']
    : ['No leader was recorded, so the faults hit the same nodes.'];
}

/** Opens the kind of environment in which the run took place. */
export async function openEnvironment(
  { plan, catalogue }: SavedRun,
  flags: FlagValues,
  { note }: Terminal,
  signal: AbortSignal,
): Promise<ChosenEnvironment> {
  const pull = resolvePullPolicy(readString(flags, 'pull'));
  const { memory, cpus } = plan.nodeLimits;
  const limits = { ...(memory === null ? {} : { memory }), ...(cpus === null ? {} : { cpus }) };
  const choice = await chooseEnvironment(plan.environment, limits, plan.cluster);
  if (plan.cluster !== undefined) {
    const { nodes, faults } = plan.cluster;
    note(`Testing the running cluster at ${nodes}${faults === null ? '' : `, with the fault script ${faults}`}.`);
  }
  const tryPackets = resolve(plan, catalogue).selections.some(shapesPackets);
  return {
    environment: await choice.open({ tryPackets, pull, progress: note, signal }),
    reason: plan.environmentReason,
  };
}

export interface Rerun {
  readonly saved: SavedRun;
  readonly chosen: ChosenEnvironment;
  readonly plan: RunPlan;
  readonly resultsFolder: string;
}

/** The time between progress lines in milliseconds, if the output is not a terminal. Each run also prints a line. */
const progressInterval = 60_000;

/** Runs a plan, and shows its progress. */
export async function rerun({ saved, chosen, plan, resultsFolder }: Rerun, signal: AbortSignal): Promise<FinishedRun> {
  const { environment, reason } = chosen;
  const test = resolveToRun(plan, { ...environment, reason }, saved.catalogue);
  const view = await progressView(process.stderr, () => performance.now(), progressInterval);
  try {
    return await run({
      test,
      environment,
      resultsFolder,
      version: harnessVersion(),
      program: programName(),
      customResultsFolder: customResultsFolder(saved),
      limits: defaultCheckLimits,
      signal,
      onProgress: (progress: Progress) => view.show(progress),
    });
  } finally {
    view.end();
  }
}
