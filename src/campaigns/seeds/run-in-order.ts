/** Executes numbered runs in parallel, and reports their results in order. */
import { type SeedResult, isFailing } from '../seed-result.ts';
import { hasSeen } from '../../run/judge/evidence.ts';

/** Thrown for a run that was dropped (aborted, or never started) because the time of `--for` was up. */
export class Overdue extends Error {
  readonly hasStarted: boolean;

  constructor(hasStarted: boolean) {
    super('The time was up before there was a result.');
    this.hasStarted = hasStarted;
  }
}

export interface OrderedRuns {
  readonly first: number;
  readonly count: number;
  /** Whether the time budget is used up. No further run starts then, but the first run always starts. */
  readonly isOutOfTime?: (() => boolean) | undefined;
  /** Whether this result makes all later runs unnecessary. */
  readonly isLast?: (result: SeedResult) => boolean;
  /** Whether the results reported so far are enough. */
  readonly isComplete?: () => boolean;
  readonly onResult: (result: SeedResult, number: number) => void;
  /**
   * Called once `onResult` has received every result that is needed. Runs that are no longer needed may still be
   * active.
   */
  readonly onComplete?: (() => void) | undefined;
  /** Called instead of `onResult` for a run that has no result because the time of `--for` was up. */
  readonly onDropped?: (number: number) => void;
  /**
   * Receives the error that a run has thrown, but only if a failing result has been reported too. Otherwise
   * `runInOrder` rethrows the error. In both cases, no further run starts.
   */
  readonly onError?: ((error: unknown) => void) | undefined;
}

/** The maximum number of runs that may start ahead of the slowest one. This bounds the number of buffered results. */
const maxAhead = 1_000;

export async function runInOrder(
  runs: OrderedRuns,
  workers: readonly ((number: number) => Promise<SeedResult>)[],
  signal: AbortSignal,
): Promise<void> {
  /** Results that wait for an earlier run to finish. Null marks a run that ended without a result. */
  const waiting = new Map<number, SeedResult | Overdue | null>();
  let next = runs.first;
  /** The first run that has not been reported. */
  let due = runs.first;
  let end = runs.first + runs.count;
  /**
   * Whether a run has ended without a result, because it threw or was aborted. Later results are then reported only if
   * they have seen a possible failure, so that later passes do not suggest that the missing run passed too.
   */
  let hasGap = false;
  let hasFailed = false;
  /**
   * The numbers of the runs that missed the deadline, queued for `onDropped`. A run that never started is reported only
   * if a later run did start, because only then does it leave a gap in the results.
   */
  const dropped: number[] = [];
  const errors: unknown[] = [];
  let wake: (() => void) | undefined;
  const waitForProgress = (): Promise<void> => new Promise((resolve) => (wake = resolve));
  let progress = waitForProgress();

  const flush = (): void => {
    const before = due;
    for (let result = waiting.get(due); due < end && result !== undefined; result = waiting.get(due)) {
      const number = due++;
      waiting.delete(number);
      hasGap ||= result === null;
      if (result instanceof Overdue) dropped.push(number);
      if (result === null || (result instanceof Overdue && !result.hasStarted)) continue;
      for (const one of hasGap ? [] : dropped.splice(0)) runs.onDropped?.(one);
      if (result instanceof Overdue || (hasGap && !hasSeen(result))) continue;
      hasFailed ||= isFailing(result);
      runs.onResult(result, number);
      if (runs.isComplete?.() === true) end = due;
    }
    if (due === before) return;
    if (due >= end) runs.onComplete?.();
    wake?.();
    progress = waitForProgress();
  };

  const work = async (run: (typeof workers)[number]): Promise<void> => {
    while (next < end && !signal.aborted && errors.length === 0) {
      if (next > runs.first && runs.isOutOfTime?.() === true) return;
      if (next - due >= maxAhead) {
        await progress;
        continue;
      }
      const number = next++;
      const result = await run(number).catch((error: unknown) => {
        if (error instanceof Overdue) return error;
        if (!signal.aborted) errors.push(error);
        return null;
      });
      waiting.set(number, result);
      if (result !== null && !(result instanceof Overdue) && runs.isLast?.(result) === true)
        end = Math.min(end, number + 1);
      flush();
    }
  };
  await Promise.all(workers.map(work));
  if (errors.length > 0 && !hasFailed) throw errors[0];
  if (errors.length > 0) runs.onError?.(errors[0]);
}
