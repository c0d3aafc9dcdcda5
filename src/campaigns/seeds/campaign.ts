/**
 * Runs a campaign: many consecutive seeds that are judged together. `test --seeds`, `explore` and each cell of `matrix`
 * are campaigns. They differ only in how each seed's request is built, how the verdict is reached, and which runs are
 * saved.
 */
import { HarnessError, Interruption, UsageError, messageOf } from '../../core/errors.ts';
import { MachineError } from '../../core/machine-error.ts';
import { waitingFor } from '../../core/waits.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { type Test, faultNemesisNames } from '../../run/plan/plan.ts';
import { discardRun } from '../../run/results/old-runs.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { note } from '../events.ts';
import { withLikeness } from '../known-verdict.ts';
import type { DeterminismCheck } from './determinism.ts';
import { GracePeriod } from '../grace-period.ts';
import { type Setup, planTest, runTest, saveSymptoms, savingSettings } from '../run-test.ts';
import type { BatchReport } from './batch.ts';
import { FoundFailures } from './found-failures.ts';
import { type Seeds, runSeeds } from './run-seeds.ts';
import type { RunnerOptions, SeedPool } from './seed-pool.ts';
import { type SeedResult, isFailing, isNewFailure, isRunaway, seedResult } from '../seed-result.ts';
import { FirstRuns } from './first-runs.ts';
import { type SeedTotals, listExamples } from './seed-totals.ts';

export interface Campaign<Report extends BatchReport> extends Pick<RunnerOptions, 'runSeed'> {
  readonly seeds: Seeds;
  readonly requestFor: (seed: number) => PlanRequest;
  readonly judge: (totals: SeedTotals) => Report;
  /** Simulation only: selects the seeds that are run twice. */
  readonly determinism?: DeterminismCheck;
  /** Simulation only: selects the seeds to save. `first` is the result of the lowest seed that finished. */
  readonly selectSeedsToSave: (totals: SeedTotals, first: SeedResult) => readonly SeedResult[];
  /** Simulation only: whether each seed is recorded as it runs, so that a failure need not run again to be saved. */
  readonly savesFirstRuns?: boolean;
  readonly onResult?: (result: SeedResult) => void;
  /**
   * Receives the verdict before simulated runs are saved, so that an error in saving cannot hide it. Without this
   * callback, the first failing seed is emitted at that time.
   */
  readonly onVerdict?: (report: Report, seconds: number) => void;
}

export interface CampaignResult<Report extends BatchReport> {
  readonly report: Report;
  readonly totals: SeedTotals;
  readonly startedAt: string;
  /** The wall-clock time spent running the seeds, excluding the time to save simulated runs. */
  readonly seconds: number;
  /** The selected runs. On real nodes, this is the failed run or else the first one. */
  readonly saved: readonly SavedSeed[];
  /** The names of all run folders that were written. */
  readonly folders: readonly string[];
}

export interface SavedSeed<Run = FinishedRun> {
  /** The result of the seed's first run, on which the verdict is based. */
  readonly result: SeedResult;
  /** Null if the seed could not be rerun. */
  readonly run: Run | null;
  /** Why the run folder is missing or incomplete; null if it is complete. */
  readonly error: string | null;
  /** Set if `run` is the seed's first run, so that the failure has not been repeated. */
  readonly isFirstRun?: true;
  /** Set if the rerun was interrupted or failed. The folder has the plan of the run, but no report. */
  readonly unfinished?: RunFolder;
}

/** Runs simulated seeds in parallel on `pool`. If `pool` is null, runs the seeds one at a time on real nodes. */
export async function runCampaign<Report extends BatchReport>(
  setup: Setup,
  campaign: Campaign<Report>,
  pool: Pick<SeedPool, 'runners'> | null,
  signal: AbortSignal,
): Promise<CampaignResult<Report>> {
  const startedAt = new Date().toISOString();
  const start = performance.now();
  const { emit } = setup.observer;
  const { count, isOutOfTime } = campaign.seeds;
  emit({ type: 'seeds-started', count: isOutOfTime === undefined ? count : null, isSimulated: pool !== null });
  const onResult = (result: SeedResult): void => {
    emit({ type: 'seed-finished', result });
    campaign.onResult?.(result);
  };
  let awaited = 'the simulated seeds to finish';
  using _ = waitingFor(() => (pool === null ? null : awaited), 'run');
  using firstRuns = campaign.savesFirstRuns === true ? new FirstRuns(setup.store, savingSettings(setup)) : undefined;
  const { totals, save } =
    pool === null
      ? await runOnRealNodes(setup, { ...campaign, onResult }, signal)
      : await runSimulated(setup, { ...campaign, onResult, firstRuns }, pool, signal);
  const seconds = (performance.now() - start) / 1000;
  const report = campaign.judge(totals);
  campaign.onVerdict?.(report, seconds);
  awaited = 'the reports to be saved';
  return { report, totals, startedAt, seconds, ...(await save()) };
}

type SeedOptions = Omit<Campaign<BatchReport>, 'judge' | 'onVerdict'> & {
  readonly onResult: (result: SeedResult) => void;
  readonly onVerdict?: unknown;
  readonly firstRuns?: FirstRuns | undefined;
};

interface FinishedSeeds {
  readonly totals: SeedTotals;
  readonly save: () => Promise<Pick<CampaignResult<BatchReport>, 'saved' | 'folders'>>;
}

/**
 * How long running seeds may continue after `--for` has ended, before they are abandoned. The first seed always
 * finishes.
 */
const maxOvertimeMs = 3_000;
const overtimePollMs = 100;

/** Simulated runs are deterministic, so a run that was not recorded is saved by running its seed again. */
async function runSimulated(
  setup: Setup,
  campaign: SeedOptions,
  pool: Pick<SeedPool, 'runners'>,
  signal: AbortSignal,
): Promise<FinishedSeeds> {
  let first: SeedResult | null = null;
  const onResult = (result: SeedResult): void => {
    first ??= result;
    campaign.firstRuns?.prune(result);
    campaign.onResult(result);
  };
  const testFor = (seed: number): Test => planTest({ ...setup, request: campaign.requestFor(seed) }, seed);
  const found = new FoundFailures(setup, testFor);
  const overdue = new AbortController();
  const timer = setInterval(() => {
    if (first !== null && campaign.seeds.isOutOfTime?.(maxOvertimeMs) === true) overdue.abort();
  }, overtimePollMs);
  const onFailure = (result: SeedResult): void => {
    // Cancel the timer that abandons overdue seeds. This failure can be reported only after its rerun and all lower
    // seeds have finished, so they must not be abandoned.
    clearInterval(timer);
    found.add(result);
  };
  const stop = AbortSignal.any([signal, overdue.signal]);
  const runners = pool.runners(campaign.requestFor, campaign.determinism, {
    signal: stop,
    onFailure,
    orderFor: campaign.firstRuns?.orderFor,
    runSeed: async (seed, run) =>
      withLikeness(await (campaign.runSeed?.(seed, run) ?? run(campaign.requestFor(seed))), setup.comparison),
  });
  const totals = await runSeeds(campaign.seeds, runners, onResult, stop, (error) =>
    note(setup.observer, `The remaining seeds could not be run. ${messageOf(error)}`),
  ).finally(() => clearInterval(timer));
  const [failing] = totals.failures;
  if (failing !== undefined && campaign.onVerdict === undefined) found.emit(failing);
  const selected = first === null ? [] : withExamples(campaign.selectSeedsToSave(totals, first), totals);
  const folders = found.keep(selected.map(({ seed }) => seed));
  return { totals, save: () => saveSeeds(setup, campaign, { selected, folders, failing }, signal) };
}

interface Selection {
  readonly selected: readonly SeedResult[];
  /** The folders that already have the plans of the selected seeds. */
  readonly folders: ReadonlyMap<number, RunFolder>;
  readonly failing: SeedResult | undefined;
}

async function saveSeeds(
  setup: Setup,
  { requestFor, firstRuns }: SeedOptions,
  { selected, folders, failing }: Selection,
  signal: AbortSignal,
): ReturnType<FinishedSeeds['save']> {
  if (selected[0] === undefined) return { saved: [], folders: [] };
  const testFor = (seed: number): Test => planTest({ ...setup, request: requestFor(seed) }, seed);
  using grace = new GracePeriod(signal, testFor(selected[0].seed).system);
  const chosen = { ...setup.chosen, environment: grace.abandoning };
  const moved = new Set<number>();
  const runs = await saveRuns(selected, async (seed) => {
    const folder = folders.get(seed);
    const recorded = folder && firstRuns?.moveInto(folder, seed);
    if (recorded) moved.add(seed);
    else if (grace.isOver) throw new Interruption('The run was interrupted.');
    // A rerun gets no signal, because a partial run would have a different verdict.
    const run = recorded
      ? saveSymptoms(setup, recorded)
      : await runTest(
          { ...setup, chosen, folder, request: requestFor(seed) },
          testFor(seed),
          new AbortController().signal,
        );
    await setup.observer.writeReports(run, seed === failing?.seed ? 'first-failure' : 'seed');
    return run;
  });
  const saved = runs.map((one): SavedSeed => {
    const unfinished = one.run === null ? folders.get(one.result.seed) : undefined;
    if (unfinished !== undefined && isFailing(one.result)) return { ...one, unfinished };
    if (unfinished !== undefined) discardRun(setup.store, unfinished);
    return moved.has(one.result.seed) ? { ...one, isFirstRun: true } : one;
  });
  for (const { result, run } of saved) requireSameFailure(result, run?.report.outcome.exitCode);
  return { saved, folders: saved.flatMap(({ run }) => run?.folder?.name ?? []) };
}

/** Adds one seed for each known failure. The first seed of the result explains the verdict. */
function withExamples(selected: readonly SeedResult[], totals: SeedTotals): readonly SeedResult[] {
  const all = [...selected.filter(isNewFailure), ...listExamples(totals), ...selected];
  return [...new Map(all.map((result) => [result.seed, result])).values()];
}

/**
 * Throws if a failed seed does not fail when it is rerun. There are two possible causes: the shortcuts in
 * shortcuts.ts caused the failure, or only the first run exceeded a resource limit.
 */
export function requireSameFailure(result: SeedResult, rerunExitCode: number | undefined): void {
  if (isRunaway(result) && (rerunExitCode ?? 1) !== 1)
    throw new HarnessError(
      `Seed ${result.seed} exceeded a limit on CPU time or memory, but not when it was rerun, so the failure is not confirmed. ${result.reasons[0]}`,
    );
  if (result.trace?.hash !== '' || !isFailing(result) || rerunExitCode !== 0) return;
  throw new HarnessError(
    `Seed ${result.seed} failed, but passed when it was rerun with serialized messages, so the failure is not confirmed. Run it with --check-determinism 1. If that passes, this is a bug in harness.`,
  );
}

/** Reruns each seed in turn. An error is recorded with its seed and does not stop the others. */
export async function saveRuns<Run extends Pick<FinishedRun, 'saveError'>>(
  results: readonly SeedResult[],
  runSeed: (seed: number) => Promise<Run>,
): Promise<readonly SavedSeed<Run>[]> {
  const saved: SavedSeed<Run>[] = [];
  for (const result of results) {
    try {
      const run = await runSeed(result.seed);
      saved.push({ result, run, error: run.saveError });
    } catch (error) {
      saved.push({ result, run: null, error: error instanceof Interruption ? null : messageOf(error) });
    }
  }
  return saved;
}

/** Runs on real nodes cannot be reproduced, so every one of them is saved as it runs. */
async function runOnRealNodes(
  setup: Setup,
  { seeds, requestFor, onResult }: SeedOptions,
  signal: AbortSignal,
): Promise<FinishedSeeds> {
  const folders: string[] = [];
  let selected: Omit<SavedSeed, 'error'> | null = null;
  let firstError: string | null = null;
  const stop = new AbortController();
  const runSeed = async (seed: number): Promise<SeedResult> => {
    const test = planTest({ ...setup, request: requestFor(seed) }, seed);
    const run = await runTest(setup, test, signal).catch((error: unknown) => {
      // Stop instead of throwing, so that the results of earlier seeds are kept if, for example, the disk fills up
      // overnight.
      if (selected !== null && (error instanceof UsageError || error instanceof MachineError)) {
        note(setup.observer, `Seed ${seed} and later seeds could not be run. ${error.message}`);
        stop.abort();
      }
      throw error;
    });
    if (run.folder !== null) folders.push(run.folder.name);
    firstError ??= run.saveError;
    const result = withLikeness(seedResult(run, faultNemesisNames(test)), setup.comparison);
    const isFirstFailure = isFailing(result) && !isFailing(selected?.result ?? result);
    if (selected === null || isFirstFailure || isNewFailure(result)) selected = { result, run };
    await setup.observer.writeReports(run, seeds.count === 1 ? 'only-seed' : 'seed');
    return result;
  };
  const totals = await runSeeds(seeds, [runSeed], onResult, AbortSignal.any([signal, stop.signal]));
  return {
    totals,
    save: async () => ({ saved: selected === null ? [] : [{ ...selected, error: firstError }], folders }),
  };
}
