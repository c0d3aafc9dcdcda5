/** Runs a single test and prints its result. Shared by all commands that run tests. */
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { type Identity, describeBugDefaults, identifyRun } from '../../../reports/index.ts';
import { inSeconds } from '../../core/time.ts';
import type { Progress } from '../../run/drive/phases.ts';
import { defaultCheckLimits } from '../../run/judge/model-reports.ts';
import { noClaimReason } from '../../run/judge/outcome.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { bugDefaults, identifyPlan, quote, repeatCommand } from '../../run/plan/command.ts';
import { expand, type PlanRequest } from '../../run/plan/expand.ts';
import { type Test, claimsNothing } from '../../run/plan/plan.ts';
import { writeReports, type FinishedRun, type RunSettings, run } from '../../run/run.ts';
import type { Reporter } from '../../report/reporter.ts';
import type { CommandRows } from '../results/command-rows.ts';
import type { ChosenEnvironment } from './environments.ts';
import { defaultResultsFolder } from '../flag-values.ts';
import { programName, harnessVersion } from '../program.ts';
import { reporters } from '../reporters.ts';
import { StatusFile } from '../results/running-tests.ts';
import type { Terminal } from '../terminal.ts';

/** Everything that is needed to run the seeds of one plan. */
export interface RunCommand extends Pick<RunSettings, 'onProgramLine' | 'keepData' | 'folder'> {
  readonly request: PlanRequest;
  readonly chosen: ChosenEnvironment;
  readonly catalogue: Catalogue;
  /** Additional reports from the user's configuration. */
  readonly reports?: readonly Reporter[];
  readonly store: string;
  readonly json: boolean;
  readonly terminal: Terminal;
}

export interface TestCommand extends RunCommand {
  readonly rows: CommandRows;
}

/** Expands the request into a complete test with the given seed. */
export const planTest = (
  { request, chosen: { environment, reason }, catalogue }: Pick<RunCommand, 'request' | 'chosen' | 'catalogue'>,
  seed: number,
): Test => expand({ ...request, seed }, { ...environment, reason }, catalogue);

/** Returns the fields of a row that identify the test. `command` is its repeat command. */
export const identifyTest = (test: Test, command: string, nemesis: string = test.plan.nemeses.join(',')): Identity =>
  identifyRun({ ...test.plan, nemesis }, identifyPlan(test), command);

/**
 * Returns the notes to print before a campaign starts: which defaults the planted bug changed, and a warning if the
 * system makes no claim.
 */
export const campaignRemarks = (test: Test): readonly string[] => [
  ...describeBugDefaults({ bug: test.plan.bug, bugDefaults: bugDefaults(test) }),
  ...(claimsNothing(test) ? [noClaimReason] : []),
];

/** Returns the results folder if a printed command has to name it, and undefined for the default folder. */
export const customResultsFolder = ({ store }: Pick<RunCommand, 'store'>): string | undefined =>
  store === defaultResultsFolder ? undefined : store;

/** Returns a command line that applies `command` to a run folder. */
export function formatRunCommand(command: string, path: string, results: Pick<RunCommand, 'store'>): string {
  const store = customResultsFolder(results);
  return `${programName()} ${command} ${quote(path)}${store === undefined ? '' : ` --store ${quote(store)}`}`;
}

/** Runs a test and saves it in the results folder. Publishes its progress for `harness serve`. */
export async function runTest(
  command: RunCommand,
  test: Test,
  signal: AbortSignal,
  onProgress: (progress: Progress) => void = () => {},
): Promise<FinishedRun> {
  const settings = buildRunSettings(command, test, signal);
  const { plan } = test;
  const { title } = identifyTest(test, repeatCommand(test, settings.program));
  const about = `${plan.environment}, seed ${plan.seed}`;
  using status = new StatusFile(command.store, { title, about }, inSeconds(plan.timeLimit));
  const show = (progress: Progress): void => {
    status.show(progress);
    onProgress(progress);
  };
  return await run({ ...settings, onProgress: show });
}

const buildRunSettings = (command: RunCommand, test: Test, signal: AbortSignal): RunSettings => ({
  test,
  completed: () => (capabilitiesOf(test.system).discoversOperations ? planTest(command, test.plan.seed) : test),
  environment: command.chosen.environment,
  ...savingSettings(command),
  folder: command.folder,
  onProgramLine: command.onProgramLine,
  signal,
});

/** The settings of a run that is checked in full and saved in the results folder. */
export const savingSettings = ({
  store,
  keepData,
}: Pick<RunCommand, 'store' | 'keepData'>): Omit<RunSettings, 'test' | 'environment' | 'signal'> => ({
  resultsFolder: store,
  keepData,
  version: harnessVersion(),
  program: programName(),
  customResultsFolder: customResultsFolder({ store }),
  limits: defaultCheckLimits,
});

/**
 * Writes all reports, and prints the summary or, with `--json`, the JSON report. If `rows` is given, the summary is
 * printed through it. `skipped` names the reports to leave out.
 */
export async function showRun(
  {
    terminal,
    json,
    reports = [],
    rows,
    skipped = [],
  }: Pick<RunCommand, 'terminal' | 'json' | 'reports'> & {
    readonly rows?: Pick<CommandRows, 'print'>;
    readonly skipped?: readonly string[];
  },
  finished: FinishedRun,
): Promise<void> {
  for (const warning of finished.warnings) terminal.note(`Warning: ${warning}`);
  const print = json ? terminal.note : (text: string) => (rows ?? terminal).print(text);
  const chosen = [...Object.values(reporters), ...reports].filter(
    ({ name }) => !skipped.includes(name) && (!json || name !== 'console'),
  );
  const report = await writeReports(finished, chosen, {
    print,
    colour: terminal.colour && !json,
    verbose: terminal.verbose,
  });
  if (json) {
    const write = async (_path: string, content: string | Uint8Array): Promise<void> =>
      terminal.print(String(content).trimEnd());
    await reporters['json']?.write(report, finished.history, {
      folder: null,
      write,
      print: terminal.note,
      colour: false,
    });
  }
}
