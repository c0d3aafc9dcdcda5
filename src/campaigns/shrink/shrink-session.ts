/**
 * The state of shrinking one failure: the time limit, the progress line, and the saved script of the smallest run so far.
 * Shrinking may take several searches, for example one for each environment, and they all share this state.
 */
import { messageOf } from '../../core/errors.ts';
import type { RunSize } from '../../report/shrinkage.ts';
import { resolve } from '../../run/plan/expand.ts';
import type { RunPlan, Test } from '../../run/plan/plan.ts';
import { discardRun } from '../../run/results/old-runs.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import { savePlan } from '../../run/run-files.ts';
import { GracePeriod } from '../grace-period.ts';
import { kindOf } from '../kinds/kind-of.ts';
import type { ShrinkingCommand } from '../kinds/kind.ts';
import { type Setup, savingSettings } from '../run-test.ts';
import type { TrialRunner } from '../trials/candidate.ts';
import type { Budget } from './search.ts';

export interface SessionSettings extends Pick<Setup, 'catalogue' | 'store' | 'keepData' | 'observer'> {
  /**
   * How long shrinking may take. A number is a time limit in seconds. A harness command, such as `explore`, stands for
   * that command's default budget, which counts simulated work instead of time (see trials/work.ts).
   */
  readonly budget: ShrinkingCommand | number;
}

/** The trial runners, the budget and the progress callbacks that `ShrinkSession.search` passes to a shrinking algorithm. */
export interface SearchTools {
  /** One runner for each trial that may run at the same time. */
  readonly runners: readonly TrialRunner[];
  /** When the budget is used up, shrinking returns the smallest run so far. */
  readonly budget: Budget;
  /** Called with the text for the progress line, such as `Removing faults and calls`. */
  readonly onStage?: ((stage: string) => void) | undefined;
  /** Called for each run that is the smallest so far, with its size and a function that returns its plan. */
  readonly onProgress?: ((size: RunSize, getPlan: () => RunPlan) => void) | undefined;
}

export interface SearchResult {
  /** The plan of the smallest failing run. Null if the failure did not recur. */
  readonly plan: RunPlan | null;
  readonly hasAbandonedTrials: boolean;
  /** The message of an error that ended the search after it had found a failing run. */
  readonly warning?: string;
}

/**
 * The wall-clock seconds that shrinking may take per unit of its work budget. A unit normally takes about one CPU second,
 * so this limit stops only unusually slow systems.
 */
const maxSecondsPerWork = 10;

const tickMs = 100;
const checkpointMs = 2_000;
/** How long running trials get to finish after an abort, and after the time limit. They are then abandoned. */
const graceMs = { abort: 500, timeLimit: 1_500 };
/**
 * The search stops early enough to leave time for this many runs, which verify and save the result. This reserve is at
 * most half of the time limit.
 */
const reservedRuns = 8;

export class ShrinkSession implements Disposable {
  /** Provides a simulation that aborts its runs shortly after Ctrl-C, or shortly after the time limit. */
  readonly grace: GracePeriod;
  /** Aborted by an interruption, or soon after the time limit. */
  readonly ended: AbortSignal;
  /** The error message if `save` could not write the latest plan. Otherwise null. */
  saveError: string | null = null;
  readonly #settings: SessionSettings;
  readonly #signal: AbortSignal;
  readonly #work: number;
  readonly #timeLimitMs: number;
  readonly #start = performance.now();
  #folder: RunFolder | null = null;

  constructor(settings: SessionSettings, system: Test['system'], signal: AbortSignal) {
    const { budget } = settings;
    this.#settings = settings;
    this.#signal = signal;
    this.#work = typeof budget === 'number' ? Infinity : kindOf(system).shrinking.budgets[budget];
    this.#timeLimitMs = 1000 * (typeof budget === 'number' ? budget : this.#work * maxSecondsPerWork);
    const overdue = AbortSignal.timeout(Math.ceil(this.#timeLimitMs + graceMs.timeLimit));
    this.grace = new GracePeriod(signal, system, overdue);
    this.ended = AbortSignal.any([signal, overdue]);
  }

  /**
   * Saves the plan in a new folder, so that progress survives if harness is killed. Then removes the previously saved
   * folder. If saving fails, it keeps that folder and returns null.
   */
  save(plan: RunPlan): RunFolder | null {
    const { store, catalogue } = this.#settings;
    try {
      const folder = savePlan(store, { ...savingSettings(this.#settings), test: resolve(plan, catalogue) });
      this.discard();
      this.#folder = folder;
    } catch (error) {
      this.saveError = messageOf(error);
      return null;
    }
    this.saveError = null;
    return this.#folder;
  }

  /** Whether no further search can start, after an interruption or at the time limit. */
  get isOver(): boolean {
    return this.#signal.aborted || performance.now() - this.#start >= this.#timeLimitMs;
  }

  /** Removes the folder that was saved last. */
  discard(): void {
    if (this.#folder !== null) discardRun(this.#settings.store, this.#folder);
    this.#folder = null;
  }

  /**
   * Runs the shrinking algorithm `shrink`. Meanwhile, it shows a progress line, which initially reads `stage`, and saves
   * the smallest failing run every 2 s. The signal `abandon` tells the running trials to stop.
   */
  async search(
    stage: string,
    createRunners: (abandon: AbortSignal) => readonly TrialRunner[],
    shrink: (tools: SearchTools) => Promise<RunPlan | null>,
  ): Promise<SearchResult> {
    const { observer } = this.#settings;
    const signal = this.#signal;
    const start = this.#start;
    const timeLimitMs = this.#timeLimitMs;
    let workUsed = 0;
    let reserveMs = 0;
    const timeUsed = (): number => (signal.aborted ? 1 : (performance.now() - start) / (timeLimitMs - reserveMs));
    const abandon = new AbortController();
    const runners = createRunners(abandon.signal).map((runner): TrialRunner => async (request) => {
      const startedAt = performance.now();
      const result = await runner(request);
      if (result.failed !== null && timeUsed() < 1)
        reserveMs = Math.min(timeLimitMs / 2, reservedRuns * (performance.now() - startedAt));
      return result;
    });
    const state: { size: RunSize | null; stage: string } = { size: null, stage };
    let endedAt: number | null = null;
    const smallest: { getPlan?: () => RunPlan; isSaved?: boolean } = {};
    let savedAt = performance.now();
    const timer = setInterval(() => {
      if (smallest.getPlan !== undefined && smallest.isSaved !== true && performance.now() - savedAt >= checkpointMs) {
        this.save(smallest.getPlan());
        smallest.isSaved = true;
        savedAt = performance.now();
      }
      const progress = { ...state, used: Math.min(1, Math.max(workUsed, timeUsed())) };
      if (timeUsed() < 1) return observer.emit({ type: 'shrinking-progressed', progress });
      if (endedAt === null) observer.emit({ type: 'progress-ended' });
      endedAt ??= performance.now();
      // The search is over and ignores further results. Stop the running trials after a short grace period.
      const lastAt = signal.aborted ? endedAt + graceMs.abort : start + timeLimitMs - reserveMs / 2 + graceMs.timeLimit;
      if (performance.now() >= lastAt) abandon.abort();
    }, tickMs);
    try {
      const plan = await shrink({
        runners,
        onStage: (next) => void (state.stage = next),
        budget: {
          work: this.#work,
          // The search uses `timeUsed` to decide when to move on. With a budget of simulated work, its result must not
          // depend on the machine's speed, so report 0 until the time limit is reached.
          timeUsed: this.#work === Infinity ? timeUsed : () => Math.floor(timeUsed()),
          onWork: (used) => void (workUsed = Math.max(workUsed, used)),
        },
        onProgress(found, getPlan) {
          state.size = found;
          smallest.getPlan = getPlan;
          smallest.isSaved = false;
        },
      });
      return { plan, hasAbandonedTrials: abandon.signal.aborted };
    } catch (error) {
      if (smallest.getPlan === undefined) throw error;
      const warning = `Shrinking stopped early. ${messageOf(error)}`;
      return { plan: smallest.getPlan(), hasAbandonedTrials: true, warning };
    } finally {
      clearInterval(timer);
      observer.emit({ type: 'progress-ended' });
      // Stop the remaining trials. If one trial threw, the other threads are still busy.
      abandon.abort();
    }
  }

  [Symbol.dispose](): void {
    this.grace[Symbol.dispose]();
  }
}
