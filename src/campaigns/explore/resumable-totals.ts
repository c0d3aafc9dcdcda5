/**
 * Decides which of a search's totals go into its checkpoint. Seeds that Ctrl-C has aborted are left out, so that `--resume`
 * runs and judges them. That can leave a gap: seed 5 may be aborted after seed 7 has failed. In simulation, totals with a
 * gap are not saved, because `--resume` repeats seed 7 exactly. On isolated processes they are saved, with seed 5 marked as
 * dropped.
 */
import { type SeedResult, isInterrupted } from '../seed-result.ts';
import { type SeedTotals, mergeTotals, toTotals } from '../seeds/seed-totals.ts';

interface Attempt {
  readonly first: number;
  /** The totals of the earlier attempts. */
  readonly earlier: SeedTotals;
  readonly keepGoing: boolean;
  readonly isolates: boolean;
}

/** Returns a function to call with the totals after each seed. `result` is missing if that seed was dropped. */
export function saveResumable(
  { first, earlier, keepGoing, isolates }: Attempt,
  save: (totals: SeedTotals) => void,
): (all: SeedTotals, result?: SeedResult) => void {
  const findNext = ({ count, last, dropped = [] }: SeedTotals): number =>
    Math.max(count === 0 ? first - 1 : last, ...dropped) + 1;
  const aborted: number[] = [];
  let next = findNext(earlier);
  let totals = earlier;
  let hasInterrupted = false;
  return (all, result) => {
    hasInterrupted ||= result !== undefined && isInterrupted(result);
    if (!hasInterrupted) totals = all;
    else if (result === undefined || isInterrupted(result)) return;
    else totals = mergeTotals(totals, toTotals(result));
    for (const end = findNext(totals); next < end; next++) if (next < end - 1) aborted.push(next);
    const hasEnded = !keepGoing && totals.failures.length > 0;
    if (aborted.length === 0) save(totals);
    else if (isolates) save(hasEnded ? totals : { ...totals, dropped: [...(totals.dropped ?? []), ...aborted] });
  };
}
