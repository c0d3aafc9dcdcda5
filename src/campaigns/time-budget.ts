/** The clock of `--for`, which limits a search or a sweep by time. */
import type { TimeBudget } from './options.ts';

/**
 * Starts the clock at `start`, a value of `performance.now()`. The returned function says whether the time budget,
 * extended by `extraMs`, is used up.
 */
export function startClock({ seconds }: TimeBudget, start: number = performance.now()): (extraMs?: number) => boolean {
  const end = start + 1000 * seconds;
  return (extraMs = 0) => performance.now() >= end + extraMs;
}
