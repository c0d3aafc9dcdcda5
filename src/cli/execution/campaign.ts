/**
 * Runs a campaign: many consecutive seeds that are judged together. `test --seeds`, `explore` and each cell of `matrix`
 * are campaigns. They differ only in how each seed's request is built, how the verdict is reached, and which runs are
 * saved.
 */
import { HarnessError, Interruption, UsageError, messageOf } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { MachineError } from '../../core/machine-error.ts';
import type { DeterminismCheck } from '../../campaigns/explore/determinism.ts';
import type { BatchReport } from '../../campaigns/batch.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { type Test, faultNemesisNames } from '../../run/plan/plan.ts';
import { discardRun } from '../../run/results/old-runs.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import { writeReports, type FinishedRun } from '../../run/run.ts';
import { type Seeds, runSeeds } from '../../campaigns/run-seeds.ts';
import { type SeedResult, isFailing, isRunaway, seedResult } from '../../campaigns/seed-result.ts';
import type { SeedTotals } from '../../campaigns/seed-totals.ts';
import { reporters, reportersOfBatches } from '../reporters.ts';
import { formatSeedRate } from './campaign-text.ts';
import { FoundFailures } from './found-failures.ts';
import { GracePeriod } from './grace-period.ts';
import type { SeedPool } from './seed-pool.ts';
import { type RunCommand, runTest, showRun, planTest } from './run-test.ts';

export interface Campaign<Report extends BatchReport> {
  readonly seeds: Seeds;
  readonly requestFor: (seed: number) => PlanRequest;
  readonly judge: (totals: SeedTotals) => Report;
  /** Simulation only: selects the seeds that are run twice. */
  readonly determinism?: DeterminismCheck;
  /** Simulation only: selects the seeds to save. `first` is the result of the lowest seed that finished. */
  readonly selectSeedsToSave: (totals: SeedTotals, first: SeedResult) => readonly SeedResult[];
  readonly onResult: (result: SeedResult) => void;
  /** Simulation only: returns the command that repeats a seed. Default: the `test` command of its plan. */
  readonly repeat?: (seed: number) => string;
  /**
   * Receives the verdict before simulated runs are saved, so that an error in saving cannot hide it. The callback must
   * print the first failing seed. The default prints that seed with its command.
   */
  readonly onVerdict?: (report: Report, seconds: number) => void;
  /** Receives the console summary of the first failed run. Null skips that summary. */
  readonly printSummary: ((text: string) => void) | null;
}

export interface CampaignResult<Report extends BatchReport> {
  readonly report: Report;
  readonly totals: SeedTotals;
  readonly startedAt: string;
  /** The wall-clock time spent running the seeds, excluding the time to save simulated runs. */
  readonly seconds: number;
  /** The selected runs. On real nodes, this is the failed run or else the first one. */
  readonly saved: readonly SavedRun[];
  /** The names of all run folders that were written. */
  readonly folders: readonly string[];
}

export interface SavedRun<Run = FinishedRun> {
  /** The result of the seed's first run, on which the verdict is based. */
  readonly result: SeedResult;
  /** Null if the seed could not be rerun. */
  readonly run: Run | null;
  /** Why the run folder is missing or incomplete; null if it is complete. */
  readonly error: string | null;
  /** Set if the rerun was interrupted or failed. The folder has the plan of the run, but no report. */
  readonly unfinished?: RunFolder;
}

/** Runs simulated seeds in parallel on `pool`. If `pool` is null, runs the seeds one at a time on real nodes. */
export async function runCampaign<Report extends BatchReport>(
  command: RunCommand,
  campaign: Campaign<Report>,
  pool: Pick<SeedPool, 'runners'> | null,
  signal: AbortSignal,
): Promise<CampaignResult<Report>> {
  const startedAt = new Date().toISOString();
  const start = performance.now();
  const { totals, save } =
    pool === null
      ? await runOnRealNodes(command, campaign, signal)
      : await runSimulated(command, campaign, pool, signal);
  const seconds = (performance.now() - start) / 1000;
  const report = campaign.judge(totals);
  campaign.onVerdict?.(report, seconds);
  return { report, totals, startedAt, seconds, ...(await save()) };
}

type RunOptions = Omit<Campaign<BatchReport>, 'judge' | 'onVerdict'> & { readonly onVerdict?: unknown };

interface FinishedSeeds {
  readonly totals: SeedTotals;
  readonly save: () => Promise<Pick<CampaignResult<BatchReport>, 'saved' | 'folders'>>;
}

/** Simulated runs write nothing to disk. Because they are deterministic, a run is saved by running its seed again. */
async function runSimulated(
  command: RunCommand,
  campaign: RunOptions,
  pool: Pick<SeedPool, 'runners'>,
  signal: AbortSignal,
): Promise<FinishedSeeds> {
  let first: SeedResult | null = null;
  const onResult = (result: SeedResult): void => {
    first ??= result;
    campaign.onResult(result);
  };
  const testFor = (seed: number): Test => planTest({ ...command, request: campaign.requestFor(seed) }, seed);
  const found = new FoundFailures(command, testFor, campaign.repeat);
  const onFailure = (result: SeedResult): void => found.add(result);
  const runners = pool.runners(campaign.requestFor, campaign.determinism, { signal, onFailure });
  const totals = await runSeeds(campaign.seeds, runners, onResult, signal, (error) =>
    command.terminal.note(`The remaining seeds could not be run. ${messageOf(error)}`),
  );
  const [failing] = totals.failures;
  if (failing !== undefined && campaign.onVerdict === undefined) found.print(failing);
  const selected = first === null ? [] : campaign.selectSeedsToSave(totals, first);
  const folders = found.keep(selected.map(({ seed }) => seed));
  return {
    totals,
    async save() {
      if (selected[0] === undefined) return { saved: [], folders: [] };
      using grace = new GracePeriod(signal, testFor(selected[0].seed).system);
      const chosen = { ...command.chosen, environment: grace.abandoning };
      const reruns = await saveRuns(selected, (seed) => {
        if (grace.isOver) throw new Interruption('The run was interrupted.');
        return rerun({ ...command, chosen, folder: folders.get(seed) }, campaign, seed, seed === failing?.seed);
      });
      const saved = reruns.map((one) => {
        const unfinished = one.run === null ? folders.get(one.result.seed) : undefined;
        if (unfinished !== undefined && isFailing(one.result)) return { ...one, unfinished };
        if (unfinished !== undefined) discardRun(command.store, unfinished);
        return one;
      });
      for (const { result, run } of saved) requireSameFailure(result, run?.report.outcome.exitCode);
      return { saved, folders: saved.flatMap(({ run }) => run?.folder?.name ?? []) };
    },
  };
}

/**
 * Throws if a failed seed does not fail when it is rerun. There are two possible causes: the shortcuts of
 * explore-seed.ts caused the failure, or only the first run exceeded a resource limit.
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
): Promise<readonly SavedRun<Run>[]> {
  const saved: SavedRun<Run>[] = [];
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

/**
 * Reruns a seed and writes its reports. The rerun always runs to the end, because a partial run would have a different
 * verdict.
 */
async function rerun(
  command: RunCommand,
  { requestFor, printSummary }: RunOptions,
  seed: number,
  isFirstFailure: boolean,
): Promise<FinishedRun> {
  const { terminal, json } = command;
  const drawn = { ...command, request: requestFor(seed) };
  const run = await runTest(drawn, planTest(drawn, seed), new AbortController().signal);
  if (isFirstFailure && printSummary !== null) {
    await showRun({ ...command, json: false, rows: { print: printSummary } }, run);
    return run;
  }
  const isFeatured = isFirstFailure && !json;
  if (isFeatured) for (const warning of run.warnings) terminal.note(`Warning: ${warning}`);
  const files = (isFeatured ? Object.values(reporters) : reportersOfBatches).filter(({ name }) => name !== 'console');
  await writeReports(run, files, { print: terminal.note, colour: false });
  return run;
}

/** Runs on real nodes cannot be reproduced, so every one of them is saved as it runs. */
async function runOnRealNodes(
  command: RunCommand,
  { seeds, requestFor, onResult, printSummary }: RunOptions,
  signal: AbortSignal,
): Promise<FinishedSeeds> {
  const { terminal, json, reports = [] } = command;
  const chosen = seeds.count === 1 ? [...Object.values(reporters), ...reports] : reportersOfBatches;
  const folders: string[] = [];
  let selected: Omit<SavedRun, 'error'> | null = null;
  let firstError: string | null = null;
  const stop = new AbortController();
  const runSeed = async (seed: number): Promise<SeedResult> => {
    const test = planTest({ ...command, request: requestFor(seed) }, seed);
    const run = await runTest(command, test, signal).catch((error: unknown) => {
      // Stop instead of throwing, so that the results of earlier seeds are kept if, for example, the disk fills up
      // overnight.
      if (selected !== null && (error instanceof UsageError || error instanceof MachineError)) {
        terminal.note(`Seed ${seed} and later seeds could not be run. ${error.message}`);
        stop.abort();
      }
      throw error;
    });
    if (run.folder !== null) folders.push(run.folder.name);
    firstError ??= run.saveError;
    const result = seedResult(run, faultNemesisNames(test));
    if (selected === null || isFailing(result)) selected = { result, run };
    await writeReports(
      run,
      chosen.filter(({ name }) => name !== 'console' || (isFailing(result) && printSummary !== null)),
      { print: printSummary ?? terminal.note, colour: terminal.colour && !json, verbose: terminal.verbose },
    );
    return result;
  };
  const totals = await runSeeds(seeds, [runSeed], onResult, AbortSignal.any([signal, stop.signal]));
  return {
    totals,
    save: async () => ({ saved: selected === null ? [] : [{ ...selected, error: firstError }], folders }),
  };
}

/** Returns an `onResult` callback that logs the progress of `total` seeds at most every `interval` milliseconds. `total` is null if it is unknown. */
export function logProgress(
  note: (text: string) => void,
  interval: number,
  total: number | null,
): (result: SeedResult) => void {
  const start = performance.now();
  let next = start + interval;
  let done = 0;
  let failed = 0;
  return (result) => {
    done++;
    if (isFailing(result)) failed++;
    const now = performance.now();
    if (now < next) return;
    next = now + interval;
    note(
      `${total === null ? pluralize(done, 'seed') : `${done} of ${total} seeds`}, ${formatSeedRate((1000 * done) / (now - start))}, ${failed} failed`,
    );
  };
}
