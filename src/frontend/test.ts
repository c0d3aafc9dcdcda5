/** Runs `test`, prints its events and its result, and records the result. */
import { traitsOf } from '../core/environment-traits.ts';
import { summarizeRun, withKnownRow } from '../../reports/index.ts';
import { hasNewFailure } from '../report/known-failures.ts';
import { type Result, interruptedResult } from './result.ts';
import type { Observer } from '../campaigns/events.ts';
import { defaultResultsFolder } from '../campaigns/options.ts';
import { formatRepeat, formatRunCommand, identifyTest, planTest } from '../campaigns/run-test.ts';
import { representativeSeed } from '../campaigns/seeds/batch.ts';
import { campaignRow, savedRunRow } from '../campaigns/seeds/campaign-row.ts';
import { requireClaim } from '../campaigns/request.ts';
import { type TestEvent, type TestResult, test } from '../campaigns/test/test.ts';
import { catalogue as builtIn } from '../catalogue/built-in.ts';
import { describeMembers } from '../catalogue/resolve-store.ts';
import { type Definitions, loadDefinitions } from '../catalogue/configuration.ts';
import type { Reporter } from '../report/reporter.ts';
import type { Catalogue } from '../run/plan/catalogue.ts';
import {
  type Test,
  faultNemesisNames,
  isProgramSource,
  byNameRemarks,
  survivalRemarks,
  primaryTargets,
  randomPrimaryRemarks,
} from '../run/plan/plan.ts';
import { stopEarlyRemarks } from '../run/drive/watches/violation-watch.ts';
import type { FinishedRun } from '../run/finish.ts';
import { formatBatch, formatKeep, formatVerdict } from './campaign-text.ts';
import { withNodes } from './nodes.ts';
import { checkDefaults, withDefaults } from './options/defaults.ts';
import type { TestArguments } from './options/run-flags.ts';
import { placeProgram, placeSystems } from './placement.ts';
import type { CommandRows } from './records/command-rows.ts';
import { createCommandRows } from './records/row-reporters.ts';
import { type RunOutput, showRun, showSeed } from './run-reports.ts';
import { recordedOutcome, runResult } from './run-result.ts';
import { campaignRemarks, showEvents } from './show-events.ts';
import { type Terminal, interruptible } from './terminal.ts';

/** `moreReports` run after the reports of the configuration. */
export async function showTest(
  given: TestArguments,
  terminal: Terminal,
  moreReports: readonly Reporter[] = [],
): Promise<Result> {
  if (given.env === 'sim') await placeProgram(given);
  const loaded = await loadDefinitions(given, builtIn);
  checkDefaults(loaded);
  const options = withDefaults(given, loaded);
  requireClaim(options, loaded);
  const definitions = await withNodes(loaded, options, terminal);
  if (options.env === 'sim') await placeSystems(options, definitions, [definitions.system]);
  const { json = false, store = defaultResultsFolder, seeds = 1 } = options;
  const rows = createCommandRows('test', options, terminal);
  const print = json ? terminal.note : (text: string) => rows.print(text);
  const output = { terminal, json, print, reports: [...(definitions.config.reports ?? []), ...moreReports] };
  const show = await showEvents(terminal, {
    progressEvery: rows.progressEvery,
    repeat: ({ test: one }) => formatRepeat(one, { store }),
  });
  // Redrawing the progress would erase the lines of a node program.
  const hidesProgress = [options.logStderr, options.logNetSend, options.logNetRecv].includes(true);
  const emit: Observer<TestEvent>['emit'] = (event) => {
    if (event.type === 'planned') rows.removeOldFiles();
    if (event.type === 'planned') for (const line of describePlan(event, definitions, seeds)) print(line);
    else if (event.type === 'nemeses-selected') print(describeSelection(event.test, definitions.catalogue));
    else if (event.type !== 'run-progressed' || !hidesProgress) show(event);
  };
  return await interruptible(terminal, async (signal) => {
    const writeReports: Observer['writeReports'] = (run, role) =>
      role === 'result'
        ? showSingleRun(output, run, store, signal)
        : showSeed(output, json && traitsOf(run.report.plan.environment).isDeterministic ? null : print, run, role);
    const times = { timeLimit: given.timeLimit, defaultTimeLimit: options.timeLimit };
    const result = await test({ ...options, ...times }, definitions, { emit, writeReports }, signal);
    if (result.kind === 'interrupted') return interruptedResult();
    if (result.kind === 'batch') return await endBatch(result, seeds, rows, output);
    return await endRun(result, rows, print, store);
  });
}

async function endRun(
  { run, outcome, seconds }: TestResult & { kind: 'run' },
  rows: CommandRows,
  print: (text: string) => void,
  store: string,
): Promise<Result> {
  const { report, folder, saveError } = run;
  if (outcome.known !== undefined) print(formatVerdict({ outcome, failures: [] }));
  if (hasNewFailure(outcome) && folder !== null)
    for (const line of formatKeep(outcome, rows.keepCommand(folder.path))) print(line);
  rows.add(withKnownRow({ ...summarizeRun(report, folder?.name ?? null), seconds }, outcome));
  if (saveError !== null) rows.lose('run', saveError);
  return {
    ...runResult(recordedOutcome(outcome, await rows.end(outcome.exitCode)), run, store),
    repeatCommand: report.command,
  };
}

function describePlan(
  { test: planned, request }: TestEvent & { type: 'planned' },
  { notes = [] }: Definitions,
  seeds: number,
): readonly string[] {
  const { plan, system } = planned;
  const choosesWorkload = plan.source?.flag === 'bin' && request.workload === undefined;
  const targets = system.leadership === 'leaderless' ? primaryTargets(planned) : [];
  return [
    `Environment: ${plan.environment}, because ${plan.environmentReason}. Seed: ${plan.seed}.`,
    ...notes,
    ...describeMembers(system),
    ...(choosesWorkload ? [`Workload: ${plan.workload}, because no --workload was given.`] : []),
    ...stopEarlyRemarks(planned),
    // A single run prints these remarks in its summary instead.
    ...(seeds === 1 ? [] : [...campaignRemarks(planned), ...randomPrimaryRemarks(plan.system, targets)]),
  ];
}

/** Describes which nemeses `--nemesis all` has selected and skipped. */
function describeSelection(planned: Test, { nemeses }: Catalogue): string {
  const { nemeses: selected, environment, source } = planned.plan;
  if (isProgramSource(source))
    return `Faults: ${selected.join(', ')}. A program gets kill, clock and packets:duplicate only if you name them.`;
  const names = Object.keys(nemeses).filter(
    (name) =>
      nemeses[name]?.variants.length !== 0 &&
      nemeses[name]?.byNameOnly !== true &&
      !faultNemesisNames(planned).includes(name),
  );
  const skipped = ` Skipped: ${names.join(', ')} (unsupported, or beyond the claims' assumptions); name one with --nemesis to see why.`;
  const rest = names.length === 0 ? '' : skipped;
  return [
    `Faults in the environment ${environment}: ${selected.join(', ')}.${rest}`,
    ...byNameRemarks(planned, nemeses),
    ...survivalRemarks(planned),
  ].join(' ');
}

/**
 * After an interruption, a simulated run with more events than this gets no HTML page or plots, because writing them
 * would delay the exit by more than a second.
 */
const maxEventsAfterSignal = 50_000;

async function showSingleRun(output: RunOutput, run: FinishedRun, store: string, signal: AbortSignal): Promise<void> {
  const { report, history, folder } = run;
  const skipsPages =
    traitsOf(report.plan.environment).hasVirtualTime && signal.aborted && history.length > maxEventsAfterSignal;
  await showRun(output, run, skipsPages ? ['plots', 'html'] : []);
  if (skipsPages && folder !== null)
    output.terminal.note(
      `The page and the plots were skipped. To write them: ${formatRunCommand('check', folder.path, { store })}`,
    );
}

async function endBatch(
  { batch, setup, seconds }: TestResult & { kind: 'batch' },
  seeds: number,
  rows: CommandRows,
  { terminal, json, print }: Required<Pick<RunOutput, 'terminal' | 'json' | 'print'>>,
): Promise<Result> {
  const { report, totals, run, saveError } = batch;
  const first = setup.request.seed;
  const shown = planTest(setup, totals.count === 0 ? first : representativeSeed(report, totals));
  if (json) terminal.print(JSON.stringify({ ...report, version: run?.report.versions.store, seconds }, null, 2));
  else print(formatBatch(report, seconds, shown.plan.nemeses.join(','), run));
  if (report.failing !== null && run?.folder != null)
    for (const line of formatKeep(report.outcome, rows.keepCommand(run.folder.path))) print(line);
  const repeat = formatRepeat(shown, setup);
  if (report.failing !== null) print(`\nRepeat this seed with:\n  ${repeat}`);
  rows.add(campaignRow({ ...batch, identity: identifyTest(shown, repeat), kept: savedRunRow(run) }));
  if (saveError !== null) rows.lose(`run of seed ${shown.plan.seed}`, saveError);
  const outcome = recordedOutcome(report.outcome, await rows.end(report.outcome.exitCode));
  const repeatAll = `${formatRepeat(planTest(setup, first), setup)} --seeds ${seeds}`;
  return { ...runResult(outcome, run, setup.store), repeatCommand: report.failing === null ? repeatAll : repeat };
}
