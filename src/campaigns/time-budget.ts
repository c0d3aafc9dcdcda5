/** The clock of `--for`, which limits a search or a sweep by time. */
import type { TimeBudget } from './options.ts';

/**
 * Starts the clock at `start`, a value of `performance.now()`. The returned function says whether the time budget
 * is used up.
 */
export function startClock({ seconds }: TimeBudget, start: number = performance.now()): () => boolean {
  const end = start + 1000 * seconds;
  return () => performance.now() >= end;
}

/** A search may exceed its time limit `--for` by this fraction, or by `minOvertimeMs` if that is longer. */
const overtimeFraction = 0.1;
const minOvertimeMs = 15_000;
/** The part of the overtime that is left for stopping the workers, saving the failures and printing the result. */
const cleanupFraction = 0.2;
const pollMs = 100;

/**
 * Enforces the time limit `--for` on the runs that are still in progress. At `endsAt`, a run may cut its main phase
 * short. Some time later, the signal `overdue` fires, and the search abandons all unfinished runs.
 */
export class Deadline implements Disposable {
  /** The end of `--for`, as a value of `Date.now()`, because all threads and processes share that clock. */
  readonly endsAt: number;
  readonly #overdue = new AbortController();
  readonly #timer: NodeJS.Timeout;

  /**
   * `start` is when the search started, as a value of `performance.now()`. `overdue` does not fire until `hasResult`
   * returns true, so that the search has at least one result to report.
   */
  constructor({ seconds }: TimeBudget, start: number, hasResult: () => boolean) {
    const budgetMs = 1000 * seconds;
    const dropsAt = start + budgetMs + (1 - cleanupFraction) * Math.max(minOvertimeMs, overtimeFraction * budgetMs);
    this.endsAt = Date.now() + start + budgetMs - performance.now();
    this.#timer = setInterval(() => performance.now() >= dropsAt && hasResult() && this.#overdue.abort(), pollMs);
  }

  get overdue(): AbortSignal {
    return this.#overdue.signal;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
