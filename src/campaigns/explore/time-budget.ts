/** `explore --for`: a search that is limited by time instead of by a number of seeds. */
import type { TimeBudget } from '../options.ts';
import type { SeedTotals } from '../seeds/seed-totals.ts';
import { type Exploration, judgeExploration } from './exploration.ts';

/** The size of each machine's seed range if `--seeds` is not given. Running that many seeds would take months. */
export const seedsPerMachine = 1e9;

/** Starts the clock. The returned function says whether the time budget, extended by `extraMs`, is used up. */
export function startClock({ seconds }: TimeBudget): (extraMs?: number) => boolean {
  const end = performance.now() + 1000 * seconds;
  return (extraMs = 0) => performance.now() >= end + extraMs;
}

/**
 * Judges the seeds that were run. If part of the time budget was not used, `gap` explains why, and the search cannot
 * pass.
 */
export function judgeWithinBudget(totals: SeedTotals, gap: string | null): Exploration {
  const exploration = judgeExploration(totals, totals.count);
  const { outcome } = exploration;
  if (gap === null || outcome.exitCode === 1) return exploration;
  const headline = outcome.exitCode === 0 ? 'The search was inconclusive.' : outcome.headline;
  const kind = outcome.kind === 'valid' ? 'inconclusive' : outcome.kind;
  return { ...exploration, outcome: { kind, exitCode: 2, headline, reasons: [gap, ...outcome.reasons] } };
}
