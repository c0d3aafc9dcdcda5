/** `harness explore`: runs many simulated seeds in parallel, each with randomly drawn options. */
import { callsAdmin } from '../../run/schedule/selection.ts';
import { availableParallelism } from 'node:os';
import { printable } from 'knossos-ts';
import { type Row, explanationRows } from '../../../reports/index.ts';
import { stores } from '../../../systems/stores/index.ts';
import { pluralize } from '../../core/format.ts';
import { includesAll } from '../../core/nemesis-list.ts';
import { UsageError, messageOf } from '../../core/errors.ts';
import type { Measurements } from '../../campaigns/explore/calibration.ts';
import { searches } from '../../campaigns/explore/searches.ts';
import { type DeterminismCheck, isNondeterministic } from '../../campaigns/explore/determinism.ts';
import { type Exploration, judgeExploration } from '../../campaigns/explore/exploration.ts';
import { type ShardResult, writeShardResult } from '../../campaigns/explore/shard-result.ts';
import { representativeSeed } from '../../campaigns/batch.ts';
import { selectExamples } from '../../campaigns/failure-groups.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { describeUnrepeatable, repeatCommand } from '../../run/plan/command.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { faultNemesisNames, primaryTargets, randomPrimaryRemarks } from '../../run/plan/plan.ts';
import { formatShard, seedRange } from '../../run/plan/shard.ts';
import { type Seeds, isOnlyExit, pastExits } from '../../campaigns/run-seeds.ts';
import { type SeedResult, isFailing } from '../../campaigns/seed-result.ts';
import type { SeedTotals } from '../../campaigns/seed-totals.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { FinishedRun } from '../../run/run.ts';
import type { RunSummary, Shard } from '../../report/run-summary.ts';
import { type Campaign, type CampaignResult, type SavedRun, logProgress, runCampaign } from '../execution/campaign.ts';
import {
  type SavedFailure,
  formatDetails,
  formatJson,
  formatSaveWarnings,
  formatVerdict,
  locateShrunkRun,
  type SavedShrunkRun,
} from '../execution/campaign-text.ts';
import { catalogue as own } from '../catalogue.ts';
import { type Configured, configure } from '../configuration.ts';
import { describeServices } from '../compose-store.ts';
import { simulated } from '../execution/environments.ts';
import { readFaultPattern } from '../execution/fault-pattern-flag.ts';
import { readNetwork } from '../execution/latency.ts';
import { type TimeBudget, judgeWithinBudget, readTimeBudget, seedsPerMachine } from '../execution/time-budget.ts';
import { readKeepData } from '../execution/keep-data.ts';
import { type FlagValues, readCount, defaultResultsFolder, readString } from '../flag-values.ts';
import { checkNeverWorked } from '../execution/never-worked.ts';
import { describeOmittedFaults } from '../execution/omitted-faults.ts';
import { requireSimulation } from '../execution/simulation-only.ts';
import { programName } from '../program.ts';
import { readRequest } from '../execution/request.ts';
import { createCommandRows } from '../results/row-reporters.ts';
import { calibrateTimeout, describeRecoveryTime } from '../execution/calibrate-timeout.ts';
import { parseSearch, createSwarm } from '../execution/seed-draws.ts';
import { SeedPool } from '../execution/seed-pool.ts';
import { type ShrunkFailure, shrinkFailure } from '../execution/shrink-failure.ts';
import { savedRunRow, campaignRow } from '../execution/campaign-row.ts';
import {
  selectWorkFlags,
  formatCommand,
  maxSeeds,
  parseShardFlag,
  singleSeedCommand,
} from '../execution/work-flags.ts';
import { type Terminal, interruptible } from '../terminal.ts';
import { type TestCommand, campaignRemarks, formatRunCommand, identifyTest, planTest } from '../execution/run-test.ts';
import { requireFolder } from '../results/writable.ts';
import type { Result } from '../../api/result.ts';
import { recordedOutcome, runResult } from '../results/run-result.ts';

/** The maximum number of failed runs that are saved to the results folder. */
const maxSavedRuns = 3;

/** The default of `--seeds`. It is lower for node programs and stores, where one seed takes seconds. */
const defaultSeeds = { protocol: 1000, program: 200, service: 100 };

export async function exploreCommand(given: FlagValues, terminal: Terminal): Promise<Result> {
  const { catalogue, reports, source, flags, notes = [] } = await configureExploration(given);
  const asked = readRequest(flags, suggestedSystems(catalogue));
  const request = { ...asked, source, nemesis: asked.nemesis ?? ['all'], liveness: flags['liveness'] !== false };
  const json = flags['json'] === true;
  const store = readString(flags, 'store') ?? defaultResultsFolder;
  const keepData = readKeepData(flags);
  const rows = createCommandRows('explore', flags, terminal);
  const verbose = flags['verbose'] === true || rows.isQuiet;
  const output = { json, terminal: { ...terminal, verbose }, rows };
  const command = { request, chosen: simulated(), catalogue, reports, store, keepData, ...output };
  requireFolder(command.store, '--store');
  const system = catalogue.systems[request.system];
  const kind = system?.kind ?? 'protocol';
  const { wanted, first, count, shard, budget } = readSeeds(flags, request.seed, defaultSeeds[kind]);
  const twice = readCount(flags, 'check-determinism', 0);
  const jobs = readCount(flags, 'jobs', availableParallelism());
  const swarmFor = (base: PlanRequest, measured?: Measurements) =>
    createSwarm(base, command.chosen, catalogue, parseSearch(flags), measured);
  // Validate the arguments before anything is printed or run.
  const uncalibrated = swarmFor(request);
  const announce = json ? terminal.note : (text: string) => rows.print(text);
  announce(`Exploring ${request.system} in simulation: ${describeSeeds(flags, { first, count, shard, budget })}.`);
  for (const line of notes) announce(line);
  for (const line of system === undefined ? [] : describeServices(system)) announce(line);
  const announceOmitted = (added?: readonly string[]): void => {
    const omitted = describeOmittedFaults(command, added);
    if (omitted !== null) announce(omitted);
  };
  // A program's faults depend on its calibration.
  if (kind !== 'program') announceOmitted();
  for (const remark of listRemarks(command, uncalibrated(first))) announce(remark);
  const options: Omit<ExploreOptions, 'draw'> = {
    seeds: { first, count, keepGoing: flags['keep-going'] === true, isOutOfTime: budget?.isUsed },
    totalSeeds: wanted,
    shard,
    budget,
    jobs,
    determinismSeeds: twice,
    isStore: kind === 'service',
    isSupervised: kind !== 'protocol',
    // Use the flags as typed, so that printed commands keep the path if `--system` names a file.
    workFlags: selectWorkFlags({ ...given, ...withoutAliases(given), env: undefined }),
    shrinks: flags['shrink'] !== false,
    verbose,
  };
  const work = async (signal: AbortSignal): Promise<Result> => {
    if (system === undefined || kind === 'protocol')
      return await explore(command, { ...options, draw: uncalibrated }, signal);
    const calibrated = await calibrateTimeout(command, announce, signal);
    const policy = searches[parseSearch(flags)];
    const neverWorked = kind === 'program' ? await checkNeverWorked(command, calibrated, policy, signal) : null;
    const noSeeds = { ...options, seeds: { ...options.seeds, count: 0 }, draw: uncalibrated };
    if (neverWorked !== null) return await explore(command, { ...noSeeds, neverWorked }, signal);
    const recovery = policy.isDeep === true && !signal.aborted ? describeRecoveryTime(calibrated, system) : null;
    const results = [calibrated.note, recovery].flatMap((note) => note?.[verbose ? 'long' : 'short'] ?? []);
    const mayKill = calibrated.measured.restoresState && includesAll(request.nemesis) && policy.isDeep === true;
    const addsKills = mayKill && !faultNemesisNames(planTest(command, first)).includes('kill');
    if (addsKills) results.push('The program restores state from its files, so its nodes are also killed.');
    if (results.length > 0) announce(results.join(verbose ? '\n' : ' '));
    if (kind === 'program') announceOmitted(addsKills ? ['kill'] : []);
    const nemesis = addsKills ? [...planTest(command, first).plan.nemeses, 'kill'] : request.nemesis;
    const seeds = { ...options.seeds, looksPastExits: kind === 'program' && !calibrated.hasFailed };
    return await explore(
      command,
      { ...options, seeds, draw: swarmFor({ ...calibrated.request, nemesis }, calibrated.measured) },
      signal,
    );
  };
  return interruptible(terminal, work, 'Interrupted: reporting the results so far.');
}

/** `drawn` is the request of the first seed. */
function listRemarks(command: TestCommand, drawn: PlanRequest): readonly string[] {
  const test = planTest({ ...command, request: drawn }, drawn.seed);
  const targets = test.system.leadership === 'leaderless' ? primaryTargets(planTest(command, drawn.seed)) : [];
  return [...randomPrimaryRemarks(drawn.system, targets), ...campaignRemarks(test)];
}

interface SeedRange extends Pick<ExploreOptions, 'shard' | 'budget'>, Pick<Seeds, 'first' | 'count'> {}

/** Returns the seeds of this machine. `wanted` is the number of seeds over all shards. */
function readSeeds(flags: FlagValues, seed: number, fallback: number): SeedRange & { readonly wanted: number } {
  const [shard, budget] = [parseShardFlag(flags), readTimeBudget(flags)];
  const unlimited = Math.min(maxSeeds, seedsPerMachine * (shard?.count ?? 1));
  const wanted = readCount(flags, 'seeds', budget === null ? fallback : unlimited, undefined, maxSeeds);
  if (seed > Number.MAX_SAFE_INTEGER - wanted + 1)
    throw new UsageError(`--seed ${seed} is too large for ${wanted} seeds. Use a smaller one.`);
  const { skipped, count } = shard === null ? { skipped: 0, count: wanted } : seedRange(shard, wanted);
  return { wanted, first: seed + skipped, count, shard, budget };
}

function describeSeeds(flags: FlagValues, { first, count, shard, budget }: SeedRange): string {
  const seeds = pluralize(count, 'seed');
  const amount =
    budget === null ? seeds : `${flags['seeds'] === undefined ? 'new seeds' : `up to ${seeds}`} for ${budget.text}`;
  return `${amount}, starting at ${first}${shard === null ? '' : ` (shard ${formatShard(shard)})`}`;
}

/** Returns flag overrides that make printed commands use `--network` and `--fault-pattern` instead of their aliases. */
const withoutAliases = (flags: FlagValues): FlagValues => ({
  network: readNetwork(flags),
  latency: undefined,
  'latency-dist': undefined,
  ...(flags['fault-bursts'] === undefined
    ? {}
    : { 'fault-pattern': `timeout=${readString(flags, 'fault-bursts')}`, 'fault-bursts': undefined }),
});

/**
 * The flags whose configured defaults apply to `explore`. Other configured defaults are meant for `test`. They would
 * pin options that each seed should draw at random.
 */
const configurableFlags = ['system', 'workload', 'reporter', 'keep-data'];

async function configureExploration(given: FlagValues): Promise<Configured> {
  requireSimulation(given);
  const { name, settings } = readFaultPattern(given);
  if (name !== undefined || Object.keys(settings).some((key) => key !== 'fault-pattern timeout'))
    throw new UsageError(
      'In harness explore, each seed draws its own pattern, so --fault-pattern takes only timeout=TIME. To change the mix, use --search.',
    );
  const configured = await configure(given, own);
  const { catalogue, flags } = configured;
  // For a store, also keep the configured node count, because the store may not work with any other.
  const isStore = catalogue.systems[readString(flags, 'system') ?? '']?.kind === 'service';
  const kept = isStore ? [...configurableFlags, 'node-count'] : configurableFlags;
  const defaults = Object.fromEntries(kept.map((flag) => [flag, flags[flag]]));
  return { ...configured, flags: { ...given, ...defaults, env: undefined } };
}

/** The systems to suggest. Third-party stores must be installed first, so they are left out. */
const suggestedSystems = ({ systems }: Catalogue): readonly string[] =>
  Object.keys(systems).filter((name) => systems[name] !== stores[name]);

interface ExploreOptions {
  /** The seeds that this machine runs. */
  readonly seeds: Seeds & { readonly keepGoing: boolean };
  /** The number of seeds over all shards. */
  readonly totalSeeds: number;
  readonly shard: Shard | null;
  readonly budget: TimeBudget | null;
  /** The maximum number of seeds that run at once. */
  readonly jobs: number;
  /** How many seeds are run twice, counted from the first seed of the first shard. */
  readonly determinismSeeds: number;
  /** Whether the system is a node program or a store. Its first seed and every failure are then run twice. */
  readonly isSupervised: boolean;
  readonly isStore: boolean;
  readonly draw: (seed: number) => PlanRequest;
  /** The run that decides the outcome in place of the seeds. */
  readonly neverWorked?: FinishedRun;
  /** The flags that determine which runs are executed. */
  readonly workFlags: FlagValues;
  /** Whether to shrink the first failure. */
  readonly shrinks: boolean;
  /** Whether to print statistics and full commands. Always true in CI, where the run folders may not be preserved. */
  readonly verbose: boolean;
}

async function explore(command: TestCommand, options: ExploreOptions, signal: AbortSignal): Promise<Result> {
  const { terminal, json, chosen, rows } = command;
  const { seeds, shard, budget, determinismSeeds, draw, workFlags, shrinks, verbose } = options;
  const fullCommand = (seed: number): string =>
    repeatCommand(planTest({ ...command, request: draw(seed) }, seed), programName());
  const summary: string[] = [];
  const willShrink = ({ failing }: Exploration): boolean => shrinks && failing !== null;
  const isCutShort = ({ count }: SeedTotals): boolean => signal.aborted && count < seeds.count;
  await using pool = new SeedPool(chosen.reason, options.jobs);
  let { cpuSeconds } = pool;
  const campaign: Campaign<Exploration> = {
    seeds,
    requestFor: draw,
    judge: (totals) => judgeSeeds(totals, options, isCutShort(totals)),
    determinism: checkDeterminism(command, options),
    ...selectSeeds(options, followSeeds(command, seeds), signal),
    repeat: (seed) => singleSeedCommand(workFlags, seed),
    onVerdict: (verdict, elapsed) => {
      ({ cpuSeconds } = pool);
      // JSON output and CI logs are held back until the failure has been shrunk, so print the headline now.
      if (json ? willShrink(verdict) : rows.isQuiet && verdict.failing !== null)
        terminal.note(verdict.outcome.headline);
      if (!json) rows.print(formatVerdict(verdict));
      else if (!willShrink(verdict)) terminal.print(formatJson(verdict, elapsed, fullCommand));
    },
    printSummary: verbose && !json ? (text) => void summary.push(text) : null,
  };
  const result = await runCampaign(command, campaign, pool, signal);
  const { report, totals, seconds } = result;
  const isOutOfTime = budget?.isUsed() === true && !isCutShort(totals);
  const shrunk = willShrink(report) ? await shrinkFirst(command, draw, result.saved, pool, signal) : null;
  const shrunkRun = locateShrunkRun(command.store, shrunk?.summary);
  if (json && willShrink(report)) terminal.print(formatJson(report, seconds, fullCommand, shrunkRun));
  const saved = savedFailures(result.saved, shrunkRun, shrunk?.run?.report);
  const checksDeterminism = determinismSeeds > 0;
  if (json) for (const [seed, { path }] of saved) terminal.note(`Saved seed ${seed} in ${path}`);
  else if (options.neverWorked === undefined) {
    const commands = {
      runCommand: (name: string, path: string) => formatRunCommand(name, path, command),
      fullCommand,
      shortCommand: (seed: number) => singleSeedCommand(workFlags, seed),
    };
    const details = {
      exploration: report,
      requested: budget === null ? seeds.count : totals.count,
      seconds,
      cpuSeconds,
      checksDeterminism,
      verbose,
      saved,
    };
    rows.print(
      formatDetails({ ...details, ...commands, summary: (verbose ? shrunk?.text : undefined) ?? summary.join('\n') }),
    );
  }
  for (const warning of result.saved.flatMap(formatSaveWarnings)) terminal.note(warning);
  if (report.outcome.exitCode === 0) noteUnusedNemeses(command, totals);
  rows.add(summarize(command, options, { ...result, shrunk: shrunk?.summary }, fullCommand));
  if (shard !== null) saveShardResult(command, options, { seconds, totals, isOutOfTime }, fullCommand);
  const record = await rows.end(report.outcome.exitCode, (whole) => (shard === null ? whole : { ...whole, shard }));
  const run = shrunk?.run ?? result.saved[0]?.run ?? options.neverWorked ?? null;
  const repeat = formatRepeat(command, options, report);
  return { ...runResult(recordedOutcome(report.outcome, record), run, command.store), repeatCommand: repeat };
}

function judgeSeeds(
  totals: SeedTotals,
  { seeds, budget, neverWorked }: ExploreOptions,
  isCutShort: boolean,
): Exploration {
  if (neverWorked !== undefined) return { ...judgeExploration(totals, 0), outcome: neverWorked.report.outcome };
  if (budget === null) return judgeExploration(totals, seeds.count);
  return judgeWithinBudget(
    totals,
    isCutShort ? `The search was interrupted before the end of --for ${budget.text}.` : null,
  );
}

/** Saves one failure per symptom. Without any, saves one undecided or inconclusive seed of a store, for its logs. */
function selectSeeds(
  { isStore }: ExploreOptions,
  onResult: (result: SeedResult) => void,
  signal: AbortSignal,
): Pick<Campaign<Exploration>, 'selectSeedsToSave' | 'onResult'> {
  const first: { [Kind in SeedResult['kind']]?: SeedResult } = {};
  return {
    selectSeedsToSave: ({ failures }) =>
      failures.length > 0 || !isStore || signal.aborted
        ? selectExamples(failures, maxSavedRuns)
        : [first.unknown ?? first.inconclusive ?? []].flat(),
    onResult: (result) => {
      first[result.kind] ??= result;
      onResult(result);
    },
  };
}

/** Returns the command that repeats the first failing seed, or else the whole exploration. */
const formatRepeat = (
  { request }: TestCommand,
  { workFlags, shard }: ExploreOptions,
  { failing }: Exploration,
): string =>
  failing === null
    ? formatCommand('explore', workFlags, { seed: request.seed, shard: shard && formatShard(shard) })
    : singleSeedCommand(workFlags, failing.seed);

/**
 * Returns an `onResult` callback that logs progress. If a seed fails only because a node exited, the callback also
 * explains why the search continues.
 */
function followSeeds({ terminal, rows }: TestCommand, seeds: Seeds): (result: SeedResult) => void {
  const log = logProgress(terminal.note, rows.progressEvery, seeds.isOutOfTime === undefined ? seeds.count : null);
  let explains = seeds.looksPastExits === true && seeds.keepGoing !== true;
  return (result) => {
    log(result);
    const left = Math.min(pastExits.seeds, seeds.first + seeds.count - 1 - result.seed);
    if (!explains || left === 0 || !isOnlyExit(result)) return;
    explains = false;
    terminal.note(
      `Seed ${result.seed}: ${result.headline} That ends a run early, so up to ${pluralize(left, 'more seed')} will be checked for a violation (Ctrl-C skips this).`,
    );
  };
}

const checkDeterminism = (
  command: TestCommand,
  { seeds, determinismSeeds, isSupervised, draw, shard }: ExploreOptions,
): DeterminismCheck => ({
  runsTwice: (result) =>
    result.seed < command.request.seed + determinismSeeds ||
    (isSupervised && (result.seed === seeds.first || isFailing(result))),
  needsHash: (seed) => seed < command.request.seed + determinismSeeds,
  // A failure needs a trace hash if it is written as JSON, because the JSON includes the hash.
  hashesFailures: command.json || shard !== null,
  describeLimit: (seed) => describeUnrepeatable(planTest({ ...command, request: draw(seed) }, seed), programName()),
});

async function shrinkFirst(
  command: TestCommand,
  draw: ExploreOptions['draw'],
  [first]: readonly SavedRun[],
  pool: SeedPool,
  signal: AbortSignal,
): Promise<ShrunkFailure | null> {
  if (first?.run == null) return null;
  const { result, run } = first;
  const { plan } = planTest({ ...command, request: draw(result.seed) }, result.seed);
  const limits = { pool, budget: 'explore' as const, progressEvery: command.rows.progressEvery };
  return await shrinkFailure(command, { name: `seed ${result.seed}`, result, run, plan, ...limits }, signal);
}

/** `shown` is the shrunk run, or else `original`. Shrinking may remove the step that caused a warning. */
function explainFailure(original: RunReport, shown: RunReport): readonly Row[] {
  if (shown === original) return explanationRows(shown, 4);
  const warning = shown.warnings === undefined ? original.warnings?.[0] : undefined;
  if (warning === undefined) return explanationRows(shown, 3);
  return [...explanationRows(shown, 2), ['hint', [`In the original run: ${printable(warning.text)}`]]];
}

/** `shrunk` is the shrunk run of the first failure. */
const savedFailures = (
  saved: readonly SavedRun[],
  shrunk?: SavedShrunkRun,
  shrunkReport?: RunReport,
): ReadonlyMap<number, SavedFailure> =>
  new Map(
    saved.flatMap(({ result, run, unfinished }, index): (readonly [number, SavedFailure])[] => {
      if (unfinished !== undefined) return [[result.seed, { path: unfinished.path, cause: null, isUnfinished: true }]];
      if (run?.folder == null) return [];
      const { report, warnings, folder } = run;
      const isStall = report.findings[0]?.kind === 'liveness';
      const details = isFailing(result)
        ? isStall
          ? warnings
          : []
        : [...report.outcome.reasons.slice(0, 2), ...warnings];
      const shown = (index === 0 ? shrunkReport : undefined) ?? report;
      // A seed also fails if it does not repeat, and its saved run then does not show why.
      const showsFailure = shown.outcome.exitCode === 1 && !isNondeterministic(result);
      const explanation = showsFailure ? explainFailure(report, shown) : undefined;
      return [[result.seed, { path: folder.path, cause: null, explanation, ...(index === 0 && { details, shrunk }) }]];
    }),
  );

function noteUnusedNemeses(command: TestCommand, { nemeses: used, provenVariants }: SeedTotals): void {
  const test = planTest(command, command.request.seed);
  const unused = faultNemesisNames(test).filter((name) => !used.includes(name));
  if (unused.length > 0)
    command.terminal.note(`No seed used ${unused.join(', ')}. Run more seeds, or select fewer nemeses with --nemesis.`);
  const functions = test.selections.find(callsAdmin)?.variants.map(({ name }) => `admin:${name}`) ?? [];
  for (const name of functions.filter((one) => provenVariants[one] === undefined))
    command.terminal.note(`${name} succeeded in no seed. To see why, run harness test with --nemesis ${name}.`);
}

/** Returns the row that represents the exploration in the command record. */
function summarize(
  command: TestCommand,
  { seeds: { first, count }, shard, budget, workFlags, neverWorked }: ExploreOptions,
  result: CampaignResult<Exploration> & Pick<RunSummary, 'shrunk'>,
  fullCommand: (seed: number) => string,
): RunSummary {
  const { report, totals, saved } = result;
  const { nemesis = ['all'], seed } = command.request;
  const test = planTest(command, seed);
  const identity = {
    ...identifyTest(test, repeatCommand(test, programName()), nemesis.join(',')),
    repeat: fullCommand(totals.count === 0 ? first : representativeSeed(report, totals)),
  };
  const missing = budget === null ? count - totals.count : 0;
  const rest = shard === null ? { seed: first + totals.count, seeds: missing } : { shard: formatShard(shard) };
  const left = missing === 0 ? null : { count: missing, why: '', repeat: formatCommand('explore', workFlags, rest) };
  const kept = savedRunRow(saved.find(({ run }) => run !== null)?.run ?? neverWorked ?? null);
  const row = campaignRow({ ...result, identity, kept, left });
  return { ...row, plan: `explore ${row.plan}` };
}

/** A write error is reported rather than thrown, so that the shard still shows its verdict. */
function saveShardResult(
  { store, rows }: TestCommand,
  { workFlags, totalSeeds, seeds, determinismSeeds, neverWorked }: ExploreOptions,
  measured: Pick<ShardResult, 'seconds' | 'totals' | 'isOutOfTime'>,
  fullCommand: (seed: number) => string,
): void {
  const commands = Object.fromEntries(measured.totals.failures.map(({ seed }) => [seed, fullCommand(seed)]));
  const settings = {
    asked: workFlags,
    wanted: totalSeeds,
    keepGoing: seeds.keepGoing,
    checksDeterminism: determinismSeeds > 0,
    neverWorked: neverWorked?.report.outcome,
  };
  try {
    writeShardResult(store, rows.id, { schema: 1, ...settings, ...measured, commands });
  } catch (error) {
    rows.lose(
      'result of this shard',
      `${messageOf(error)} Without the saved result, harness merge cannot use this shard.`,
    );
  }
}
