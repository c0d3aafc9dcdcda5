/** The values that a counter may hold if some of its adds are indeterminate. */
import { sum, type Count } from '../data-types/counter.ts';
import { count } from '../wording.ts';

export type SumRange = readonly [min: Count, max: Count];

/**
 * The maximum number of ranges of possible sums to track. With large amounts, their number can grow exponentially. With
 * small amounts, they soon merge into one range.
 */
export const maxRanges = 4096;

const maxListed = 8;

const magnitude = (amount: Count): number => Math.abs(Number(amount));

export class PossibleSums {
  /** The ranges of possible sums, ascending and disjoint. */
  readonly ranges: readonly SumRange[];
  /** If false, there were too many ranges, and `ranges` also covers sums that are impossible. */
  readonly isExact: boolean;

  /** Computes every sum of `base` and a subset of `optional`. */
  constructor(base: Count, optional: readonly Count[]) {
    let ranges: readonly SumRange[] = [[base, base]];
    this.isExact = true;
    for (const amount of optional.toSorted((one, other) => magnitude(one) - magnitude(other))) {
      ranges = merge([...ranges, ...ranges.map(([min, max]): SumRange => [sum(min, amount), sum(max, amount)])]);
      if (ranges.length <= maxRanges) continue;
      ranges = [[ranges[0]?.[0] ?? base, ranges.at(-1)?.[1] ?? base]];
      this.isExact = false;
    }
    this.ranges = ranges;
  }

  /** Returns the distance from a value to the nearest possible sum, or 0 if the value is a possible sum. */
  distance(value: Count): number {
    const gap = ([min, max]: SumRange): number => Math.max(0, Number(sum(min, -value)), Number(sum(value, -max)));
    return Math.min(...this.ranges.map(gap));
  }

  /** Formats the sums as `4 or 7 to 9`. */
  toString(): string {
    const rest = this.ranges.length - maxListed;
    return `${this.ranges.slice(0, maxListed).map(showRange).join(' or ')}${rest > 0 ? ` and ${count(rest)} more` : ''}`;
  }
}

export const showRange = ([min, max]: SumRange): string => (min === max ? `${min}` : `${min} to ${max}`);

function merge(ranges: readonly SumRange[]): readonly SumRange[] {
  const merged: [min: Count, max: Count][] = [];
  for (const [min, max] of ranges.toSorted(([one], [other]) => Number(sum(one, -other)))) {
    const last = merged.at(-1);
    if (last === undefined || min > sum(last[1], 1)) merged.push([min, max]);
    else if (max > last[1]) last[1] = max;
  }
  return merged;
}
