/** Shrinks a simulated failure on a pool of threads, within a budget, and saves the result as a run of its own. */
import { formatRunSize } from '../../../reports/shrinkage.ts';
import { HarnessError, Interruption, messageOf } from '../../core/errors.ts';
import { MachineError } from '../../core/machine-error.ts';
import type { RunSize } from '../../report/shrinkage.ts';
import { describeUnrepeatable } from '../../run/plan/command.ts';
import { resolve } from '../../run/plan/expand.ts';
import type { RunPlan } from '../../run/plan/plan.ts';
import { discardRun } from '../../run/results/old-runs.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import { type FinishedRun, run, savePlan } from '../../run/run.ts';
import { GracePeriod } from '../grace-period.ts';
import { programName } from '../installation.ts';
import { kindOf } from '../kinds/kind-of.ts';
import type { ShrinkingCommand } from '../kinds/kind.ts';
import { type Setup, formatRunCommand, savingSettings } from '../run-test.ts';
import type { SeedPool } from '../seeds/seed-pool.ts';
import { type Failure, requireShrinkable, showsFailure } from './failure.ts';
import { shrinkSimulation } from './shrink-simulation.ts';

export interface ShrinkSettings extends Pick<Setup, 'catalogue' | 'store' | 'keepData' | 'observer'> {
  readonly plan: RunPlan;
  readonly failure: Failure;
  /** The name of the original run in the results folder. */
  readonly from: string | null;
  readonly pool: Pick<SeedPool, 'trialRunners'>;
  /** The command whose budget of work applies, or else a time limit in seconds. */
  readonly budget: ShrinkingCommand | number;
}

export type ShrinkRunResult =
  /** Shrinking succeeded. The reports of the shrunk run have not been written yet. */
  | { readonly kind: 'shrunk'; readonly run: FinishedRun }
  /** The shrunk run could not be rerun, because of an interruption or `error`. Its folder contains only the script. */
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
  using grace = new GracePeriod(signal, resolve(settings.plan, catalogue).system);
  const checkpoint = new Checkpoint(settings);
  const { plan, hasAbandonedTrials, warnings = [] } = await search(settings, checkpoint, signal);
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
    const reason = error instanceof Interruption ? null : error.message;
    return { kind: 'script', folder, size: plan.shrunk?.after, error: reason } as const;
  });
  if ('kind' in finished) return finished;
  if (showsFailure(finished.report, failure))
    return {
      kind: 'shrunk',
      run: {
        ...finished,
        warnings: [...warnings, ...finished.warnings],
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
/** Trials may go on for this long after an abort. */
const abortGraceMs = 500;

async function search(
  { plan, failure, from, catalogue, pool, budget, observer }: ShrinkSettings,
  checkpoint: Checkpoint,
  signal: AbortSignal,
): Promise<{
  readonly plan: RunPlan | null;
  readonly hasAbandonedTrials: boolean;
  readonly warnings?: readonly string[];
}> {
  const test = resolve(plan, catalogue);
  const { budgets, graceSeconds } = kindOf(test.system).shrinking;
  const work = typeof budget === 'number' ? Infinity : budgets[budget];
  const timeLimit = typeof budget === 'number' ? budget : work * maxSecondsPerWork;
  let workUsed = 0;
  const start = performance.now();
  const timeUsed = (): number => (signal.aborted ? 1 : (performance.now() - start) / (timeLimit * 1000));
  const abandon = new AbortController();
  let size: RunSize | null = null;
  let endedAt: number | null = null;
  const smallest: { getPlan?: () => RunPlan; isSaved?: boolean } = {};
  let savedAt = start;
  const timer = setInterval(() => {
    if (smallest.getPlan !== undefined && smallest.isSaved !== true && performance.now() - savedAt >= checkpointMs) {
      checkpoint.save(smallest.getPlan());
      [smallest.isSaved, savedAt] = [true, performance.now()];
    }
    const progress = { size, used: Math.min(1, Math.max(workUsed, timeUsed())) };
    if (timeUsed() < 1) return observer.emit({ type: 'shrinking-progressed', progress });
    if (endedAt === null) observer.emit({ type: 'progress-ended' });
    endedAt ??= performance.now();
    // It is safe to abandon the running trials, because the search ignores results once its time is up.
    if (performance.now() - endedAt >= (signal.aborted ? abortGraceMs : 1000 * graceSeconds)) abandon.abort();
  }, tickMs);
  try {
    const shrunk = await shrinkSimulation({
      test,
      failure,
      from,
      runners: pool.trialRunners(abandon.signal),
      budget: {
        work,
        // With a budget of work, time must not affect the search until it is up.
        timeUsed: work === Infinity ? timeUsed : () => Math.floor(timeUsed()),
        onWork: (used) => void (workUsed = Math.max(workUsed, used)),
      },
      onProgress: (found, getPlan) => void ([size, smallest.getPlan, smallest.isSaved] = [found, getPlan, false]),
    });
    return { plan: shrunk, hasAbandonedTrials: abandon.signal.aborted };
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
