/** Opens a saved run or a script file for the commands that run it again: `replay` and `shrink`. */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { catalogue as own } from '../../catalogue/built-in.ts';
import {
  type Definitions,
  loadDefinitions,
  loadSavedDefinitions,
  withResolved,
} from '../../catalogue/configuration.ts';
import type { FileOptions, LoadOptions } from '../../catalogue/selection.ts';
import { UsageError } from '../../core/errors.ts';
import { simulation } from '../../environments/simulation/simulation.ts';
import { labName } from '../../protocol/maelstrom/lab-system.ts';
import type { Reporter } from '../../report/reporter.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { resolve, resolveToRun } from '../../run/plan/expand.ts';
import type { RunPlan, Test } from '../../run/plan/plan.ts';
import { resolveScript } from '../../run/plan/script-plan.ts';
import { readReport } from '../../run/results/read-report.ts';
import { latestRun } from '../../run/results/run-folders.ts';
import { type StoredPlan, readScriptFile, readStoredPlan, scriptFile } from '../../run/results/stored-plan.ts';
import { type ReplayOptions, type StoreOption, defaultResultsFolder } from '../options.ts';
import { requireFolder } from '../writable.ts';
import { readRecording } from '../../run/results/read-run.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { programName } from '../installation.ts';
import { userSettings } from '../request.ts';
import type { FailureId } from '../../report/failure-id.ts';

/** A saved run. Its plan is updated to point to the current location of the configuration file. */
export interface SavedRun extends StoredPlan {
  /** The path to show in messages. Links are not resolved, so this may be `latest`, which the next run replaces. */
  readonly path: string;
  /** The absolute path of the run's folder or of the script file, without links. */
  readonly folder: string;
  /** The run's name, such as `raft-register-partition/20261120T134502.123Z`. */
  readonly name: string;
  /** Null if results.json is missing or damaged, and for a script file. */
  readonly report: RunReport | null;
  readonly catalogue: Catalogue;
  /** Additional reports from the user's configuration. */
  readonly reports: readonly Reporter[];
  /** The results folder for new runs. */
  readonly store: string;
  /**
   * The value of `--keep-data` for the new runs: whether their nodes' data files are kept always, never or after a
   * failure.
   */
  readonly keepData?: ReplayOptions['keepData'];
}

export interface FailedRun extends SavedRun {
  readonly report: RunReport;
  readonly failure: FailureId;
}

/** Opens the run at `given`, or the latest run. Throws a UsageError if it cannot be run again. */
export async function openSavedRun(
  given: string | undefined,
  options: FileOptions & StoreOption & Pick<ReplayOptions, 'keepData' | 'set'>,
): Promise<SavedRun> {
  const { store = defaultResultsFolder } = options;
  const path = locateRun(given, store);
  const { plan, ...stored } = readPlan(path);
  requireFolder(store, '--store');
  const folder = realpathSync(path);
  const { catalogue, config, source, system = '' } = await loadAgain(plan, options, path);
  const moved = {
    ...plan,
    system: source?.flag === 'bin' ? system : plan.system,
    source: plan.source && (source ?? plan.source),
  };
  return {
    ...stored,
    plan: options.set === undefined ? moved : withSettings(resolve(moved, catalogue), options),
    path,
    folder,
    name: `${basename(dirname(folder))}/${basename(folder)}`,
    report: readReport(folder),
    catalogue,
    reports: config.reports ?? [],
    store,
    keepData: options.keepData,
  };
}

/** Returns the plan with the options of `--set`. */
function withSettings(test: Test, options: Pick<ReplayOptions, 'set'>): RunPlan {
  const { plan } = test;
  const { system, workload } = userSettings(options, test);
  return {
    ...plan,
    systemOptions: { ...plan.systemOptions, ...system },
    workloadOptions: { ...plan.workloadOptions, ...workload },
  };
}

/**
 * Loads the configuration or store file that a saved run used, or finds or builds its node program. `--config`, `--bin`
 * and `--solution` override the saved path.
 */
async function loadAgain(
  plan: RunPlan,
  { bin, binArg, config, solution }: FileOptions,
  path: string,
): Promise<Definitions> {
  const { source, workload } = plan;
  const loadProgram = async (given: LoadOptions): Promise<Definitions> =>
    withResolved(await loadDefinitions({ ...given, config }, own));
  if (source?.flag === 'lab') {
    if (solution === undefined && !existsSync(source.path))
      throw new UsageError(`${path} tests ${source.path}, which does not exist. Give the folder with --solution.`);
    return await loadProgram({ lab: labName, solution: solution ?? source.path, workload, bin, binArg });
  }
  if (solution !== undefined) throw new UsageError(`${path} did not test a lab. Remove --solution.`);
  if (source?.flag !== 'bin') {
    if (bin !== undefined || binArg !== undefined)
      throw new UsageError(`${path} did not test a node program. Remove --bin.`);
    return await loadSavedDefinitions(plan, own, config);
  }
  if (bin !== undefined) return await loadProgram({ bin, binArg });
  if (!existsSync(source.path))
    throw new UsageError(
      `${path} tests the program ${source.path}, which does not exist. Build it, or give its path with --bin.`,
    );
  return await loadProgram({ bin: source.path, binArg: binArg ?? source.args });
}

/**
 * Returns the path of a run or of a script file. `given` is either a path or a name in the results folder, such as
 * `latest`. Throws a UsageError if there is no such run.
 */
export function locateRun(given: string | undefined, store: string): string {
  const inStore = given === undefined || given === 'latest' ? latestRun(store) : join(store, given);
  const path = given !== undefined && (existsSync(given) || !existsSync(inStore)) ? given : inStore;
  if (isScriptFile(path) || existsSync(join(path, 'test.json'))) return path;
  const problem = existsSync(path)
    ? `${path} is not a run folder: it has no test.json.`
    : `There is no run at ${path}.`;
  const latest = latestRun(store);
  const advice = existsSync(latest)
    ? `Pass a run folder, for example ${latest}.`
    : `The results folder ${store} has no runs. Pass a run folder, or choose another results folder with --store.`;
  throw new UsageError(`${problem} ${advice}`);
}

/** Returns the run's report with its history, or undefined if it has no report. */
export function readRecorded({
  folder,
  catalogue,
  report,
  plan,
}: SavedRun): Pick<FinishedRun, 'report' | 'history'> | undefined {
  const { recording } = readRecording(folder, catalogue, programName(), plan.source ?? undefined);
  return report === null ? undefined : { report, history: recording.events };
}

/** Reads the plan of a run folder or a script file. */
export const readPlan = (path: string): StoredPlan =>
  isScriptFile(path) ? readScriptFile(path) : readStoredPlan(path);

const isScriptFile = (path: string): boolean =>
  existsSync(path) ? !statSync(path).isDirectory() : path.endsWith('.json');

/**
 * Builds the test for replaying a saved simulation or script. Throws a UsageError if the script does not fit the
 * system.
 */
export function resolveSaved({ plan, catalogue, path }: SavedRun): Test {
  if (plan.pattern.kind !== 'script')
    return resolveToRun(plan, { ...simulation(), reason: plan.environmentReason }, catalogue);
  return resolveScript(plan, plan.pattern.script, catalogue, isScriptFile(path) ? path : join(path, scriptFile));
}

/** Returns the name of the run if it is in `store`, the folder where new runs are saved. Otherwise returns null. */
export function nameInStore({ store, name, folder }: SavedRun): string | null {
  const path = join(store, name);
  return existsSync(join(path, 'test.json')) && realpathSync(path) === folder ? name : null;
}

/**
 * For a shrunk run, returns the name of the original run. Returns null if the results folder `store` has no HTML report
 * of the original.
 */
export function findOriginal({ store, plan }: SavedRun): string | null {
  const from = plan.shrunk?.from ?? null;
  return from !== null && existsSync(join(store, from, 'index.html')) ? from : null;
}
