/** Shrinks a simulated failure on a pool of threads, within a budget, and saves the result as a run of its own. */
import { formatRunSize } from '../../../reports/shrinkage.ts';
import { HarnessError, Interruption, messageOf } from '../../core/errors.ts';
import { MachineError } from '../../core/machine-error.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { RunSize } from '../../report/shrinkage.ts';
import { describeUnrepeatable } from '../../run/plan/command.ts';
import { resolve } from '../../run/plan/expand.ts';
import type { RunPlan } from '../../run/plan/plan.ts';
import { discardRun } from '../../run/results/old-runs.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { savePlan } from '../../run/run-files.ts';
import { run } from '../../run/run.ts';
import { GracePeriod } from '../grace-period.ts';
import { programName } from '../installation.ts';
import { kindOf } from '../kinds/kind-of.ts';
import type { ShrinkingCommand } from '../kinds/kind.ts';
import { type Setup, formatRunCommand, savingSettings } from '../run-test.ts';
import type { SeedPool } from '../seeds/seed-pool.ts';
import { type Failure, requireShrinkable, showsFailure } from '../trials/failure.ts';
import { shrinkSimulation } from './shrink-simulation.ts';
import type { RunTrial } from '../trials/trial.ts';

export interface ShrinkSettings extends Pick<Setup, 'catalogue' | 'store' | 'keepData' | 'observer'> {
  readonly plan: RunPlan;
  readonly failure: Failure;
  /** The name of the original run in the results folder. */
  readonly from: string | null;
  /** The report of the original run, if it has one. */
  readonly original?: Pick<RunReport, 'trace' | 'counts'> | null;
  readonly pool: Pick<SeedPool, 'trialRunners'>;
  /** The command whose budget of work applies, or else a time limit in seconds. */
  readonly budget: ShrinkingCommand | number;
}

export type ShrinkRunResult =
  /** Shrinking succeeded. The reports of the shrunk run have not been written yet. */
  | { readonly kind: 'shrunk'; readonly run: FinishedRun }
  /**
   * An interruption, the time limit or `error` prevented the rerun of the shrunk run. The folder contains only the
   * script.
   */
  | {
      readonly kind: 'script';
      readonly folder: RunFolder;
      readonly size: RunSize | undefined;
      readonly error: string | null;
    }
  /** The failure did not recur when the original run was repeated. */
  | { readonly kind: 'gone' }
  /**
   * The shrunk run of a node program or a store was not reproducible in the simulation. `reason` consists of full
   * sentences.
   */
  | { readonly kind: 'unrepeatable'; readonly reason: string }
  /** The time limit or an interruption ended shrinking before it had a result that repeats. */
  | { readonly kind: 'unfinished' };

/** Shrinks a run. Aborting the signal ends the search early, and the smallest run so far is saved. */
export async function shrinkRun(settings: ShrinkSettings, signal: AbortSignal): Promise<ShrinkRunResult> {
  const { catalogue, store, failure } = settings;
  requireShrinkable(failure, settings.plan);
  const { system } = resolve(settings.plan, catalogue);
  const { budget } = settings;
  const work = typeof budget === 'number' ? Infinity : kindOf(system).shrinking.budgets[budget];
  const timeLimitMs = 1000 * (typeof budget === 'number' ? budget : work * maxSecondsPerWork);
  const overdue = AbortSignal.timeout(Math.ceil(timeLimitMs + graceMs.timeLimit));
  using grace = new GracePeriod(signal, system, overdue);
  const checkpoint = new Checkpoint(settings);
  const { plan, hasAbandonedTrials, warnings } = await search(settings, { work, timeLimitMs }, checkpoint, signal);
  if (plan === null) return { kind: hasAbandonedTrials ? 'unfinished' : 'gone' };
  const test = resolve(plan, catalogue);
  const folder = checkpoint.save(plan);
  const finished = await run({
    ...savingSettings(settings),
    ...(folder === null ? { resultsFolder: null } : { folder }),
    test,
    environment: grace.abandoning,
    signal: new AbortController().signal,
  }).catch((error: unknown) => {
    if (folder === null || !(error instanceof Interruption || error instanceof MachineError)) throw error;
    const unconfirmed =
      plan.shrunk?.trace === undefined ? 'Its stall has not been confirmed with the whole recovery time.' : null;
    const reason = error instanceof Interruption ? unconfirmed : error.message;
    return { kind: 'script', folder, size: plan.shrunk?.after, error: reason } as const;
  });
  if ('kind' in finished) return finished;
  // The trials of a stall may never repeat the original run, so compare the two runs of the result.
  const traces = new Set([plan.shrunk?.trace ?? [], finished.report.trace?.hash ?? []].flat());
  const hasChanged = failure.kind === 'stall' && !hasAbandonedTrials && warnings.length === 0 && traces.size > 1;
  if (showsFailure(finished.report, failure))
    return {
      kind: 'shrunk',
      run: {
        ...finished,
        warnings: [...(hasChanged ? [otherSteps] : warnings), ...finished.warnings],
        saveError: finished.saveError ?? checkpoint.error,
      },
    };
  if (folder !== null) discardRun(store, folder);
  // The trial that verifies the result may have been abandoned.
  if (hasAbandonedTrials) return { kind: 'unfinished' };
  const problem = 'The shrunk run did not fail when it was repeated.';
  const limit = describeUnrepeatable(test, programName());
  if (limit !== null) return { kind: 'unrepeatable', reason: `${problem} ${limit}` };
  throw new HarnessError(`${problem} Check that the system is deterministic, with explore --check-determinism.`);
}

/** Keeps the script of the smallest failing run in the results folder, in case the process is killed. */
class Checkpoint {
  readonly #settings: ShrinkSettings;
  #folder: RunFolder | null = null;
  /** Why the last plan could not be saved, or null. */
  error: string | null = null;

  constructor(settings: ShrinkSettings) {
    this.#settings = settings;
  }

  /**
   * Saves a plan in a new folder, and removes the previous folder. If saving fails, keeps the previous folder and
   * returns null.
   */
  save(plan: RunPlan): RunFolder | null {
    const { store, catalogue } = this.#settings;
    const previous = this.#folder;
    try {
      this.#folder = savePlan(store, { ...savingSettings(this.#settings), test: resolve(plan, catalogue) });
    } catch (error) {
      this.error = messageOf(error);
      return null;
    }
    this.error = null;
    if (previous !== null) discardRun(store, previous);
    return this.#folder;
  }
}

/** Describes a result of the kind `script`. */
export const describeScript = ({ folder, size, error }: ShrinkRunResult & { kind: 'script' }, store: string): string =>
  `The smallest failing run so far${size === undefined ? '' : ` (${formatRunSize(size)})`} was saved without a report.${error === null ? '' : ` ${error}`}
  To write one: ${formatRunCommand('replay', folder.path, { store })}
  To continue:  ${formatRunCommand('shrink', folder.path, { store })}`;

/** A budget of work also ends after this many seconds per unit, in case a system's steps are unusually slow. */
const maxSecondsPerWork = 10;

const tickMs = 100;
const checkpointMs = 2_000;
/** How long running trials get to finish after an abort, and after the time limit. They are then abandoned. */
const graceMs = { abort: 500, timeLimit: 1_500 };
/**
 * The search stops early enough to leave time for this many runs, but reserves at most half of the time limit. The
 * first half of the reserve is for the trials that verify the result. The second half is for saving the result.
 */
const reservedRuns = 8;

const otherSteps =
  'The run took other steps when it was repeated. If the system has not changed, find the first difference with explore --check-determinism.';

function compareWith(original: ShrinkSettings['original'], warn: (text: string) => void) {
  if (original == null) return {};
  const { counts, trace } = original;
  const onRepeat = (hash: string): void => {
    if (hash !== (trace?.hash ?? hash)) warn(otherSteps);
  };
  return { operations: counts.ok + counts.fail + counts.info, onRepeat };
}

async function search(
  { plan, failure, from, original, catalogue, pool, observer }: ShrinkSettings,
  { work, timeLimitMs }: { readonly work: number; readonly timeLimitMs: number },
  checkpoint: Checkpoint,
  signal: AbortSignal,
) {
  const test = resolve(plan, catalogue);
  let workUsed = 0;
  const start = performance.now();
  let reserveMs = 0;
  const timeUsed = (): number => (signal.aborted ? 1 : (performance.now() - start) / (timeLimitMs - reserveMs));
  const abandon = new AbortController();
  const runners = pool.trialRunners(abandon.signal).map((runner): RunTrial => async (request) => {
    const startedAt = performance.now();
    const result = await runner(request);
    if (result.failed !== null && timeUsed() < 1)
      reserveMs = Math.min(timeLimitMs / 2, reservedRuns * (performance.now() - startedAt));
    return result;
  });
  const state: { size: RunSize | null; stage: string; warnings?: string[] } = {
    size: null,
    stage: 'Recording the run',
  };
  let endedAt: number | null = null;
  const smallest: { getPlan?: () => RunPlan; isSaved?: boolean } = {};
  let savedAt = start;
  const timer = setInterval(() => {
    if (smallest.getPlan !== undefined && smallest.isSaved !== true && performance.now() - savedAt >= checkpointMs) {
      checkpoint.save(smallest.getPlan());
      smallest.isSaved = true;
      savedAt = performance.now();
    }
    const progress = { ...state, used: Math.min(1, Math.max(workUsed, timeUsed())) };
    if (timeUsed() < 1) return observer.emit({ type: 'shrinking-progressed', progress });
    if (endedAt === null) observer.emit({ type: 'progress-ended' });
    endedAt ??= performance.now();
    // It is safe to abandon the running trials, because the search ignores results once its time is up.
    const lastAt = signal.aborted ? endedAt + graceMs.abort : start + timeLimitMs - reserveMs / 2 + graceMs.timeLimit;
    if (performance.now() >= lastAt) abandon.abort();
  }, tickMs);
  try {
    const shrunk = await shrinkSimulation({
      test,
      failure,
      from,
      runners,
      ...compareWith(original, (warning) => void (state.warnings = [warning])),
      onStage: (stage) => void (state.stage = stage),
      budget: {
        work,
        // With a budget of work, time must not affect the search until it is up.
        timeUsed: work === Infinity ? timeUsed : () => Math.floor(timeUsed()),
        onWork: (used) => void (workUsed = Math.max(workUsed, used)),
      },
      onProgress(found, getPlan) {
        state.size = found;
        smallest.getPlan = getPlan;
        smallest.isSaved = false;
      },
    });
    return { plan: shrunk, hasAbandonedTrials: abandon.signal.aborted, warnings: state.warnings ?? [] };
  } catch (error) {
    if (smallest.getPlan === undefined) throw error;
    const warnings = [`Shrinking stopped early. ${messageOf(error)}`];
    return { plan: smallest.getPlan(), hasAbandonedTrials: true, warnings };
  } finally {
    clearInterval(timer);
    observer.emit({ type: 'progress-ended' });
    // Stop the remaining trials. If one trial threw, the other threads are still busy.
    abandon.abort();
  }
}
