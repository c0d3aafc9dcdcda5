/** Reruns a saved run on real nodes with the same faults, for `replay` and `shrink`. */
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { UsageError } from '../../core/errors.ts';
import { instant } from '../../core/time.ts';
import type { Progress } from '../../run/drive/progress.ts';
import { quote } from '../../run/plan/command.ts';
import { resolve, resolveToRun } from '../../run/plan/expand.ts';
import { type RunPlan, scriptIn } from '../../run/plan/plan.ts';
import { injectedFaults } from '../../run/plan/scheduled-faults.ts';
import { readSavedSchedule } from '../../run/results/schedule-file.ts';
import type { ChosenEnvironment } from '../environments.ts';
import { type Observer, noteLogs } from '../events.ts';
import { programName } from '../installation.ts';
import { savingSettings } from '../run-test.ts';
import type { RecordedSchedule } from './fault-schedule.ts';
import type { SavedRun } from './saved-run.ts';
import { type Expectation, type Trial, runTrial } from '../trial.ts';

/** The path of a run's folder for messages and commands: relative if it is within the working directory. */
export function displayPath({ folder }: SavedRun): string {
  const path = relative('.', folder);
  return path.startsWith('..') ? folder : path || '.';
}

export const scheduleFile = (saved: SavedRun): string => join(displayPath(saved), 'schedule.json');

/** Reads the faults that the run injected. Throws a UsageError if they were not saved or do not fit its plan. */
export function readFaultSchedule(saved: SavedRun): RecordedSchedule {
  const { path, plan } = saved;
  const file = scheduleFile(saved);
  if (!existsSync(file))
    throw new UsageError(
      `${path} has no schedule.json, so its faults are unknown. To write the file: ${programName()} check ${quote(path)}`,
    );
  const schedule = readSavedSchedule(file, plan.liveness);
  if (schedule.timesFrom === undefined && schedule.faults.length > 0)
    throw new UsageError(`${file} is from an older version. To update the file: ${programName()} check ${quote(path)}`);
  const faults = injectedFaults({ pattern: { kind: 'schedule', schedule }, timeLimit: plan.timeLimit }, instant(0));
  return { faults, timeLimit: plan.timeLimit, liveness: plan.liveness };
}

/** Returns a sentence on how the faults' target nodes are chosen, or no lines if there are no faults. */
export function describeTargets({ faults }: RecordedSchedule): readonly string[] {
  if (faults.length === 0) return [];
  return faults.some(({ primary }) => primary !== undefined)
    ? ['If another node leads when a fault starts, the two swap places, so that the fault hits the same roles.']
    : ['No leader was recorded, so the faults hit the same nodes.'];
}

export interface Rerun extends Pick<Expectation, 'expects'> {
  readonly saved: SavedRun;
  readonly chosen: ChosenEnvironment;
  readonly plan: RunPlan;
  readonly resultsFolder: string;
  readonly observer: Observer;
}

export async function rerun(
  { saved, chosen, plan, resultsFolder, observer, expects }: Rerun,
  signal: AbortSignal,
): Promise<Trial> {
  const { environment, reason } = chosen;
  const test =
    scriptIn(plan) === undefined
      ? resolveToRun(plan, { ...environment, reason }, saved.catalogue)
      : resolve(plan, saved.catalogue);
  const onProgress = (progress: Progress): void => observer.emit({ type: 'run-progressed', progress });
  try {
    return await runTrial({ ...savingSettings(saved), resultsFolder, test, environment, signal, onProgress, expects });
  } catch (error) {
    return noteLogs(observer, error);
  } finally {
    observer.emit({ type: 'progress-ended' });
  }
}
