/**
 * Runs a campaign: many consecutive seeds that are judged together. `test --seeds`, `explore` and each cell of `matrix`
 * are campaigns. They differ only in how each seed's request is built, how the verdict is reached, and which runs are
 * saved.
 */
import { UsageError, messageOf } from '../../core/errors.ts';
import { MachineError } from '../../core/machine-error.ts';
import { waitingFor } from '../../core/waits.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { faultNemesisNames } from '../../run/plan/plan.ts';
import { note } from '../events.ts';
import { judgeByKnown } from '../known-verdict.ts';
import type { DeterminismCheck } from './determinism.ts';
import { type Setup, planTest, runTest, savingSettings } from '../run-test.ts';
import type { BatchReport } from './batch.ts';
import { FoundFailures } from './found-failures.ts';
import { type Seeds, runSeeds } from './run-seeds.ts';
import { type SavedSeed, requireSameFailure } from './save-run.ts';
import type { RunnerOptions, SeedPool } from './seed-pool.ts';
import { type SeedResult, isFailing, isNewFailure, isRunaway, rankResult, seedResult } from '../seed-result.ts';
import { FirstRuns, maxKeptRuns } from './first-runs.ts';
import { type SeedTotals, emptyTotals, listExamples, mergeTotals, toTotals } from './seed-totals.ts';

export interface Campaign<Report extends BatchReport> extends Pick<RunnerOptions, 'runSeed' | 'overdue' | 'isolates'> {
  readonly seeds: Seeds;
  readonly requestFor: (seed: number) => PlanRequest;
  readonly judge: (totals: SeedTotals) => Report;
  /** Simulation only: selects the seeds that are run twice. */
  readonly determinism?: DeterminismCheck;
  /** Simulation only: selects the runs to save. `first` is the finished run with the lowest seed number, or null. */
  readonly selectSeedsToSave: (totals: SeedTotals, first: SeedResult | null) => readonly SeedResult[];
  /** Simulation only: whether each seed is recorded as it runs, so that a failure need not run again to be saved. */
  readonly savesFirstRuns?: boolean;
  /** Called with each seed's result, and with the totals so far, which already include it. */
  readonly onResult?: (result: SeedResult, totals: SeedTotals) => void;
  /**
   * Simulation only: called each time a failure is saved during the campaign. It receives the campaign's result so far.
   * That result includes the failure, even if runs with lower seed numbers are still in progress.
   */
  readonly onSaved?: (result: CampaignResult<Report>) => void;
  /**
   * Receives the verdict before simulated runs are saved, so that an error in saving cannot hide the verdict. If this
   * callback is missing, the campaign emits `failure-found` for the first failing seed at that point.
   */
  readonly onVerdict?: (report: Report, seconds: number) => void;
}

export interface CampaignResult<Report extends BatchReport> {
  readonly report: Report;
  readonly totals: SeedTotals;
  readonly startedAt: string;
  /** The wall-clock time spent running the seeds, excluding the time to save simulated runs. */
  readonly seconds: number;
  /** The selected runs. On real nodes, this is the first of the runs that matter most for the verdict. */
  readonly saved: readonly SavedSeed[];
  /** The names of all run folders that were written. */
  readonly folders: readonly string[];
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
  const { count, isOutOfTime, earlier } = campaign.seeds;
  const left = count - (earlier?.count ?? 0);
  emit({ type: 'seeds-started', count: isOutOfTime === undefined ? left : null, isSimulated: pool !== null });
  let counted = earlier ?? emptyTotals;
  const onResult = (result: SeedResult, totals: SeedTotals): void => {
    counted = totals;
    emit({ type: 'seed-finished', result });
    campaign.onResult?.(result, totals);
  };
  const elapsed = (): number => (performance.now() - start) / 1000;
  const onSaved = (all: readonly SavedSeed[]): void => {
    const saved = all.filter(isConfirmed).toSorted((one, other) => one.result.seed - other.result.seed);
    if (saved.length === 0) return;
    const ahead = saved.filter(({ result }) => counted.count === 0 || result.seed > counted.last);
    const totals = ahead.reduce((sum, { result }) => mergeTotals(sum, toTotals(result)), counted);
    const folders = saved.flatMap(({ run, unfinished }) => (run?.folder ?? unfinished)?.name ?? []);
    campaign.onSaved?.({ report: campaign.judge(totals), totals, startedAt, seconds: elapsed(), saved, folders });
  };
  let awaited = 'the simulated seeds to finish';
  using _ = waitingFor(() => (pool === null ? null : awaited), 'run');
  using firstRuns = campaign.savesFirstRuns === true ? new FirstRuns(setup.store, savingSettings(setup)) : undefined;
  await using found = new FoundFailures(setup, { requestFor: campaign.requestFor, firstRuns, onSaved }, signal);
  const { totals, save } =
    pool === null
      ? await runOnRealNodes(setup, { ...campaign, onResult }, signal)
      : await runSimulated(setup, { ...campaign, onResult, firstRuns, found }, pool, signal);
  const seconds = elapsed();
  const report = campaign.judge(totals);
  campaign.onVerdict?.(report, seconds);
  awaited = 'the reports to be saved';
  return { report, totals, startedAt, seconds, ...(await save()) };
}

/**
 * Whether a saved failure is certain enough to report. A run can exceed its CPU time or memory limit by chance, so such
 * a failure counts only if the rerun fails too.
 */
const isConfirmed = ({ result, run }: SavedSeed): boolean =>
  run === null ? !isRunaway(result) : !isRunaway(result) || isFailing(run.report.outcome);

type SeedOptions = Omit<Campaign<BatchReport>, 'judge' | 'onSaved' | 'onVerdict'> & {
  readonly onResult: (result: SeedResult, totals: SeedTotals) => void;
  readonly onVerdict?: unknown;
};

interface FinishedSeeds {
  readonly totals: SeedTotals;
  readonly save: () => Promise<Pick<CampaignResult<BatchReport>, 'saved' | 'folders'>>;
}

/** Simulated runs are deterministic, so a run that was not recorded is saved by running its seed again. */
async function runSimulated(
  setup: Setup,
  { found, ...campaign }: SeedOptions & { readonly firstRuns: FirstRuns | undefined; readonly found: FoundFailures },
  pool: Pick<SeedPool, 'runners'>,
  signal: AbortSignal,
): Promise<FinishedSeeds> {
  let first: SeedResult | null = null;
  const unexplained: SeedResult[] = [];
  const onResult = (result: SeedResult, totals: SeedTotals): void => {
    first ??= result;
    if (totals.unexplained.slice(0, maxKeptRuns).some((one) => one.first === result.seed)) unexplained.push(result);
    campaign.firstRuns?.prune(result);
    campaign.onResult(result, totals);
  };
  const { requestFor, overdue, isolates, runSeed = (seed, run) => run({ request: requestFor(seed) }) } = campaign;
  // Abort the remaining seeds once the verdict is final. Outside the simulation, many seeds run at the same time, and
  // each might otherwise wait for minutes to decide a possible failure of its own.
  const complete = new AbortController();
  const onComplete = isolates && (() => complete.abort());
  const stop = AbortSignal.any([signal, complete.signal]);
  const runners = pool.runners(requestFor, campaign.determinism, {
    signal: stop,
    interruption: signal,
    overdue,
    isolates,
    onSeen: (result) => {
      found.add(result);
      if (!isFailing(result)) return;
      // A campaign normally waits for all lower seeds, so that it always reports the lowest failing seed. Runs on
      // isolated processes are not deterministic, so waiting would not make the report repeatable. Stop at once.
      const { script, isolatedAs } = requestFor(result.seed);
      if ((script ?? isolatedAs) !== undefined && campaign.seeds.keepGoing !== true) onComplete?.();
    },
    orderFor: campaign.firstRuns?.orderFor,
    runSeed: async (...args) => judgeByKnown(await runSeed(...args), setup.comparison),
  });
  const totals = await runSeeds({ ...campaign.seeds, onComplete }, runners, onResult, stop, (error) =>
    note(setup.observer, `The remaining seeds could not be run. ${messageOf(error)}`),
  );
  const [failing] = totals.failures;
  if (failing !== undefined && campaign.onVerdict === undefined) found.emit(failing);
  found.select(withExamples(campaign.selectSeedsToSave(totals, first), unexplained, totals));
  const save: FinishedSeeds['save'] = async () => {
    const saved = await found.saveSelected(failing?.seed);
    for (const { result, run } of saved) requireSameFailure(result, run?.report.outcome.exitCode);
    return { saved, folders: saved.flatMap(({ run }) => run?.folder?.name ?? []) };
  };
  return { totals, save };
}

/**
 * Returns the seeds to save: those in `selected` and in `unexplained`, plus one example of each known failure that
 * occurred. New failures come first, so that the first seed in the list explains the verdict.
 */
function withExamples(
  selected: readonly SeedResult[],
  unexplained: readonly SeedResult[],
  totals: SeedTotals,
): readonly SeedResult[] {
  const all = [...selected.filter(isNewFailure), ...unexplained, ...listExamples(totals), ...selected];
  return [...new Map(all.map((result) => [result.seed, result])).values()];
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
    const result = judgeByKnown(seedResult(run, faultNemesisNames(test)), setup.comparison);
    if (selected === null || rankResult(result) > rankResult(selected.result)) selected = { result, run };
    await setup.observer.writeReports(run, seeds.count === 1 ? 'only-seed' : 'seed');
    return result;
  };
  const totals = await runSeeds(seeds, [runSeed], onResult, AbortSignal.any([signal, stop.signal]));
  return {
    totals,
    save: async () => ({ saved: selected === null ? [] : [{ ...selected, error: firstError }], folders }),
  };
}
