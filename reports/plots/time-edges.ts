/** Divides a time range into equal buckets. */
import type { Edges, TimeSpan } from './plotted-run.ts';

const [minOperations, maxBuckets] = [20, 125] as const;

/** Absorbs floating-point error in values that should be round. */
const tolerance = 1e-9;

/**
 * Returns a round bucket width in seconds, such that most buckets have enough operations for a quantile and none is too
 * narrow to see.
 */
export function bucketWidth({ from, to }: TimeSpan, operations: number): number {
  const minWidth = (to - from) * Math.max(1 / maxBuckets, minOperations / Math.max(operations, minOperations));
  const power = Math.floor(Math.log10(minWidth));
  const factor = [1, 2, 5].find((one) => Number(`${one}e${power}`) >= minWidth * (1 - tolerance));
  return Number(factor === undefined ? `1e${power + 1}` : `${factor}e${power}`);
}

/**
 * Returns the bucket edges for a range. Buckets start at multiples of their width, so that their contents do not change
 * while panning. Only the last bucket of the run, which ends at `end`, may be up to half a width shorter or longer.
 */
export function bucketEdges({ from, to }: TimeSpan, end: number, width: number): Edges {
  const first = Math.floor(from / width + tolerance);
  const length = Math.max(1, Math.ceil(to / width - (to < end ? tolerance : 0.5)) - first);
  const edges = Array.from({ length: length + 1 }, (_, bucket) => Number(((first + bucket) * width).toPrecision(12)));
  if (to >= end) edges[length] = end;
  return edges;
}

/**
 * Returns a function that maps a time to a fractional bucket index: 3.25 is a quarter of the way through bucket 3. The
 * result is negative before the first bucket, and at least the number of buckets after the last.
 */
export function bucketLocator(edges: Edges): (time: number) => number {
  const last = edges.length - 2;
  const start = edges[0] as number;
  const width = (edges[1] as number) - start;
  const lastStart = edges[last] as number;
  const lastWidth = (edges[last + 1] as number) - lastStart;
  return (time) => {
    const position = (time - start) / width + tolerance;
    return position < last ? position : last + (time - lastStart) / lastWidth + tolerance;
  };
}
