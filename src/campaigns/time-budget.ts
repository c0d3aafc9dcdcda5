/** The clock of `--for`, which limits a search or a sweep by time. */
import type { TimeBudget } from './options.ts';

/**
 * Starts the clock, or sets it as if it had started at the time `start` of `performance.now`. The returned function says
 * whether the time budget, extended by `extraMs`, is used up.
 */
export function startClock({ seconds }: TimeBudget, start: number = performance.now()): (extraMs?: number) => boolean {
  const end = start + 1000 * seconds;
  return (extraMs = 0) => performance.now() >= end + extraMs;
}
