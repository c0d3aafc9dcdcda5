/** `explore`: runs many seeds in parallel, each with randomly drawn options, and shrinks the first failure. */
import { availableParallelism } from 'node:os';
import type { Definitions } from '../../catalogue/configuration.ts';
import { pluralize } from '../../core/format.ts';
import { describeUnrepeatable } from '../../run/plan/command.ts';
import type { Test } from '../../run/plan/plan.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { type Observer, note } from '../events.ts';
import { programName } from '../installation.ts';
import type { Kind } from '../kinds/kind.ts';
import { OpenEntries } from '../known-failures/open-entries.ts';
import type { ExploreOptions } from '../options.ts';
import { type Setup, planTest } from '../run-test.ts';
import { type CampaignResult, type Campaign, runCampaign } from '../seeds/campaign.ts';
import { maxKeptRuns } from '../seeds/first-runs.ts';
import { selectExamples } from '../seeds/failure-groups.ts';
import { type Seeds, isFutile, isOnlyExit, pastExits } from '../seeds/run-seeds.ts';
import { SeedPool } from '../seeds/seed-pool.ts';
import { type SeedResult, isFailing, isNewFailure, isStopped } from '../seed-result.ts';
import type { SeedTotals } from '../seeds/seed-totals.ts';
import { type ShrunkFailure, shrinkFailure } from '../shrink/shrink-failure.ts';
import type { DeterminismCheck } from '../seeds/determinism.ts';
import { type CrashCases, isCoveredCase } from './crash-cases.ts';
import type { SearchWork } from './checkpoint.ts';
import { Examples } from './examples.ts';
import type { Exploration } from './exploration.ts';
import { SeedSource } from './seed-source.ts';
import {
  type PlanningEvent,
  type Search,
  type SearchOptions,
  type SeedRange,
  calibrate,
  planSearch,
  planSeed,
} from './search-plan.ts';
import { judgeFutile, judgeSeeds } from './search-verdict.ts';
import { Deadline, startClock } from '../time-budget.ts';
import type { SeedRotation } from './tables/seed-kind.ts';
import { saveResumable } from './resumable-totals.ts';
import { hasSeen } from '../../run/judge/evidence.ts';

export type ExploreEvent =
  | PlanningEvent
  /** The seeds are about to run. `isResumed` is true if `--resume` has restored finished seeds from a checkpoint. */
  | { readonly type: 'attempt-started'; readonly isResumed: boolean }
  /** A failing run has been saved. `result` is what the search would report if it ended now. */
  | { readonly type: 'failure-saved'; readonly result: ExploreResult }
  /** The verdict is known. Saving the failures and shrinking the first one come next. */
  | {
      readonly type: 'judged';
      readonly report: Exploration;
      readonly seconds: number;
      readonly testFor: (seed: number) => Test;
    };

export interface ExploreResult extends CampaignResult<Exploration> {
  readonly range: SeedRange;
  readonly setup: Setup;
  /** Returns the test with the options that the seed draws. */
  readonly testFor: (seed: number) => Test;
  readonly shrunk: ShrunkFailure | null;
  /** Whether the store replaced its leader in the calibration run. `--fault-pattern failovers` needs that. */
  readonly replacesLeader: boolean;
  /** The kinds of run, such as `partitions`, that the seeds rotate through. Set only for a node program or a store. */
  readonly rotation: SeedRotation | undefined;
  readonly cases: CrashCases;
  /**
   * The number of crash cases (see crash-cases.ts) that crashed the node at the intended disk call and reached a
   * verdict.
   */
  readonly coveredCases: number;
  /** The commands, such as `HSET`, that the search suspected of causing a frequent failure, and so left out of some runs. */
  readonly avoidedCommands: readonly string[];
  /**
   * Set if the system did not work even without faults. No seed then runs, and this fault-free run gives the verdict.
   */
  readonly neverWorked: FinishedRun | undefined;
  /** The hash of the system's programs, images and definition. Set only for a search that saves checkpoints. */
  readonly systemHash: string | undefined;
  /** Whether the search ran until the time limit `--for`. */
  readonly isOutOfTime: boolean;
  readonly cpuSeconds: SeedPool['cpuSeconds'];
}

export async function explore(
  options: SearchOptions,
  definitions: Definitions,
  observer: Observer<ExploreEvent>,
  signal: AbortSignal,
): Promise<ExploreResult> {
  const entries = new OpenEntries(options.failures);
  const planned = planSearch(options, definitions, observer);
  const setup = await entries.addTo(planned.setup, signal, 'search');
  // Start the clock only here, so that replaying the known failures of `--failures` does not count against `--for`.
  const search = await calibrate({ ...planned, setup, startedAt: performance.now() }, observer, signal);
  if (!signal.aborted) observer.emit({ type: 'attempt-started', isResumed: search.state.work.totals.count > 0 });
  await using pool = new SeedPool(search.setup.chosen.reason, options.jobs ?? availableParallelism());
  const result = await runSearch(search, pool, observer, signal);
  if (!willShrink(options, result.report)) return result;
  observer.emit({ type: 'failure-saved', result });
  return { ...result, shrunk: await shrinkFirst(search, result.saved, pool, signal) };
}

type SeedsResult = CampaignResult<Exploration> & Pick<ExploreResult, 'cpuSeconds' | 'coveredCases' | 'isOutOfTime'>;

function completeResult(search: Search, result: SeedsResult): ExploreResult {
  const { setup, range, preparation } = search;
  return {
    ...result,
    range,
    setup,
    testFor: planSeed(search),
    shrunk: null,
    rotation: search.rotation,
    cases: search.cases,
    avoidedCommands: search.seeds.avoided.omitted,
    replacesLeader: preparation?.measured.replacesLeader === true,
    neverWorked: preparation?.neverWorked,
    systemHash: search.checkpoint?.identity.system,
  };
}

export const willShrink = ({ shrink }: ExploreOptions, { failing }: Exploration): boolean =>
  shrink !== false && failing !== null;

/** Returns the time from which `--for` counts. After `--resume`, it is moved back by the time that was already spent. */
const findStart = ({ startedAt, state }: Search): number => startedAt - 1000 * state.work.spentSeconds;

function selectSeeds(search: Search): Seeds {
  const {
    options,
    kind,
    range,
    preparation,
    state: { work },
  } = search;
  return {
    first: range.first,
    count: preparation?.neverWorked === undefined ? range.count : 0,
    earlier: work.totals,
    keepGoing: options.keepGoing === true,
    looksPastExits: preparation?.looksPastExits === true,
    stopsIfFutile: kind.stopsIfFutile && options.keepGoing !== true,
    ignoresUnusedNemeses: kind.ignoresUnusedNemeses,
    isOutOfTime: options.for && startClock(options.for, findStart(search)),
  };
}

/**
 * Starts timing the seeds. The returned function gives the search's times so far, including those from before
 * `--resume`.
 */
function startTimes({ startedAt, state: { work } }: Search, pool: SeedPool) {
  const seedsStartedAt = performance.now();
  return (): Pick<SearchWork, 'spentSeconds' | 'seedSeconds' | 'cpuSeconds'> => {
    const { own, supervised } = pool.cpuSeconds;
    return {
      spentSeconds: work.spentSeconds + (performance.now() - startedAt) / 1000,
      seedSeconds: work.seedSeconds + (performance.now() - seedsStartedAt) / 1000,
      cpuSeconds: { own: work.cpuSeconds.own + own, supervised: work.cpuSeconds.supervised + supervised },
    };
  };
}

async function runSearch(search: Search, pool: SeedPool, { emit }: Observer<ExploreEvent>, signal: AbortSignal) {
  const { setup, preparation, state, checkpoint, seeds: source } = search;
  const seeds = selectSeeds(search);
  const isCutShort = ({ count }: SeedTotals): boolean => signal.aborted && count < seeds.count;
  const examples = new Examples(search.kind.savesUndecidedSeed, state.memory.examples);
  using deadline = startDeadline(search, seeds);
  using _ = preparation && reportRunning(pool, source, seeds, setup.observer);
  const explainExit = explainFirstExit(seeds, setup.observer);
  const readTimes = startTimes(search, pool);
  let times = readTimes();
  let { coveredCases } = state.work;
  let stoppedSeeds = 0;
  const resumed = {
    first: search.range.first,
    earlier: state.work.totals,
    keepGoing: search.options.keepGoing === true,
    isolates: source.isolates !== undefined,
  };
  const saveProgress = saveResumable(resumed, (totals) =>
    checkpoint?.update({ memory: state.memory, work: { totals, coveredCases, ...readTimes() } }),
  );
  const campaign: Campaign<Exploration> = {
    seeds: { ...seeds, onDropped: saveProgress },
    requestFor: source.requestFor,
    runSeed: (...args) => source.run(...args, deadline?.endsAt),
    overdue: deadline?.overdue,
    isolates: source.isolates,
    savesFirstRuns: search.kind.savesFirstRuns,
    determinism: checkDeterminism(search, seeds),
    onResult: (result, totals) => {
      examples.add(result);
      if (isCoveredCase(result)) coveredCases++;
      // A seed with an unexplained observation has already been named.
      if (isStopped(result) && !hasSeen(result) && stoppedSeeds++ === 0)
        note(setup.observer, `Seed ${result.seed}: ${result.reasons[0]}`);
      explainExit(result);
      saveProgress(totals, result);
    },
    judge: (totals) =>
      seeds.stopsIfFutile === true && isFutile(totals) && totals.count < seeds.count
        ? judgeFutile(totals, preparation)
        : judgeSeeds(search, totals, isCutShort(totals)),
    onSaved: (result) => {
      const { seedSeconds: seconds, cpuSeconds } = readTimes();
      const own = { ...result, seconds, cpuSeconds, coveredCases, isOutOfTime: false };
      emit({ type: 'failure-saved', result: completeResult(search, own) });
    },
    onVerdict: (report) => {
      source.requireRun();
      checkpoint?.flush();
      times = readTimes();
      emit({ type: 'judged', report, seconds: times.seedSeconds, testFor: planSeed(search) });
    },
    selectSeedsToSave: (totals) =>
      savesExamples(campaign, totals, signal)
        ? examples.all
        : selectExamples(totals.failures, maxSavedRuns(search.kind)),
  };
  const result = await runCampaign(setup, campaign, pool, signal);
  const isOutOfTime = seeds.isOutOfTime?.() === true && !isCutShort(result.totals);
  const { seedSeconds: seconds, cpuSeconds } = times;
  return completeResult(search, { ...result, seconds, cpuSeconds, coveredCases, isOutOfTime });
}

/**
 * Whether a search without failures should save example runs, such as an inconclusive one. Saving a run repeats it, which
 * takes time. So once `--for` has expired, the search saves examples only if it must explain why it did not pass.
 */
const savesExamples = ({ seeds, judge }: Campaign<Exploration>, totals: SeedTotals, signal: AbortSignal): boolean =>
  totals.failures.length === 0 &&
  !signal.aborted &&
  (seeds.isOutOfTime?.() !== true || judge(totals).outcome.exitCode !== 0);

/**
 * Creates the deadline that aborts unfinished runs when the time limit `--for` expires. Returns undefined if there is no
 * limit. Also returns undefined if the limit has already expired, so that the few runs that still start can finish.
 */
function startDeadline(search: Search, { isOutOfTime }: Seeds): Deadline | undefined {
  const { options, seeds, state } = search;
  if (options.for === undefined || isOutOfTime?.() === true) return undefined;
  return new Deadline(options.for, findStart(search), () => seeds.finished.seeds + state.work.totals.count > 0);
}

function reportRunning({ running }: SeedPool, source: SeedSource, seeds: Seeds, { emit }: Observer): Disposable {
  return setInterval(() => {
    const isLate = seeds.isOutOfTime?.() === true;
    if (running.size + source.finished.suspected > 0)
      emit({ type: 'seeds-running', running: [...running], finished: source.finished, isLate });
  }, 1000);
}

/**
 * The maximum number of failing runs to save, one per symptom. The maximum is higher if the search records every run
 * (`savesFirstRuns`), because it then need not repeat a run to save it.
 */
const maxSavedRuns = ({ savesFirstRuns }: Kind): number => (savesFirstRuns ? maxKeptRuns : 3);

function checkDeterminism(search: Search, { isOutOfTime }: Seeds): DeterminismCheck {
  const { options, setup, kind, range } = search;
  // `--check-determinism N` applies to the first N seeds of the whole search, not to those of each shard.
  const isRequested = (seed: number): boolean => seed < setup.request.seed + (options.checkDeterminism ?? 0);
  return {
    runsTwice: (result) =>
      result.trace !== null &&
      (isRequested(result.seed) ||
        (result.like === undefined &&
          kind.runsTwice({
            isFirst: result.seed === range.first && isOutOfTime?.() !== true,
            hasFailed: isFailing(result),
          }))),
    needsHash: isRequested,
    hashesFailures: options.hashesFailures === true,
    describeLimit: (seed) => describeUnrepeatable(planSeed(search)(seed), programName()),
  };
}

/** Returns a callback that explains, once, why the search continues after a seed in which only a node exited. */
function explainFirstExit(seeds: Seeds, observer: Observer): (result: SeedResult) => void {
  let explains = seeds.looksPastExits === true && seeds.keepGoing !== true;
  return (result) => {
    const left = Math.min(pastExits.seeds, seeds.first + seeds.count - 1 - result.seed);
    if (!explains || left === 0 || !isOnlyExit(result) || !isNewFailure(result)) return;
    explains = false;
    note(
      observer,
      `Seed ${result.seed}: ${result.headline} That ends a run early, so up to ${pluralize(left, 'more seed')} will be checked for a violation (Ctrl-C skips this).`,
    );
  };
}

async function shrinkFirst(
  search: Search,
  [first]: ExploreResult['saved'],
  pool: SeedPool,
  signal: AbortSignal,
): Promise<ShrunkFailure | null> {
  if (first?.run == null) return null;
  const { result, run } = first;
  const { plan } = planTest({ ...search.setup, request: search.seeds.requestFor(result.seed) }, result.seed);
  return await shrinkFailure(
    search.setup,
    { name: `seed ${result.seed}`, result, run, plan, pool, budget: 'explore' },
    signal,
  );
}
