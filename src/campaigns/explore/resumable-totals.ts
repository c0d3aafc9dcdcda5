/**
 * Decides which of a search's totals go into its checkpoint. Ctrl-C can leave a gap: it may abort seed 5 after seed 7 has
 * seen a possible failure, or while seed 7 is still checking one.
 *
 * - In simulation, `--resume` repeats seed 7 exactly and judges it, so such totals are not saved.
 * - On isolated processes, the failure may not recur. The totals are saved with seed 7, and mark seed 5 as dropped, which
 *   makes `--resume` run it.
 */
import { type SeedResult, isInterrupted } from '../seed-result.ts';
import type { SeedTotals } from '../seeds/seed-totals.ts';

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
): (totals: SeedTotals, result?: SeedResult) => void {
  const findNext = ({ count, last, dropped = [] }: SeedTotals): number =>
    Math.max(count === 0 ? first - 1 : last, ...dropped) + 1;
  const aborted: number[] = [];
  let next = findNext(earlier);
  let isOver = false;
  return (totals, result) => {
    isOver ||= !isolates && result !== undefined && isInterrupted(result);
    if (isOver) return;
    for (const end = findNext(totals); next < end; next++) if (next < end - 1) aborted.push(next);
    const hasEnded = !keepGoing && totals.failures.length > 0;
    if (aborted.length === 0) save(totals);
    else if (isolates) save(hasEnded ? totals : { ...totals, dropped: [...(totals.dropped ?? []), ...aborted] });
  };
}
