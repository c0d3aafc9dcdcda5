/** The clock of `--for`, which limits a search or a sweep by time. */
import type { TimeBudget } from './options.ts';

/** Starts the clock. The returned function says whether the time budget, extended by `extraMs`, is used up. */
export function startClock({ seconds }: TimeBudget): (extraMs?: number) => boolean {
  const end = performance.now() + 1000 * seconds;
  return (extraMs = 0) => performance.now() >= end + extraMs;
}
