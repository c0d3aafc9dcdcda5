/** Counts the seeds that satisfy `predicate`. Stops at `limit`, because each seed costs a whole run. */
export function countUpTo(limit: number, seeds: readonly number[], predicate: (seed: number) => boolean): number {
  let count = 0;
  for (const seed of seeds) {
    if (count >= limit) break;
    if (predicate(seed)) count++;
  }
  return count;
}
