/**
 * Returns the first index below `length` for which `holds` is true, or `length` if there is none. Uses binary search, so
 * `holds` must also be true for every later index.
 */
export function findFirstIndex(length: number, holds: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}
