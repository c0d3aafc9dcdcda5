/** Writes the reports of a run. They are not in the catalogue, because the threads that run seeds do not need them. */
import { traitsOf } from '../core/environment-traits.ts';
import { reports } from '../../reports/index.ts';
import type { RunRole } from '../campaigns/events.ts';
import type { Reporter } from '../report/reporter.ts';
import { type FinishedRun, writeReports } from '../run/finish.ts';
import type { Terminal } from './terminal.ts';

/** The reports by name, in the order in which they are written. */
export const reporters: { readonly [name: string]: Reporter } = reports;

/** The reports for one run of a batch. Omits the plots, which often take longer than the simulated run itself. */
export const reportersOfBatches: readonly Reporter[] = Object.values(reporters).filter(({ name }) => name !== 'plots');

export interface RunOutput {
  readonly terminal: Terminal;
  readonly json?: boolean | undefined;
  /** Additional reports from the user's configuration. */
  readonly reports?: readonly Reporter[] | undefined;
  /** Receives the summary. Default: standard output. */
  readonly print?: (text: string) => void;
}

/** Writes all reports except `skipped`, and prints the summary or, with `json`, the JSON report. */
export async function showRun(
  { terminal, json = false, reports: own = [], print = terminal.print }: RunOutput,
  run: FinishedRun,
  skipped: readonly string[] = [],
): Promise<void> {
  noteWarnings(terminal, run);
  const chosen = without([...Object.values(reporters), ...own], json ? [...skipped, 'console'] : skipped);
  const screen = { print: json ? terminal.note : print, colour: terminal.colour && !json, verbose: terminal.verbose };
  const report = await writeReports(run, chosen, screen);
  if (!json) return;
  const write = async (_path: string, content: string | Uint8Array): Promise<void> =>
    terminal.print(String(content).trimEnd());
  await reporters['json']?.write(report, run.history, { folder: null, write, print: terminal.note, colour: false });
}

/** Writes the reports of a campaign's run. `print` receives the summary of a failure; null skips that of a seed. */
export async function showSeed(
  { terminal, json = false, reports: own = [] }: RunOutput,
  print: ((text: string) => void) | null,
  run: FinishedRun,
  role: RunRole,
): Promise<void> {
  const { plan, outcome } = run.report;
  // A run that explains the verdict gets every report.
  const explainsVerdict = role !== 'seed' && role !== 'only-seed';
  if (explainsVerdict && print !== null)
    return await showRun({ terminal, reports: own, print }, run, role === 'never-worked' ? ['console'] : []);
  // A real run is saved before the verdict is known, so it gets a summary if it failed itself.
  if (!explainsVerdict && !traitsOf(plan.environment).isDeterministic) {
    const chosen = role === 'only-seed' ? [...Object.values(reporters), ...own] : reportersOfBatches;
    const screen = { print: print ?? terminal.note, colour: terminal.colour && !json, verbose: terminal.verbose };
    return void (await writeReports(run, without(chosen, outcome.exitCode === 1 ? [] : ['console']), screen));
  }
  // The rest get only files. Plots are slow, so they are drawn only for a failure that a person will open.
  const isFeatured = role === 'first-failure' && !json;
  if (isFeatured) noteWarnings(terminal, run);
  const files = without(isFeatured ? Object.values(reporters) : reportersOfBatches, ['console']);
  await writeReports(run, files, { print: terminal.note, colour: false });
}

/** Holds back the summaries of runs, for a command that prints them later. */
export class Summaries {
  readonly #texts = new WeakMap<FinishedRun, readonly string[]>();

  /** Returns a function that appends text to the run's summary. Any earlier summary of the run is discarded. */
  collect(run: FinishedRun): (text: string) => void {
    this.#texts.delete(run);
    return (text) => void this.#texts.set(run, [...(this.#texts.get(run) ?? []), text]);
  }

  of(run: FinishedRun | null | undefined): string {
    return (run && this.#texts.get(run)?.join('\n')) ?? '';
  }
}

function noteWarnings({ note }: Terminal, { warnings }: FinishedRun): void {
  for (const warning of warnings) note(`Warning: ${warning}`);
}

/** Also omits the plots if HARNESS_PLOTS is `never`. The project's tests set that, because they save hundreds of runs. */
function without(all: readonly Reporter[], names: readonly string[]): readonly Reporter[] {
  const omitted = process.env['HARNESS_PLOTS'] === 'never' ? [...names, 'plots'] : names;
  return all.filter(({ name }) => !omitted.includes(name));
}
