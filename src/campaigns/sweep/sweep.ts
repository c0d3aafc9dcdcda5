/**
 * Implements `harness sweep`. A first simulated run, the baseline, lists the disk calls or the messages of a system.
 * The sweep groups them into sites: places in the code that make a disk call, or kinds of message. Each case then
 * repeats the baseline with one fault at one site, as SQLite's I/O error tests do.
 */
import { availableParallelism } from 'node:os';
import { type Definitions, listReadySystems } from '../../catalogue/configuration.ts';
import { StartupError, UsageError, messageOf } from '../../core/errors.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { type Test, survivalOf } from '../../run/plan/plan.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { simulated } from '../environments.ts';
import { type Observer, note } from '../events.ts';
import { startClock } from '../explore/time-budget.ts';
import { type SweepOptions, defaultResultsFolder } from '../options.ts';
import { buildRequest } from '../request.ts';
import { type Setup, planTest, runTest } from '../run-test.ts';
import { runInOrder } from '../seeds/run-in-order.ts';
import { SeedPool } from '../seeds/seed-pool.ts';
import { type SeedResult, seedResult } from '../seeds/seed-result.ts';
import { type ShrunkFailure, shrinkFailure } from '../shrink/shrink-failure.ts';
import { requireFolder } from '../writable.ts';
import { runBaseline } from './baseline.ts';
import { type SavedCase, SavedFindings } from './findings.ts';
import { listCases } from './list-cases.ts';
import type { Listing } from './listing.ts';
import { planMessageCases, runNetworkBaseline } from './network.ts';
import { type CaseResult, type StageResult, type SweepResults, countSites, toCaseResult } from './results.ts';
import { type BugFactsEvent, type SweepSetup, reportShrunkCase, saveCase, saveOnlyPlan } from './save-case.ts';
import { type Stage, type StagePlan, type PlannedCase, planStages } from './stages.ts';

/** The progress events of a sweep. Their `seconds` and `secondsLeft` are estimates of wall-clock time. */
export type SweepEvent =
  | BugFactsEvent
  | { readonly type: 'planned'; readonly test: Test }
  | { readonly type: 'listed'; readonly stages: readonly StageCost[] }
  | { readonly type: 'stage-started'; readonly cost: StageCost }
  | { readonly type: 'case-finished'; readonly result: CaseResult; readonly secondsLeft: number }
  /**
   * Carries the results of this stage alone. The last stage that runs has no such event, because the verdict follows
   * it.
   */
  | { readonly type: 'stage-ended'; readonly stage: Stage; readonly results: SweepResults };

export interface StageCost extends Pick<StagePlan, 'stage' | 'isSkipped'> {
  readonly cases: number;
  readonly sites: number;
  readonly seconds: number;
  /** Whether some cases skip the store's installation, by starting from copies of already initialized data folders. */
  readonly isPrepared: boolean;
}

export interface SweepResult {
  readonly setup: Setup;
  readonly results: SweepResults;
  /** The run that lists the sites. If it has not passed, it is saved, and no case was run. */
  readonly baseline: FinishedRun;
  /** The first case of each finding (one kind of bad outcome at one site), with the worst outcome first. */
  readonly saved: readonly SavedCase[];
  /** The shrunk run of the first saved case, or of a baseline that has failed. */
  readonly shrunk: ShrunkFailure | null;
  readonly seconds: number;
}

export async function sweep(
  options: SweepOptions,
  definitions: Definitions,
  observer: Observer<SweepEvent>,
  signal: AbortSignal,
): Promise<SweepResult> {
  const isOutOfTime = options.for && startClock(options.for);
  const start = performance.now();
  const { setup, test } = planSweep(options, definitions, observer);
  observer.emit({ type: 'planned', test });
  const { whole, list } = await runFirst(setup, options, signal).catch(async (error: unknown) => {
    // If the store failed to start, run the test again as a saved run, so that the error can point to saved logs.
    if (error instanceof StartupError) await runTest(setup, test, signal);
    throw error;
  });
  if (whole.run.report.outcome.exitCode !== 0 || signal.aborted) {
    const { request } = whole;
    const again = signal.aborted ? whole.run : await saveCase(setup, request, saveOnlyPlan(setup, request), signal);
    // The saved run may pass although the baseline did not. A node program gets a simulated disk only in runs that list
    // its disk calls, so the two runs can differ. In that case, report the original baseline.
    const baseline = again.report.outcome.exitCode === 0 ? whole.run : again;
    const results = { cases: [], planned: 0, isOutOfTime: false, stages: [] };
    const seconds = secondsSince(start);
    // The baseline of a network sweep can expose a bug by itself, for example when its clients repeat a request. A
    // failed baseline is therefore worth shrinking.
    const shrinks = options.kind === 'network' && options.shrink !== false;
    const shrunk = shrinks ? await shrinkBaseline(setup, whole, baseline, signal) : null;
    return { setup, results, baseline, saved: [], shrunk, seconds };
  }
  const { plans, listId } = planStages(await list(), options);
  const jobs = Math.min(options.jobs ?? Infinity, availableParallelism());
  await using pool = new SeedPool(setup.chosen.reason, jobs);
  await using findings = new SavedFindings(setup, signal);
  const { failOn, shard, site, skipSite } = options;
  const { cases, stages } = await runStages(plans, { pool, jobs, findings, observer, failOn, isOutOfTime, signal });
  const results = {
    cases,
    planned: plans.flatMap((plan) => (plan.isSkipped ? [] : plan.cases)).length,
    isOutOfTime: isOutOfTime?.() === true,
    stages,
    listId,
    selectsSites: (site ?? skipSite) !== undefined,
    shard,
    failOn,
  };
  await findings.finish();
  const seconds = secondsSince(start);
  const shrunk = options.shrink === false ? null : await findings.shrinkFirst(pool);
  return { setup, results, baseline: whole.run, saved: findings.list(), shrunk, seconds };
}

/** Returns the run that lists the sites, and a function that plans the cases once that run has passed. */
async function runFirst(setup: Setup, options: SweepOptions, signal: AbortSignal) {
  if (options.kind === 'network') {
    const whole = await runNetworkBaseline(setup, options, signal);
    return { whole, list: async () => planMessageCases(setup, whole) };
  }
  const whole = await runBaseline(setup, signal);
  return { whole, list: () => listCases(setup, whole, options, signal) };
}

async function shrinkBaseline(
  setup: SweepSetup,
  first: Listing,
  run: FinishedRun,
  signal: AbortSignal,
): Promise<ShrunkFailure | null> {
  await using pool = new SeedPool(setup.chosen.reason, availableParallelism());
  const { plan } = planTest({ ...setup, request: first.request }, setup.request.seed);
  const found = {
    name: 'the first run',
    result: seedResult(first.run, []),
    run,
    plan,
    pool,
    budget: 'explore',
  } as const;
  const shrunk = await shrinkFailure(setup, found, signal);
  if (shrunk !== null) await reportShrunkCase(setup, shrunk.run, signal);
  return shrunk;
}

async function runStages(
  plans: readonly StagePlan[],
  runner: StageRunner,
): Promise<Pick<SweepResults, 'cases' | 'stages'>> {
  const { jobs, observer, failOn, isOutOfTime, signal } = runner;
  /** The ratio of measured to estimated time for the cases so far. It corrects the estimates of later stages. */
  const pace = { measured: 1 / jobs, estimated: 1 };
  const estimate = ({ cases, ...plan }: StagePlan): StageCost => ({
    ...plan,
    cases: cases.length,
    sites: countSites(cases),
    seconds: (sumEstimates(cases) * pace.measured) / pace.estimated,
    isPrepared: cases.some(({ request }) => request.prepared === true),
  });
  observer.emit({ type: 'listed', stages: plans.map(estimate) });
  const wanted = plans.filter((plan) => !plan.isSkipped && plan.cases.length > 0);
  const all: CaseResult[] = [];
  for (const plan of wanted) {
    observer.emit({ type: 'stage-started', cost: estimate(plan) });
    const startedAt = performance.now();
    const cases = await runStage(plan.cases, runner);
    pace.measured += secondsSince(startedAt);
    pace.estimated += sumEstimates(plan.cases.slice(0, cases.length));
    all.push(...cases);
    const results = { cases, planned: plan.cases.length, isOutOfTime: isOutOfTime?.() === true, failOn };
    if (cases.length < results.planned || results.isOutOfTime || signal.aborted || plan === wanted.at(-1)) break;
    observer.emit({ type: 'stage-ended', stage: plan.stage, results });
  }
  const judgeStage = (plan: StagePlan): StageResult => {
    const { stage, cases, isSkipped } = plan;
    const left = cases.slice(all.filter((one) => one.stage === stage).length);
    if (isSkipped || left.length === 0)
      return { stage, planned: cases.length, status: isSkipped ? 'skipped' : 'complete' };
    return {
      stage,
      planned: cases.length,
      status: 'incomplete',
      secondsLeft: estimate({ ...plan, cases: left }).seconds,
    };
  };
  return { cases: all, stages: plans.map(judgeStage) };
}

const secondsSince = (start: number): number => (performance.now() - start) / 1000;

const sumEstimates = (cases: readonly PlannedCase[]): number => cases.reduce((sum, { seconds }) => sum + seconds, 0);

interface StageRunner extends Pick<SweepResults, 'failOn'> {
  readonly pool: SeedPool;
  readonly jobs: number;
  readonly findings: SavedFindings;
  readonly observer: Observer<SweepEvent>;
  readonly isOutOfTime: (() => boolean) | undefined;
  readonly signal: AbortSignal;
}

/** Returns one result per case, in order. The list ends early if the time is up or a case cannot be run. */
async function runStage(
  cases: readonly PlannedCase[],
  { pool, findings, observer, isOutOfTime, signal }: StageRunner,
): Promise<readonly CaseResult[]> {
  const results: CaseResult[] = [];
  const start = performance.now();
  const total = sumEstimates(cases);
  let done = 0;
  const caseOf = (index: number): PlannedCase => cases[index] as PlannedCase;
  const onResult = (run: SeedResult, index: number): void => {
    const result = findings.add(caseOf(index), toCaseResult(caseOf(index), run), run);
    results.push(result);
    done += caseOf(index).seconds;
    observer.emit({ type: 'case-finished', result, secondsLeft: (secondsSince(start) * (total - done)) / done });
  };
  const onError = (error: unknown): void => note(observer, `The remaining cases could not be run. ${messageOf(error)}`);
  const runners = pool.runners((index) => caseOf(index).request, undefined, { signal });
  await runInOrder({ first: 0, count: cases.length, isOutOfTime, onResult, onError }, runners, signal).catch(
    // If the sweep already has findings, report the error as a note instead of throwing it, so that the findings are
    // still shown.
    (error: unknown) => (findings.list().length > 0 ? onError(error) : Promise.reject(error)),
  );
  return results;
}

function planSweep(options: SweepOptions, definitions: Definitions, observer: Observer<SweepEvent>) {
  const { catalogue } = definitions;
  const { store = defaultResultsFolder, keepData } = options;
  const given = buildRequest(options, definitions, listReadySystems(catalogue));
  const system = catalogue.systems[given.system];
  const request = { ...given, nodeCount: given.nodeCount ?? system?.nodeCount ?? 3 };
  const setup: SweepSetup = { request, chosen: simulated(), catalogue, store, keepData, observer };
  requireFolder(store, '--store');
  const test = planTest(setup, request.seed);
  if (options.kind === 'network' && test.system.kind !== 'store')
    throw new UsageError(
      `A network sweep needs a store or a service, and ${given.system} is neither. Use harness explore with --nemesis packets instead.`,
    );
  if (!capabilitiesOf(test.system).isSupervised)
    throw new UsageError(
      `A disk sweep needs a store or a node program, because ${given.system} has no real files. Use harness explore with --nemesis disk instead.`,
    );
  if (survivalOf(test) === 'nothing' && options.kind === 'disk')
    throw new UsageError(
      `With these options, the data of ${given.system} need not survive a kill, so a sweep has nothing to check. Turn persistence on, or correct survives in its definition.`,
    );
  return { setup, test };
}
