/** Runs the trials of `shrink` on real nodes within a time limit, in a temporary folder. */
import { messageOf } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { MachineError } from '../../core/machine-error.ts';
import { formatDuration } from '../../core/time-format.ts';
import { inSeconds } from '../../core/time.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { FinishedRun } from '../../run/finish.ts';
import type { ChosenEnvironment } from '../environments.ts';
import { type Observer, note } from '../events.ts';
import { rerun, scheduleFile } from '../saved-runs/real-runs.ts';
import type { FailedRun } from '../saved-runs/saved-run.ts';
import { type RecordedSchedule, withSchedule } from '../saved-runs/fault-schedule.ts';
import { ScratchRuns, removeFolder } from '../scratch-runs.ts';
import { findFailureTime } from './real-size.ts';
import type { Purpose, ScheduleTrial } from './schedule-search.ts';
import type { Trial } from '../trial.ts';

export interface TrialSettings {
  readonly original: FailedRun;
  readonly chosen: ChosenEnvironment;
  /** In seconds. */
  readonly timeLimit: number;
  readonly observer: Observer;
  readonly signal: AbortSignal;
}

export class ScheduleTrials implements Disposable {
  readonly #settings: TrialSettings;
  readonly #scratch: ScratchRuns;
  readonly #deadline: number;
  /** Aborted by an interruption or at the deadline. */
  readonly #signal: AbortSignal;
  /** The overhead of the last run in seconds: its total time minus its main phase. */
  #overhead: number;
  /** The folder of the smallest failing run so far. */
  #kept: string | null = null;
  #hasFailed = false;
  #count = 0;

  constructor(settings: TrialSettings) {
    const { original, timeLimit, signal } = settings;
    this.#settings = settings;
    this.#scratch = new ScratchRuns(original.store);
    this.#deadline = performance.now() + timeLimit * 1000;
    this.#signal = AbortSignal.any([signal, AbortSignal.timeout(Math.ceil(timeLimit * 1000))]);
    this.#overhead = estimateOverhead(original.report);
  }

  /** The number of runs that were completed. */
  get count(): number {
    return this.#count;
  }

  /** Runs one trial. The folder of a failing run is kept only until a smaller run fails. */
  async run(schedule: RecordedSchedule, purpose: Purpose): Promise<ScheduleTrial<FinishedRun>> {
    const { original, observer } = this.#settings;
    const start = performance.now();
    const mainPhase = inSeconds(schedule.timeLimit);
    const isTooLong = start + (mainPhase + this.#overhead) * 1000 > this.#deadline;
    const finished = isTooLong || this.#hasFailed || this.#signal.aborted ? null : await this.#execute(schedule);
    if (finished === null || this.#signal.aborted) return { verdict: 'skipped' };
    this.#count++;
    this.#overhead = Math.max(0, (performance.now() - start) / 1000 - mainPhase);
    const left = formatDuration(Math.max(0, Math.round(this.#deadline - performance.now())) * 1e6);
    note(
      observer,
      `Run ${this.#count}, ${describePurpose(schedule, purpose)}: ${describeTrial(finished)} (${left} left)`,
    );
    const { verdict } = finished;
    const path = finished.folder?.path ?? null;
    const isSmallest = verdict === 'recurred' && purpose.kind !== 'repeat';
    removeFolder(isSmallest ? this.#kept : path);
    if (isSmallest) this.#kept = path;
    return verdict === 'recurred'
      ? { verdict, failedAt: findFailureTime(finished, original.failure), run: finished }
      : { verdict };
  }

  [Symbol.dispose](): void {
    this.#scratch[Symbol.dispose]();
  }

  /**
   * Runs a schedule, and returns null if the run was aborted. After an error, also returns null if an earlier trial has
   * a result to save, and otherwise throws.
   */
  async #execute(schedule: RecordedSchedule): Promise<Trial | null> {
    const { original: saved, chosen, observer } = this.#settings;
    // Turn off --stop-early, so that every trial injects all of its faults.
    const plan = { ...withSchedule(saved.plan, schedule, scheduleFile(saved)), stopsEarly: undefined };
    try {
      const finished = await rerun(
        { saved, chosen, plan, resultsFolder: this.#scratch.path, observer, expects: saved.failure },
        this.#signal,
      );
      if (finished.saveError !== null) throw new MachineError(finished.saveError);
      for (const warning of finished.warnings) note(observer, `Warning: ${warning}`);
      return finished;
    } catch (error) {
      if (this.#signal.aborted) return null;
      if (this.#kept === null) throw error;
      note(observer, `Shrinking stops, because a run could not be completed: ${messageOf(error)}`);
      this.#hasFailed = true;
      return null;
    }
  }
}

/** Returns the seconds that a run took in addition to its time limit: setup, recovery, final reads and checking. */
export const estimateOverhead = ({ durations, plan }: RunReport): number =>
  durations.setup + Math.max(0, durations.run - plan.timeLimit) + durations.check;

function describePurpose({ faults, timeLimit }: RecordedSchedule, purpose: Purpose): string {
  const size = `${pluralize(faults.length, 'fault')} in ${formatDuration(timeLimit)}`;
  if (purpose.kind !== 'remove') return purpose.kind === 'repeat' ? `${size} again` : size;
  const [only, ...others] = purpose.faults;
  const isSingle = only !== undefined && others.length === 0;
  return `without ${isSingle ? `${only.nemesis} ${only.targets}` : pluralize(purpose.faults.length, 'fault')}`;
}

function describeTrial({ verdict, report: { outcome } }: Trial): string {
  if (verdict === 'recurred') return 'the failure recurred';
  if (verdict === 'passed') return 'no failure';
  return `not counted. ${outcome.exitCode === 1 ? outcome.headline : (outcome.reasons[0] ?? outcome.headline)}`;
}
