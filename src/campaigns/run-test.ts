/** Plans and runs a single test, and saves it. Shared by all campaigns. */
import { type Identity, identifyRun } from '../../reports/rows/summary.ts';
import { inSeconds } from '../core/time.ts';
import type { Environment } from '../environments/environment.ts';
import { enclosedFaults } from '../environments/local/isolated/enclosure.ts';
import { capabilitiesOf } from '../protocol/system-capabilities.ts';
import type { FailureId } from '../report/failure-id.ts';
import type { Progress } from '../run/drive/progress.ts';
import { defaultCheckLimits } from '../run/judge/models/model-reports.ts';
import type { Catalogue } from '../run/plan/catalogue.ts';
import { type PlanRequest, expand } from '../run/plan/expand.ts';
import type { Test } from '../run/plan/plan.ts';
import { identifyPlan, quote, repeatCommand } from '../run/plan/command.ts';
import type { FinishedRun } from '../run/finish.ts';
import type { RunSettings } from '../run/settings.ts';
import type { ChosenEnvironment } from './environments.ts';
import { type Observer, noteLogs } from './events.ts';
import { writeFailureFile } from './failure-file.ts';
import { programName, harnessVersion } from './installation.ts';
import type { Comparison } from './known-verdict.ts';
import { defaultResultsFolder } from './options.ts';
import { StatusFile } from './running-tests.ts';
import { runTrial } from './trial.ts';

/** Everything that is needed to run the seeds of one plan. */
export interface Setup extends Pick<RunSettings, 'onProgramLine' | 'keepData' | 'folder'> {
  readonly request: PlanRequest;
  readonly chosen: ChosenEnvironment;
  readonly catalogue: Catalogue;
  readonly store: string;
  readonly observer: Observer;
  /** Compares a run's failure with the known failures that `--failures` names. */
  readonly comparison?: Comparison | undefined;
  /** For tests: replaces the simulation in a sweep's unsaved runs, so that no supervisor is needed. */
  readonly standIn?: Environment | undefined;
}

/** Expands the request into a complete test with the given seed. */
export function planTest(
  { request, chosen: { environment, reason }, catalogue }: Pick<Setup, 'request' | 'chosen' | 'catalogue'>,
  seed: number,
): Test {
  const { isolatedAs: name } = request;
  const choice =
    name === undefined
      ? { ...environment, reason }
      : { ...enclosedFaults, name, reason: 'a search ran this seed on isolated processes' };
  return expand({ ...request, seed }, choice, catalogue);
}

/** Returns the fields of a row that identify the test. `command` is its repeat command. */
export const identifyTest = (test: Test, command: string, nemesis: string = test.plan.nemeses.join(',')): Identity =>
  identifyRun({ ...test.plan, nemesis }, identifyPlan(test), command);

/** Returns the results folder if a printed command has to name it, and undefined for the default folder. */
export const customResultsFolder = ({ store }: Pick<Setup, 'store'>): string | undefined =>
  store === defaultResultsFolder ? undefined : store;

/** Returns the `test` command that repeats a test, and saves it in the same results folder. */
export const formatRepeat = (test: Test, setup: Pick<Setup, 'store'>): string =>
  repeatCommand(test, programName(), customResultsFolder(setup));

/** Returns a command line that applies `command` to a run folder. */
export function formatRunCommand(command: string, path: string, results: Pick<Setup, 'store'>): string {
  const store = customResultsFolder(results);
  return `${programName()} ${command} ${quote(path)}${store === undefined ? '' : ` --store ${quote(store)}`}`;
}

/** Runs a test and saves it in the results folder. Publishes its progress for `harness serve`. */
export async function runTest(
  setup: Setup,
  test: Test,
  signal: AbortSignal,
  onProgress: (progress: Progress) => void = () => {},
): Promise<FinishedRun> {
  const settings = buildRunSettings(setup, test, signal);
  const { plan } = test;
  const { title } = identifyTest(test, repeatCommand(test, settings.program));
  const about = `${plan.environment}, seed ${plan.seed}`;
  using status = new StatusFile(setup.store, { title, about }, inSeconds(plan.timeLimit));
  const show = (progress: Progress): void => {
    status.show(progress);
    onProgress(progress);
  };
  const finished = await runTrial({ ...settings, onProgress: show }).catch((error: unknown) =>
    noteLogs(setup.observer, error),
  );
  return saveSymptoms(setup, finished);
}

/**
 * Writes failure.json into the folder of a failed run, so that `harness keep` can later add the run to the known
 * failures. Returns the run.
 */
export function saveSymptoms(
  setup: Setup,
  finished: FinishedRun,
  symptoms: readonly FailureId[] | undefined = finished.report.symptoms,
): FinishedRun {
  const tested = setup.comparison?.tested;
  if (symptoms !== undefined && tested !== undefined)
    writeFailureFile(finished.folder?.path, {
      tested: { ...tested, workload: finished.report.plan.workload },
      symptoms,
    });
  return finished;
}

const buildRunSettings = (setup: Setup, test: Test, signal: AbortSignal): RunSettings => ({
  test,
  completed: () => (capabilitiesOf(test.system).discoversOperations ? planTest(setup, test.plan.seed) : test),
  environment: setup.chosen.environment,
  ...savingSettings(setup),
  folder: setup.folder,
  onProgramLine: setup.onProgramLine,
  signal,
});

/** The settings of a run that is checked in full and saved in the results folder. */
export const savingSettings = ({
  store,
  keepData,
}: Pick<Setup, 'store' | 'keepData'>): Omit<RunSettings, 'test' | 'environment' | 'signal'> => ({
  resultsFolder: store,
  keepData,
  version: harnessVersion(),
  program: programName(),
  customResultsFolder: customResultsFolder({ store }),
  limits: defaultCheckLimits,
});
