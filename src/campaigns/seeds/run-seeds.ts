/** Runs many seeds in parallel and sums their results. */
import { type SeedResult, isFailing } from './seed-result.ts';
import { type SeedTotals, mergeTotals, emptyTotals, toTotals } from './seed-totals.ts';

export type RunSeed = (seed: number) => Promise<SeedResult>;

export interface Seeds {
  readonly first: number;
  readonly count: number;
  /** Whether to continue after a seed has failed. */
  readonly keepGoing?: boolean;
  /**
   * Whether to try a few more seeds after a seed has failed because a node exited. An exit ends the run of a node
   * program, and may therefore hide a violation. The totals then list other failures first, followed by the first exit.
   */
  readonly looksPastExits?: boolean;
  /** Whether to stop if the first seeds are all inconclusive for the same reason. */
  readonly stopsIfFutile?: boolean;
  /** Once it returns true, no further seed starts. The first seed always runs. */
  readonly isOutOfTime?: ((extraMs?: number) => boolean) | undefined;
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

/** After this many seeds with the same reason, a search would hardly reach the required share of conclusive seeds. */
const futileSeeds = 5;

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

/** The maximum number of seeds that may start ahead of the slowest one. This bounds the number of buffered results. */
const maxAhead = 1_000;

/**
 * Distributes the seeds, in order, over `workers` until a seed fails or the signal aborts. The totals include no seed
 * above the lowest failing one, so they do not depend on worker speed. `onResult` receives the results that count
 * toward the totals, in seed order. If a seed throws, no more seeds start. The error is passed to `onError` if some
 * seed has failed, and is rethrown otherwise.
 */
export async function runSeeds(
  seeds: Seeds,
  workers: readonly RunSeed[],
  onResult: (result: SeedResult) => void,
  signal: AbortSignal,
  onError: (error: unknown) => void = () => {},
): Promise<SeedTotals> {
  /** Results that wait for a lower seed to finish. Null marks a run that ended without a result. */
  const waiting = new Map<number, SeedResult | null>();
  let totals = emptyTotals;
  let next = seeds.first;
  /** The lowest seed that has not been added to the totals. */
  let due = seeds.first;
  let end = seeds.first + seeds.count;
  /**
   * Set once a seed has ended without a result. From then on only failing seeds are added to the totals, so that a pass
   * never covers a range with a missing seed.
   */
  let hasGap = false;
  const errors: unknown[] = [];
  let wake: (() => void) | undefined;
  const waitForProgress = (): Promise<void> => new Promise((resolve) => (wake = resolve));
  let progress = waitForProgress();
  const looksPastExits = seeds.looksPastExits === true && seeds.keepGoing !== true;
  const isLast = (result: SeedResult): boolean =>
    isFailing(result) && seeds.keepGoing !== true && !(looksPastExits && isOnlyExit(result));

  const flush = (): void => {
    const before = due;
    for (let result = waiting.get(due); due < end && result !== undefined; result = waiting.get(due)) {
      waiting.delete(due++);
      hasGap ||= result === null;
      if (result === null || (hasGap && !isFailing(result))) continue;
      totals = mergeTotals(totals, toTotals(result));
      onResult(result);
      if ((looksPastExits && hasLookedPastExits(totals)) || (seeds.stopsIfFutile === true && isFutile(totals)))
        end = due;
    }
    if (due === before) return;
    wake?.();
    progress = waitForProgress();
  };

  const work = async (run: RunSeed): Promise<void> => {
    while (next < end && !signal.aborted && errors.length === 0) {
      if (next > seeds.first && seeds.isOutOfTime?.() === true) return;
      if (next - due >= maxAhead) {
        await progress;
        continue;
      }
      const seed = next++;
      const result = await run(seed).catch((error: unknown) => {
        if (!signal.aborted) errors.push(error);
        return null;
      });
      waiting.set(seed, result);
      if (result !== null && isLast(result)) end = Math.min(end, seed + 1);
      flush();
    }
  };
  await Promise.all(workers.map(work));
  if (errors.length > 0 && totals.failures.length === 0) throw errors[0];
  if (errors.length > 0) onError(errors[0]);
  return looksPastExits ? withFirstExitLast(totals) : totals;
}
