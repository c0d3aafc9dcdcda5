/** The parsed `test` command, and how a finished run is shown. */
import { identityOf } from '../../reports/rows/summary.ts';
import { inSeconds } from '../core/time.ts';
import type { Progress } from '../harness/drive/progress.ts';
import { repeatCommand } from '../harness/plan/command.ts';
import { expand, type PlanRequest } from '../harness/plan/expand.ts';
import { ordinaryLimits } from '../harness/judge/model-reports.ts';
import type { Test } from '../harness/plan/plan.ts';
import { writeReports } from '../harness/reporting.ts';
import { type FinishedRun, type RunSettings, run } from '../harness/run.ts';
import { reporters } from './reporters.ts';
import type { Catalogue } from '../harness/plan/catalogue.ts';
import type { Reporter } from '../report/reporter.ts';
import type { CommandRows } from './command-rows.ts';
import type { ChosenEnvironment } from './environments.ts';
import { defaultStore } from './flags.ts';
import { programName } from './program.ts';
import { ShownTest } from './running-tests.ts';
import type { Terminal } from './terminal.ts';
import { harnessVersion } from './version.ts';

/** What the runs of a plan need. */
export interface RunCommand {
  readonly request: PlanRequest;
  readonly chosen: ChosenEnvironment;
  readonly catalogue: Catalogue;
  /** Besides those of harness. */
  readonly reports?: readonly Reporter[];
  readonly store: string;
  readonly json: boolean;
  readonly terminal: Terminal;
}

export interface TestCommand extends RunCommand {
  readonly rows: CommandRows;
}

/** Expands the request into a whole plan, with this seed. */
export const testOf = (
  { request, chosen: { environment, reason }, catalogue }: Pick<RunCommand, 'request' | 'chosen' | 'catalogue'>,
  seed: number,
): Test => expand({ ...request, seed }, { ...environment, reason }, catalogue);

/** Undefined for the default folder. */
export const namedStoreOf = ({ store }: Pick<RunCommand, 'store'>): string | undefined =>
  store === defaultStore ? undefined : store;

/** Runs a test, and keeps it in the store. Whoever looks at the store meanwhile sees how far it is. */
export async function runTest(
  command: RunCommand,
  test: Test,
  signal: AbortSignal,
  onProgress: (progress: Progress) => void = () => {},
): Promise<FinishedRun> {
  const settings = settingsOf(command, test, signal);
  const { plan } = test;
  const { title } = identityOf({ ...plan, nemesis: plan.nemeses.join(',') }, repeatCommand(test, settings.program));
  const about = `${plan.environment}, seed ${plan.seed}`;
  using shown = new ShownTest(command.store, { title, about }, inSeconds(plan.timeLimit));
  const show = (progress: Progress): void => {
    shown.show(progress);
    onProgress(progress);
  };
  return await run({ ...settings, onProgress: show });
}

const settingsOf = (command: RunCommand, test: Test, signal: AbortSignal): RunSettings => ({
  test,
  completed: () => (test.system.kind === 'service' ? testOf(command, test.plan.seed) : test),
  environment: command.chosen.environment,
  resultsFolder: command.store,
  version: harnessVersion(),
  program: programName(),
  namedStore: namedStoreOf(command),
  limits: ordinaryLimits,
  signal,
});

/** Writes all reports, and prints the summary or, with `--json`, the report. `rows`: if the run becomes one of them. */
export async function showRun(
  {
    terminal,
    json,
    reports = [],
    rows,
  }: Pick<RunCommand, 'terminal' | 'json' | 'reports'> & { readonly rows?: Pick<CommandRows, 'print'> },
  finished: FinishedRun,
): Promise<void> {
  for (const warning of finished.warnings) terminal.note(`Warning: ${warning}`);
  const print = json ? terminal.note : (text: string) => (rows ?? terminal).print(text);
  const chosen = [...Object.values(reporters), ...reports].filter(({ name }) => !json || name !== 'console');
  const report = await writeReports(finished, chosen, { print, colour: terminal.colour && !json });
  if (json) {
    const write = async (_path: string, content: string | Uint8Array): Promise<void> =>
      terminal.print(String(content).trimEnd());
    await reporters['json']?.write(report, finished.history, {
      folder: null,
      write,
      print: terminal.note,
      colour: false,
    });
    return;
  }
  if (report.trace !== null)
    print(`  trace       ${report.trace.events.toLocaleString('en')} events, hash ${report.trace.hash}`);
}
