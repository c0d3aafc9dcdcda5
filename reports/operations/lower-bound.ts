import { findFirstIndex } from '../../src/core/binary-search.ts';

/**
 * Returns the index of the first value that is at least `min`, or the length if there is none. It uses binary search.
 */
export function lowerBound(sorted: ArrayLike<number>, min: number): number {
  return findFirstIndex(sorted.length, (index) => (sorted[index] as number) >= min);
}
