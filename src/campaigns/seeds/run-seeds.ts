/** Runs many seeds in parallel and sums their results. */
import { runInOrder } from './run-in-order.ts';
import { type SeedResult, ignoreUnusedNemeses, isNewFailure } from '../seed-result.ts';
import { type SeedTotals, mergeTotals, emptyTotals, toTotals } from './seed-totals.ts';

export type RunSeed = (seed: number) => Promise<SeedResult>;

export interface Seeds {
  readonly first: number;
  readonly count: number;
  /**
   * The totals that `--resume` has restored. The seeds that they cover are skipped. The seeds in `earlier.dropped` did
   * not finish in time, so they run again.
   */
  readonly earlier?: SeedTotals;
  /** Whether to continue after a seed has failed. */
  readonly keepGoing?: boolean;
  /**
   * Whether to try a few more seeds after a seed has failed because a node exited. An exit ends the run of a node
   * program, and may therefore hide a violation. The totals then list other failures first, followed by the first exit.
   */
  readonly looksPastExits?: boolean;
  /** Whether to stop if the first seeds are all inconclusive for the same reason. */
  readonly stopsIfFutile?: boolean;
  /** Whether a seed counts as valid even if some of its nemeses injected no fault. See `ignoreUnusedNemeses`. */
  readonly ignoresUnusedNemeses?: boolean;
  /** Once it returns true, no further seed starts. The first seed always runs. */
  readonly isOutOfTime?: (() => boolean) | undefined;
  /** Called once the totals are final, although later seeds may still be running. */
  readonly onComplete?: (() => void) | undefined;
  /** Called instead of `onResult` for a seed that has no result because the time of `--for` was up. */
  readonly onDropped?: (totals: SeedTotals) => void;
}

/**
 * The limits of `looksPastExits`. The search continues for at most `seeds` seeds after the first exit. It ends earlier
 * once half of all seeds have failed, provided that there are at least `exits` failures.
 */
export const pastExits = { seeds: 60, exits: 8 } as const;

/** Whether the seed failed only because a node exited. */
export const isOnlyExit = ({ kind, findings }: SeedResult): boolean =>
  kind === 'finding' && findings.length > 0 && findings.every((finding) => finding === 'exit');

const hasLookedPastExits = ({ failures, count, last }: SeedTotals): boolean =>
  failures.length >= Math.max(pastExits.exits, count / 2) || last - (failures[0]?.seed ?? last) >= pastExits.seeds;

/**
 * With `stopsIfFutile`, a search stops if this many first seeds are all inconclusive for the same reason. It would then
 * be unlikely to reach the required fraction of conclusive seeds.
 */
export const futileSeeds = 5;

/** Whether the totals are those of the first few seeds, which were all inconclusive for one reason. */
export const isFutile = ({ count, kinds, doubts }: SeedTotals): boolean =>
  count === futileSeeds &&
  kinds.inconclusive === count &&
  doubts[0]?.seeds === count &&
  doubts[0].cause?.kind !== 'no-claim';

const withFirstExitLast = ({ failures, ...totals }: SeedTotals): SeedTotals => ({
  ...totals,
  failures: [...failures.filter((one) => !isOnlyExit(one)), ...failures.filter(isOnlyExit).slice(0, 1)],
});

/**
 * Runs the seeds until one fails or the signal aborts. The totals include no seed above the lowest failing one, so they
 * do not depend on worker speed. See `runInOrder` for the other parameters.
 */
export async function runSeeds(
  seeds: Seeds,
  workers: readonly RunSeed[],
  onResult: (result: SeedResult, totals: SeedTotals) => void,
  signal: AbortSignal,
  onError?: (error: unknown) => void,
): Promise<SeedTotals> {
  const { earlier = emptyTotals } = seeds;
  let totals = earlier;
  const looksPastExits = seeds.looksPastExits === true && seeds.keepGoing !== true;
  const isLast = (result: SeedResult): boolean =>
    isNewFailure(result) && seeds.keepGoing !== true && !(looksPastExits && isOnlyExit(result));
  const isComplete = (): boolean =>
    (looksPastExits && hasLookedPastExits(totals)) || (seeds.stopsIfFutile === true && isFutile(totals));
  const add = (finished: SeedResult): void => {
    const result = seeds.ignoresUnusedNemeses === true ? ignoreUnusedNemeses(finished) : finished;
    const { dropped } = totals;
    totals = {
      ...mergeTotals(totals, toTotals(result)),
      ...(dropped && { dropped: dropped.filter((seed) => seed !== result.seed) }),
    };
    onResult(result, totals);
  };
  const hasVerdict = earlier.count > 0 && (earlier.failures.some(isLast) || isComplete());
  const isLate = earlier.count > 0 && seeds.isOutOfTime?.() === true;
  const { dropped: again = [] } = earlier;
  const started = earlier.count + again.length;
  const seedAt = (index: number): number => again[index] ?? seeds.first + earlier.count + index;
  const onDropped = (index: number): void => {
    totals = { ...totals, dropped: [...(totals.dropped ?? []), seedAt(index)] };
    seeds.onDropped?.(totals);
  };
  const count = hasVerdict ? 0 : again.length + (isLate ? 0 : seeds.count - started);
  await runInOrder(
    {
      first: 0,
      count,
      isOutOfTime: isLate ? undefined : seeds.isOutOfTime,
      isLast,
      isComplete,
      onResult: add,
      onDropped,
      onComplete: seeds.onComplete,
      onError,
    },
    workers.map((run) => (index) => run(seedAt(index))),
    signal,
  );
  return looksPastExits ? withFirstExitLast(totals) : totals;
}
