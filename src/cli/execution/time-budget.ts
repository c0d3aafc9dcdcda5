/** `explore --for`: a search that is limited by time instead of by a number of seeds. */
import { UsageError } from '../../core/errors.ts';
import { type Exploration, judgeExploration } from '../../campaigns/explore/exploration.ts';
import type { SeedTotals } from '../../campaigns/seed-totals.ts';
import { type FlagValues, readSeconds, readString } from '../flag-values.ts';

/** The size of each machine's seed range if `--seeds` is not given. Running that many seeds would take months. */
export const seedsPerMachine = 1e9;

const maxSeconds = 30 * 86_400;

export interface TimeBudget {
  /** The value of `--for`, with a unit. */
  readonly text: string;
  readonly isUsed: () => boolean;
}

/** Starts the clock. Returns null without `--for`. */
export function readTimeBudget(flags: FlagValues): TimeBudget | null {
  const seconds = readSeconds(flags, 'for');
  if (seconds === undefined) return null;
  const given = readString(flags, 'for') ?? '';
  if (seconds <= 0 || seconds > maxSeconds)
    throw new UsageError(`--for must be more than 0 and at most 30d, for example 8h; got "${given}".`);
  const end = performance.now() + 1000 * seconds;
  return { text: Number(given) === seconds ? `${seconds}s` : given, isUsed: () => performance.now() >= end };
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
