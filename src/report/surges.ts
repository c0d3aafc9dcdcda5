/** Detects that failures like an entry have become much more frequent, which may mean a second bug with its symptoms. */
import type { RunSummary } from './run-summary.ts';

interface Rate {
  readonly count: number;
  readonly total: number;
}

export interface Surge {
  /** The name of the entry. */
  readonly name: string;
  readonly now: Rate;
  /** The sum over the earlier runs, starting with the first run that failed like the entry. */
  readonly before: Rate;
}

/** A surge has at least 5 failures, at least triples the rate, and is significant in a G-test with p < 0.001. */
const minCount = 5;
const minFactor = 3;
const minG = 10.83;

/** `earlier` has the earlier rows of the same plan, oldest first. */
export function findSurges({ known }: RunSummary, earlier: readonly RunSummary[]): readonly Surge[] {
  if (known === undefined) return [];
  return known.entries.flatMap(({ name, count }) => {
    const now = { count, total: known.total };
    const before = { count: 0, total: 0 };
    for (const row of earlier) {
      before.count += row.known?.entries.find((entry) => entry.name === name)?.count ?? 0;
      // A failed row without `known` may not have been compared with the entry, so its rate is unknown.
      if (before.count > 0) before.total += row.known?.total ?? (row.exitCode === 0 ? row.seeds.count : 0);
    }
    if (count < minCount || before.count === 0 || count * before.total < minFactor * before.count * now.total)
      return [];
    const pooled = { count: count + before.count, total: now.total + before.total };
    return 2 * (logLikelihood(now) + logLikelihood(before) - logLikelihood(pooled)) < minG ? [] : { name, now, before };
  });
}

const logLikelihood = ({ count, total }: Rate): number =>
  [count, total - count].reduce((sum, part) => sum + (part === 0 ? 0 : part * Math.log(part / total)), 0);
