import { never } from '../dependency-graph.ts';

/** The average number of moves per element after which insertion sort gives way to the built-in sort. */
const mostMoves = 16;

/** Sorts a range of `all` by rank, in place. Takes linear time if the range is nearly sorted. */
export function sortNearly(all: Int32Array, from: number, to: number, rank: Int32Array): void {
  let left = mostMoves * (to - from);
  for (let place = from + 1; place < to && left >= 0; place++) {
    const one = all[place]!;
    let at = place;
    for (; at > from && rank[all[at - 1]!]! > rank[one]!; at--) all[at] = all[at - 1]!;
    all[at] = one;
    left -= place - at;
  }
  if (left < 0) all.subarray(from, to).sort((one, other) => rank[one]! - rank[other]!);
}

/** Sorts by rank with a counting sort. Each rank must be below `limit`, or `never`. */
export function sorted(all: Int32Array, rank: Int32Array, limit: number): Int32Array {
  const bucket = (one: number): number => (rank[one] === never ? limit : rank[one]!);
  const place = new Int32Array(limit + 2);
  for (const one of all) place[bucket(one) + 1]!++;
  for (let one = 0; one <= limit; one++) place[one + 1]! += place[one]!;
  const found = new Int32Array(all.length);
  for (const one of all) found[place[bucket(one)]!++] = one;
  return found;
}
