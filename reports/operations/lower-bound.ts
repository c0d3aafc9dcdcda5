/**
 * Returns the index of the first value that is at least `min`, or the length if there is none. It uses binary search.
 */
export function lowerBound(sorted: ArrayLike<number>, min: number): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sorted[middle] as number) < min) low = middle + 1;
    else high = middle;
  }
  return low;
}
