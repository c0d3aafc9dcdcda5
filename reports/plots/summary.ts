/** Divides a time range into buckets, and computes operation counts, availability and latency quantiles per bucket. */
import { type OperationColumns, outcomes } from '../operations/columns.ts';
import { quantile } from '../../src/core/quantile.ts';
import { lowerBound } from '../operations/lower-bound.ts';
import type { Edges, PlottedRun, Summary, TimeSpan } from './plotted-run.ts';

export const quantiles = [0.5, 0.95, 0.99, 1] as const;

/**
 * Returns the latency quantiles per bucket. Uses the run's precomputed summary if there is one, because it also covers
 * the operations that the page omits.
 */
export function quantilesIn(run: PlottedRun, span: TimeSpan): Pick<Summary, 'edges' | 'latencies'> {
  if (run.summary !== null) return run.summary;
  const { invoked, latency, type } = run.operations;
  const edges = visibleEdges(run, span);
  const buckets = edges.slice(1).map((to, bucket): Float64Array => {
    const start = lowerBound(invoked, edges[bucket] as number);
    const end = lowerBound(invoked, to);
    return latency
      .subarray(start, end)
      .filter((_, index) => type[start + index] === ok)
      .toSorted();
  });
  return { edges, latencies: quantiles.map((fraction) => buckets.map((sorted) => quantile(sorted, fraction))) };
}

/** Returns the counts and the availability per bucket. Uses the run's precomputed summary if there is one. */
export function ratesIn(run: PlottedRun, span: TimeSpan): Pick<Summary, 'edges' | 'completed' | 'availability'> {
  if (run.summary !== null) return run.summary;
  const { operations } = run;
  const edges = visibleEdges(run, span);
  const inFlight = findInFlight(operations, edges);
  return {
    edges,
    completed: countCompleted(operations, edges, inFlight),
    availability: operations.f.names.map((_, index) => computeAvailability(operations, edges, inFlight, index)),
  };
}

const ok = outcomes.indexOf('ok');

function visibleEdges({ operations: { invoked }, end }: PlottedRun, span: TimeSpan): Edges {
  return bucketEdges(span, end, bucketWidth(span, lowerBound(invoked, span.to) - lowerBound(invoked, span.from)));
}

/** Returns the indexes of the operations that were in flight at any time between the first and the last edge. */
function findInFlight({ invoked, latency }: OperationColumns, edges: Edges): Uint32Array {
  const end = lowerBound(invoked, edges.at(-1) as number);
  const start = edges[0] as number;
  const found = new Uint32Array(end);
  let count = 0;
  for (let index = 0; index < end; index++) {
    if ((invoked[index] as number) + (latency[index] as number) >= start) found[count++] = index;
  }
  return found.subarray(0, count);
}

function countCompleted(
  { invoked, latency, f, type }: OperationColumns,
  edges: Edges,
  inFlight: Uint32Array,
): Summary['completed'] {
  const length = edges.length - 1;
  const counts = f.names.map(() => outcomes.map(() => Array<number>(length).fill(0)));
  const position = bucketLocator(edges);
  for (const index of inFlight) {
    const bucket = Math.floor(position((invoked[index] as number) + (latency[index] as number)));
    const ofOutcome = counts[f.index[index] as number]?.[type[index] as number] as number[];
    if (bucket >= 0 && bucket < length) ofOutcome[bucket] = (ofOutcome[bucket] as number) + 1;
  }
  return counts;
}

/** Availability may change within a bucket, so it is computed for this many slices of each bucket. */
const slicesPerBucket = 10;

/**
 * Returns the availability of one operation type per bucket, averaged over the bucket's slices. The availability of a
 * slice is successes / operations, where an operation counts if it completed in the slice or was pending throughout it.
 * Slices without operations are ignored.
 */
function computeAvailability(
  { invoked, latency, f, type }: OperationColumns,
  edges: Edges,
  inFlight: Uint32Array,
  wanted: number,
): Summary['availability'][0] {
  const length = (edges.length - 1) * slicesPerBucket;
  const successes = new Uint32Array(length);
  const all = new Uint32Array(length);
  const position = bucketLocator(edges);
  for (const index of inFlight) {
    if (f.index[index] !== wanted) continue;
    const time = invoked[index] as number;
    const starts = Math.floor(position(time) * slicesPerBucket);
    const ends = Math.floor(position(time + (latency[index] as number)) * slicesPerBucket);
    for (let bucket = Math.max(0, starts + 1); bucket < Math.min(ends, length); bucket++) all[bucket]!++;
    if (ends < 0 || ends >= length) continue;
    all[ends]!++;
    if (type[index] === ok) successes[ends]!++;
  }
  return Array.from({ length: edges.length - 1 }, (_, bucket) => {
    const fractions = Array.from({ length: slicesPerBucket }, (__, fine) => bucket * slicesPerBucket + fine)
      .filter((slice) => all[slice] !== 0)
      .map((slice) => (successes[slice] as number) / (all[slice] as number));
    return fractions.length === 0 ? null : fractions.reduce((sum, fraction) => sum + fraction, 0) / fractions.length;
  });
}

/** Returns the points of a step line that is constant within each bucket. NaN leaves a gap. */
export const steps = (edges: Edges, values: readonly (number | null)[]): { readonly x: number; readonly y: number }[] =>
  values.flatMap((value, bucket) => [edges[bucket], edges[bucket + 1]].map((x) => ({ x: x ?? NaN, y: value ?? NaN })));

const minOperations = 20;
const maxBuckets = 125;

/** Absorbs floating-point error in values that should be round. */
const tolerance = 1e-9;

/**
 * Returns a round bucket width in seconds. The width gives most buckets enough operations for a quantile, and keeps
 * every bucket wide enough to see.
 */
export function bucketWidth({ from, to }: TimeSpan, operations: number): number {
  const minWidth = (to - from) * Math.max(1 / maxBuckets, minOperations / Math.max(operations, minOperations));
  const power = Math.floor(Math.log10(minWidth));
  const factor = [1, 2, 5].find((one) => Number(`${one}e${power}`) >= minWidth * (1 - tolerance));
  return Number(factor === undefined ? `1e${power + 1}` : `${factor}e${power}`);
}

/**
 * Returns the bucket edges for a range. Buckets start at multiples of their width, so that their contents do not change
 * while panning. The last bucket of the run ends at `end`, and may therefore be up to half a width shorter or longer
 * than the others.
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
