/**
 * Implements `harness sweep`. A first simulated run, the baseline, lists the disk calls or the messages of a system.
 * The sweep groups them into sites: places in the code that make a disk call, or kinds of message. Each case then
 * injects one fault at one site, as SQLite's I/O error tests do.
 */
import { availableParallelism } from 'node:os';
import { type Definitions, listReadySystems } from '../../catalogue/configuration.ts';
import { Interruption, StartupError, UsageError } from '../../core/errors.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { type Test, survivalOf } from '../../run/plan/plan.ts';
import type { FinishedRun } from '../../run/finish.ts';
import type { Settings } from '../../core/options/settings.ts';
import { drawExplored } from '../cases/baseline.ts';
import { simulated } from '../environments.ts';
import type { Observer } from '../events.ts';
import { GracePeriod } from '../grace-period.ts';
import { OpenEntries } from '../known-failures/open-entries.ts';
import { startClock } from '../time-budget.ts';
import { type SweepOptions, defaultResultsFolder } from '../options.ts';
import { buildRequest } from '../request.ts';
import { type Setup, planTest, runTest } from '../run-test.ts';
import { repeatRun, saveOnlyPlan } from '../seeds/save-run.ts';
import { SeedPool } from '../seeds/seed-pool.ts';
import { seedResult } from '../seed-result.ts';
import { type ShrunkFailure, shrinkFailure } from '../shrink/shrink-failure.ts';
import { requireFolder } from '../writable.ts';
import { type SavedCase, SavedFindings, saveSymptoms } from './findings.ts';
import { type FirstRun, runFirst } from './first-run.ts';
import { type CaseResult, type StageResult, type SweepResults, findUnread } from './results.ts';
import { failOnInRuns } from './case-outcome.ts';
import { type StageEvent, StageRunner, secondsSince } from './stage-runner.ts';
import { stageNumbers } from '../cases/case-order.ts';
import type { PlannedCase, StagePlan } from './stages.ts';

export type SweepEvent =
  | StageEvent
  /**
   * The sweep has saved the reports of a case that may show a bug. `result` has all cases of the finished stages, but
   * only the saved cases of the stage that is still running.
   */
  | { readonly type: 'finding-saved'; readonly result: SweepResult }
  /**
   * The test has been planned. `explored` lists the system options whose values were drawn from the seed, such as a low
   * snapshot threshold.
   */
  | { readonly type: 'planned'; readonly test: Test; readonly explored: Settings };

export interface SweepResult {
  readonly setup: Setup;
  readonly results: SweepResults;
  /** The run that lists the sites. If it has not passed, it is saved, and no case was run. */
  readonly baseline: FinishedRun;
  readonly hasBaselinePassed: boolean;
  /**
   * The saved cases, worst outcome first. Of the cases that fail in the same way at the same disk call, or between the
   * same two services, only the first is saved.
   */
  readonly saved: readonly SavedCase[];
  /** The shrunk run of the first saved case, or of a baseline that has failed. */
  readonly shrunk: ShrunkFailure | null;
  /** The cases that would run. Set only if the options ask for this list instead of a sweep. */
  readonly listed?: readonly PlannedCase[];
  readonly seconds: number;
}

type SweepRequest = SweepOptions & Pick<Setup, 'standIn'> & { readonly list?: boolean | undefined };

const noResults: SweepResults = { cases: [], planned: 0, isOutOfTime: false, stages: [] };

export async function sweep(
  options: SweepRequest,
  definitions: Definitions,
  observer: Observer<SweepEvent>,
  signal: AbortSignal,
): Promise<SweepResult> {
  const start = performance.now();
  const entries = new OpenEntries(options.failures);
  const { setup: requested, test, explored } = planSweep(options, definitions, observer);
  observer.emit({ type: 'planned', test, explored });
  const setup = await entries.addTo(requested, signal);
  const isOutOfTime = options.for && startClock(options.for);
  const first = await runFirst(setup, options, signal).catch(async (error: unknown) => {
    // If the store failed to start, run the test again as a saved run, so that the error can point to saved logs.
    if (error instanceof StartupError) await runTest(setup, test, signal);
    throw error;
  });
  if (!first.hasPassed || signal.aborted) return await reportBaseline(setup, first, options, start, signal);
  const { plans, listId } = await first.planStages();
  const common = { setup, baseline: first.run, hasBaselinePassed: true };
  if (options.list === true) {
    const all = [...plans, ...((await first.planLaterStages?.()) ?? [])];
    if (signal.aborted) throw new Interruption('Interrupted before the cases were listed.');
    const listed = all.flatMap((plan) => (plan.isSkipped ? [] : plan.cases));
    return { ...common, results: noResults, saved: [], shrunk: null, listed, seconds: secondsSince(start) };
  }
  const jobs = Math.min(options.jobs ?? Infinity, availableParallelism());
  await using pool = new SeedPool(setup.chosen.reason, jobs);
  const { failOn, shard, site, skipSite } = options;
  const about = {
    listId,
    selectsSites: (site ?? skipSite) !== undefined,
    shard,
    failOn,
    tested: setup.comparison?.tested,
  };
  const toResult = (results: SweepResults): SweepResult => ({
    ...common,
    results: { ...results, ...about },
    saved: findings.list(),
    shrunk: null,
    seconds: secondsSince(start),
  });
  await using findings: SavedFindings = new SavedFindings(setup, signal, () => {
    const ahead = findings
      .list()
      .flatMap(({ first: one }) => (runner.cases.some(({ folder }) => folder === one.folder) ? [] : one));
    observer.emit({
      type: 'finding-saved',
      result: toResult(sumUp([...runner.cases, ...ahead], runner.stages, false)),
    });
  });
  const running = { setup, pool, jobs, findings, observer, failOn, isOutOfTime, signal };
  const runner = new StageRunner({ ...running, first: first.boot });
  const stages = await runStages(runner, first, { plans, lastStage: options.stages ?? Infinity }, signal);
  const results = sumUp(runner.cases, stages, isOutOfTime?.() === true);
  await findings.finish();
  const result = toResult(results);
  saveSymptoms(result.results, setup.store);
  if (options.shrink === false || result.saved.length === 0) return result;
  observer.emit({ type: 'finding-saved', result });
  return { ...result, shrunk: await findings.shrinkFirst(pool, result.results) };
}

/**
 * Runs all stages of a sweep, and returns the status of each. In a network sweep, `plans` has only stage 1. This function
 * plans stages 2 and 3 after stage 1 has ended.
 */
async function runStages(
  runner: StageRunner,
  first: FirstRun,
  { plans, lastStage }: { readonly plans: readonly StagePlan[]; readonly lastStage: number },
  signal: AbortSignal,
): Promise<readonly StageResult[]> {
  const goesOn = await runner.run(plans, first.planLaterStages !== undefined);
  // If Ctrl-C arrives while nodes are starting, the run throws. Ignore that error, so that the results are reported.
  const onError = (error: unknown): undefined => (signal.aborted ? undefined : runner.reportError(error));
  const later = goesOn ? await first.planLaterStages?.().catch(onError) : undefined;
  if (later !== undefined && !signal.aborted) await runner.run(later, false);
  // A network sweep plans stages 2 and 3 only when they start. If they never did, report them with 0 planned cases.
  const unlisted = first.boot === null || (later !== undefined && !signal.aborted) ? [] : stageNumbers.slice(1);
  return [
    ...runner.stages,
    ...unlisted.map((stage) => {
      const status = stage > lastStage ? 'skipped' : 'incomplete';
      return { stage, planned: 0, status } as const;
    }),
  ];
}

const sumUp = (cases: readonly CaseResult[], stages: readonly StageResult[], isOutOfTime: boolean): SweepResults => ({
  cases,
  planned: stages.reduce((sum, { status, planned }) => sum + (status === 'skipped' ? 0 : planned), 0),
  isOutOfTime,
  stages,
  unread: findUnread(cases),
});

/** Saves a baseline that has not passed. */
async function reportBaseline(
  setup: Setup,
  first: FirstRun,
  options: SweepOptions,
  start: number,
  signal: AbortSignal,
): Promise<SweepResult> {
  const { request } = first;
  const { plan, system } = planTest({ ...setup, request }, request.seed);
  const original = { ...seedResult(first.run, []), place: '' };
  using grace = new GracePeriod(signal, system);
  const again = signal.aborted
    ? first.run
    : await repeatRun(setup, { result: original, request, folder: saveOnlyPlan(setup, request) }, grace);
  // The saved run may pass although the baseline did not, and then the baseline is reported instead. The two can differ
  // because a node program gets a simulated disk only in the baseline, and because a run that is replayed from a script
  // has to meet fewer conditions to pass.
  const baseline = again.report.outcome.exitCode === 0 ? first.run : again;
  const common = { setup, results: noResults, baseline, saved: [], seconds: secondsSince(start) };
  const result = { ...common, hasBaselinePassed: first.hasPassed, shrunk: null };
  // The baseline of a network sweep can expose a bug by itself, so a failed one is worth shrinking.
  if (options.kind !== 'network' || options.shrink === false) return result;
  await using pool = new SeedPool(setup.chosen.reason, availableParallelism());
  const found = { name: 'the first run', result: original, run: baseline, plan, pool };
  return { ...result, shrunk: await shrinkFailure(setup, { ...found, budget: 'explore' }, signal) };
}

function planSweep(options: SweepRequest, definitions: Definitions, observer: Observer<SweepEvent>) {
  const { catalogue } = definitions;
  const { store = defaultResultsFolder, keepData, standIn } = options;
  const failOn = failOnInRuns.filter((name) => options.failOn?.includes(name));
  const timeLimit = options.kind === 'disk' ? options.extraLoadTime : options.rareMessageWait;
  const given = buildRequest({ ...options, failOn, timeLimit }, definitions, listReadySystems(catalogue));
  const system = catalogue.systems[given.system];
  const request = { ...given, nodeCount: given.nodeCount ?? system?.nodeCount ?? 3 };
  const requested: Setup = { request, chosen: simulated(), catalogue, store, keepData, observer, standIn };
  requireFolder(store, '--store');
  const explored = options.kind === 'disk' ? drawExplored(requested) : {};
  const setup = { ...requested, request: { ...request, set: { ...request.set, ...explored } } };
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
  return { setup, test, explored };
}
