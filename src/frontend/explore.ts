/** Runs `explore`, prints its events and its result, and records the result. */
import { describeDropped } from '../campaigns/seeds/batch.ts';
import type { Observer } from '../campaigns/events.ts';
import { type ExploreEvent, type ExploreResult, explore, willShrink } from '../campaigns/explore/explore.ts';
import { type CrashCases, noCrashCases } from '../campaigns/explore/crash-cases.ts';
import { programName } from '../campaigns/installation.ts';
import { identifyFlags, supersedeShard } from '../campaigns/merge/merge.ts';
import { defaultResultsFolder } from '../campaigns/options.ts';
import { requireClaim } from '../campaigns/request.ts';
import { kindOf } from '../campaigns/kinds/kind-of.ts';
import { formatRunCommand, planTest } from '../campaigns/run-test.ts';
import type { SeedTotals } from '../campaigns/seeds/seed-totals.ts';
import { catalogue as builtIn } from '../catalogue/built-in.ts';
import { describeMembers } from '../catalogue/resolve-store.ts';
import { type Definitions, type LoadedDefinitions, loadDefinitions, withResolved } from '../catalogue/configuration.ts';
import { describeCommandCounts } from '../core/command-tally.ts';
import { UsageError } from '../core/errors.ts';
import { pluralize } from '../core/format.ts';
import { type Test, faultNemesisNames, primaryTargets, randomPrimaryRemarks, scriptIn } from '../run/plan/plan.ts';
import { repeatCommand } from '../run/plan/command.ts';
import { formatShard } from '../run/plan/shard.ts';
import { callsAdmin } from '../run/schedule/selection.ts';
import {
  formatDetails,
  formatJson,
  formatSaveWarnings,
  formatVerdict,
  locateShrunkRun,
  savedFailures,
} from './campaign-text.ts';
import { withDefaults } from './options/defaults.ts';
import type { ExploreArguments } from './options/run-flags.ts';
import {
  type Invocation,
  requireSharedSeed,
  selectWorkFlags,
  singleSeedCommand,
  singleSiteCommand,
} from './options/work-flags.ts';
import {
  type ExploreRecording,
  fullCommandOf,
  recordExploration,
  recordOpenSearch,
} from './records/record-exploration.ts';
import { withNodes } from './nodes.ts';
import { placeProgram, placeSystems } from './placement.ts';
import { createCommandRows } from './records/row-reporters.ts';
import { Summaries, showSeed } from './run-reports.ts';
import { describeAvoided, describeCrashCases, describeReach, describeSeedKinds } from './search-reach.ts';
import { type EventSettings, campaignRemarks, showEvents } from './show-events.ts';
import { type Terminal, interruptible } from './terminal.ts';
import type { Result } from './result.ts';
import { searchesOnlyCommands } from '../campaigns/explore/tables/command-seeds.ts';

/** The state of `explore` or `sweep` once the system under test is loaded. */
export interface SearchView<Options> extends Omit<ExploreRecording, 'options'> {
  readonly options: Options;
  readonly definitions: Definitions;
  readonly terminal: Terminal & { readonly verbose: boolean };
}

/**
 * Prepares `explore` or `sweep`: loads the system, applies the configured defaults, and finds the nodes. Both commands
 * are recorded in the results folder under the name `explore`.
 */
export async function prepareSearch<Options extends Omit<ExploreArguments, 'failOn'>>(
  given: Options,
  terminal: Terminal,
  { flags }: Invocation,
): Promise<SearchView<Options>> {
  await placeProgram(given);
  const loaded = await loadDefinitions(given, builtIn);
  const options = withDefaults(given, loaded, (flag) => isConfigurable(flag, loaded));
  requireSharedSeed(options);
  requireClaim(options, loaded);
  const definitions = await withNodes(loaded, { ...options, env: options.env ?? 'sim' }, terminal);
  await placeSystems(options, definitions, [definitions.system]);
  const rows = createCommandRows('explore', options, terminal);
  // In CI, the run folders may not be preserved, so the log gets the statistics and the full commands.
  const verbose = terminal.verbose === true || rows.isQuiet;
  const workFlags = selectWorkFlags({ ...flags, env: undefined }, definitions.catalogue);
  return { options, definitions, terminal: { ...terminal, verbose }, rows, workFlags };
}

export async function showExplore(
  given: ExploreArguments,
  terminal: Terminal,
  invocation: Invocation,
): Promise<Result> {
  if (given.resume === true && given.seed === undefined)
    throw new UsageError('--resume needs a --seed that is the same for every attempt, for example --seed 1.');
  const prepared = await prepareSearch(given, terminal, invocation);
  // The test that a seed selects for a store depends on `--env`, so all shards must use the same value.
  const workFlags = { ...prepared.workFlags, ...(isStore(prepared.definitions) && given.env && { env: given.env }) };
  const view = { ...prepared, workFlags, summaries: new Summaries() };
  const { options, definitions } = view;
  // JSON includes the trace hash of each failure, and a shard's result may be merged into JSON.
  const hashesFailures = options.json === true || options.shard !== undefined;
  const isResumable = options.shard !== undefined || options.resume === true;
  const flagsKey = isResumable ? identifyFlags(view.workFlags) : undefined;
  const work = async (signal: AbortSignal): Promise<Result> => {
    const result = await explore(
      { ...options, hashesFailures, flagsKey },
      definitions,
      await observe(view, signal),
      signal,
    );
    printResult(view, result);
    return await recordExploration(view, result);
  };
  return await interruptible(terminal, work, 'Interrupted: reporting the results so far.');
}

const isStore = ({ catalogue, system = '' }: Definitions): boolean => catalogue.systems[system]?.kind === 'store';

interface View extends SearchView<ExploreArguments> {
  readonly summaries: Summaries;
}

/** The other configured defaults are meant for `test`. They would pin options that each seed should draw at random. */
function isConfigurable(flag: string, loaded: LoadedDefinitions): boolean {
  const tested = withResolved(loaded).catalogue.systems[loaded.system ?? ''];
  if (flag === 'node-count') return tested !== undefined && kindOf(tested).keepsNodeCount;
  return ['workload', 'reporter', 'keep-data', 'failures'].includes(flag);
}

async function observe(view: View, signal: AbortSignal): Promise<Observer<ExploreEvent>> {
  const {
    options: { json, shard, store = defaultResultsFolder },
    definitions,
    terminal,
    rows,
    summaries,
  } = view;
  const announce = json === true ? terminal.note : (text: string) => rows.print(text);
  let cases = noCrashCases;
  const repeat: EventSettings['repeat'] = ({ result, test, path }) => {
    if (scriptIn(test.plan) !== undefined && path !== undefined) return formatRunCommand('replay', path, { store });
    return result.needsFullCommand === true
      ? repeatCommand(test, programName())
      : shortCommandOf(view, cases, result.seed);
  };
  const show = await showEvents(terminal, { progressEvery: rows.progressEvery, repeat });
  return {
    emit(event) {
      if (event.type === 'planned') rows.removeOldFiles();
      if (event.type === 'planned') for (const line of describePlan(view, event)) announce(line);
      else if (event.type === 'calibrated')
        for (const line of describeCalibration(event, terminal.verbose, signal.aborted)) announce(line);
      else if (event.type === 'cases-listed') {
        ({ cases } = event);
        announce(
          `Some seeds run one of ${pluralize(cases.total, 'crash case')}, each of which crashes a single node at one disk call.`,
        );
      } else if (event.type === 'attempt-started') {
        if (!event.isResumed && shard !== undefined) supersedeShard(store, shard, view.workFlags);
      } else if (event.type === 'failure-saved') recordOpenSearch(view, event.result);
      else if (event.type === 'judged') printVerdict(view, event);
      else show(event);
    },
    writeReports(run, role) {
      const isQuiet = role === 'first-failure' && (!terminal.verbose || json === true);
      const print = role === 'never-worked' ? (text: string) => rows.print(text) : summaries.collect(run);
      return showSeed({ terminal, json, reports: definitions.config.reports }, isQuiet ? null : print, run, role);
    },
  };
}

/** Returns the command that repeats one seed. A crash case depends on the first seed, so its command is a sweep. */
function shortCommandOf({ workFlags, options }: View, { bySeed }: CrashCases, seed: number): string {
  const own = bySeed.get(seed);
  return own === undefined
    ? singleSeedCommand(workFlags, seed, options)
    : singleSiteCommand(workFlags, own.request.seed, own.siteId);
}

function describePlan(
  { options: { seeds, shard, for: budget }, definitions: { notes = [] } }: View,
  { range, requested, drawn, omitted, isolates }: ExploreEvent & { type: 'planned' },
): readonly string[] {
  const { system, plan } = drawn;
  const count = pluralize(range.count, 'seed');
  const amount =
    budget === undefined ? count : `${seeds === undefined ? 'new seeds' : `up to ${count}`} for ${budget.text}`;
  const part = shard === undefined ? '' : ` (shard ${formatShard(shard)})`;
  return [
    `Exploring ${plan.system} ${isolates ? 'on isolated processes and ' : ''}in simulation: ${amount}, starting at ${range.first}${part}.`,
    ...notes,
    ...describeMembers(system),
    ...(omitted === null ? [] : [omitted]),
    ...randomPrimaryRemarks(plan.system, system.leadership === 'leaderless' ? primaryTargets(requested()) : []),
    ...campaignRemarks(drawn),
  ];
}

function describeCalibration(
  { preparation: { measured, remarks, neverWorked }, omitted, workloads }: ExploreEvent & { type: 'calibrated' },
  verbose: boolean,
  isInterrupted: boolean,
): readonly string[] {
  if (neverWorked !== undefined) return [];
  const failures = measured.findings.map((text) => `The calibration run failed: ${text}`);
  const results = remarks.map((remark) => remark[verbose ? 'long' : 'short']).join(verbose ? '\n' : ' ');
  const drawn = workloads.length > 1 ? `Workloads: ${workloads.join(', ')}. To test only one, use --workload.` : '';
  return [...failures, failures.length > 0 || isInterrupted ? '' : results, drawn, omitted ?? ''].filter(
    (line) => line !== '',
  );
}

function printVerdict({ options, terminal, rows }: View, event: ExploreEvent & { type: 'judged' }): void {
  const { report, seconds } = event;
  const json = options.json === true;
  // JSON output and CI logs are held back until the failure has been shrunk, so print the headline now.
  if (json ? willShrink(options, report) : rows.isQuiet && report.failing !== null)
    terminal.note(report.outcome.headline);
  if (!json) rows.print(formatVerdict(report));
  else if (!willShrink(options, report)) terminal.print(formatJson(report, seconds, fullCommandOf(event)));
}

function printResult(view: View, result: ExploreResult): void {
  const { options, terminal, rows, summaries } = view;
  const { report, totals, seconds, setup, shrunk } = result;
  const fullCommand = fullCommandOf(result);
  const shrunkRun = locateShrunkRun(setup.store, shrunk?.summary);
  const saved = savedFailures(result.saved, shrunkRun, shrunk?.run.report);
  if (options.json === true) {
    if (willShrink(options, report)) terminal.print(formatJson(report, seconds, fullCommand, shrunkRun));
    for (const [seed, { path }] of saved) terminal.note(`Saved seed ${seed} in ${path}`);
  } else if (result.neverWorked === undefined)
    rows.print(
      formatDetails({
        exploration: report,
        requested: options.for === undefined ? result.range.count : totals.count,
        seconds,
        cpuSeconds: result.cpuSeconds,
        checksDeterminism: (options.checkDeterminism ?? 0) > 0,
        verbose: terminal.verbose,
        saved,
        summary: terminal.verbose
          ? summaries.of(shrunk?.run ?? result.saved.find((one) => one.result.kind !== 'valid')?.run)
          : '',
        runCommand: (name, path) => formatRunCommand(name, path, setup),
        keepCommand: rows.keepCommand,
        fullCommand,
        shortCommand: (seed) => shortCommandOf(view, result.cases, seed),
      }),
    );
  for (const warning of result.saved.flatMap(formatSaveWarnings)) terminal.note(warning);
  if (terminal.verbose && result.rotation !== undefined && totals.count > 0)
    for (const line of describeSeedKinds(result.rotation, totals, result.cases)) terminal.note(line);
  for (const line of describeCrashCases(result.cases, result.coveredCases)) terminal.note(line);
  // Seeds are dropped when the time is up. A verdict other than a failure already mentions them.
  if (report.outcome.exitCode === 1) for (const line of describeDropped(totals)) terminal.note(line);
  for (const line of describeAvoided(result.avoidedCommands, options.workload)) terminal.note(line);
  if (report.outcome.exitCode !== 0) return;
  for (const line of totals.commandCounts === undefined ? [] : describeCommandCounts(totals.commandCounts))
    terminal.note(line);
  const test = planTest(setup, setup.request.seed);
  for (const line of describeReach(test, totals, result.replacesLeader)) terminal.note(line);
  noteUnusedNemeses(terminal, test, totals);
}

function noteUnusedNemeses(
  { note }: Terminal,
  test: Test,
  { nemeses: used, proven, provenVariants }: SeedTotals,
): void {
  const unused = faultNemesisNames(test).filter((name) => !used.includes(name) && proven[name] === undefined);
  // The workload `commands` has already said which nemeses it draws from.
  if (unused.length > 0 && !searchesOnlyCommands(test))
    note(`No seed used ${unused.join(', ')}. Run more seeds, or select fewer nemeses with --nemesis.`);
  const functions = test.selections.find(callsAdmin)?.variants.map(({ name }) => `admin:${name}`) ?? [];
  for (const name of functions.filter((one) => provenVariants[one] === undefined))
    note(`${name} succeeded in no seed. To see why, run harness test with --nemesis ${name}.`);
}
