/** Judges a search from the totals of its seeds. */
import type { Preparation } from '../kinds/kind.ts';
import type { SeedTotals } from '../seeds/seed-totals.ts';
import { type Exploration, judgeExploration, judgeWithinBudget, requireReach } from './exploration.ts';

import type { Search } from './search-plan.ts';

export function judgeFutile(totals: SeedTotals, preparation: Preparation | undefined): Exploration {
  const exploration = judgeExploration(totals, totals.count);
  const headline = `The search stopped, because its first ${totals.count} seeds were all inconclusive for the same reason.`;
  const reasons = [
    ...exploration.doubts.map(({ first, reason }) => `Seed ${first}: ${reason}`),
    [preparation?.moreTime ?? [], 'To run all seeds anyway, add --keep-going.'].flat().join(' '),
  ];
  return { ...exploration, outcome: { kind: 'inconclusive', exitCode: 2, headline, reasons } };
}

export function judgeSeeds(
  { options, range, preparation }: Search,
  totals: SeedTotals,
  isCutShort: boolean,
): Exploration {
  const neverWorked = preparation?.neverWorked;
  if (neverWorked !== undefined) return { ...judgeExploration(totals, 0), outcome: neverWorked.report.outcome };
  const gap = isCutShort ? `The search was interrupted before the end of --for ${options.for?.text}.` : null;
  const judged = options.for === undefined ? judgeExploration(totals, range.count) : judgeWithinBudget(totals, gap);
  const isWhole = (options.shard?.count ?? 1) === 1;
  return isWhole && options.failOn?.includes('unreached') === true ? requireReach(judged) : judged;
}
