/** Computes operation counts, availability and latency quantiles per time bucket. */
import { type OperationColumns, outcomes } from '../operations/columns.ts';
import { firstFrom } from '../operations/first-from.ts';
import type { Edges, PlottedRun, Summary, TimeSpan } from './plotted-run.ts';
import { partWidth, placesIn, timeEdges } from './time-edges.ts';

export const quantiles = [0.5, 0.95, 0.99, 1] as const;

/**
 * Returns the latency quantiles per bucket. A precomputed summary takes precedence, because it also covers omitted
 * operations.
 */
export function quantilesIn(run: PlottedRun, span: TimeSpan): Pick<Summary, 'edges' | 'latencies'> {
  if (run.summary !== null) return run.summary;
  const { invoked, latency, type } = run.operations;
  const edges = edgesOf(run, span);
  const parts = edges.slice(1).map((to, part): Float64Array => {
    const [begin, end] = [firstFrom(invoked, edges[part] as number), firstFrom(invoked, to)];
    return latency
      .subarray(begin, end)
      .filter((_, index) => type[begin + index] === ok)
      .toSorted();
  });
  return { edges, latencies: quantiles.map((share) => parts.map((sorted) => quantileOf(sorted, share))) };
}

/** Returns the counts and the availability per bucket. A precomputed summary takes precedence. */
export function ratesIn(run: PlottedRun, span: TimeSpan): Pick<Summary, 'edges' | 'ended' | 'served'> {
  if (run.summary !== null) return run.summary;
  const { operations } = run;
  const edges = edgesOf(run, span);
  const during = unfinishedIn(operations, edges);
  return {
    edges,
    ended: endedIn(operations, edges, during),
    served: operations.f.names.map((_, index) => servedIn(operations, edges, during, index)),
  };
}

const ok = outcomes.indexOf('ok');

function edgesOf({ operations: { invoked }, end }: PlottedRun, span: TimeSpan): Edges {
  return timeEdges(span, end, partWidth(span, firstFrom(invoked, span.to) - firstFrom(invoked, span.from)));
}

/** Returns the indexes of the operations that were in flight at any time between the first and the last edge. */
function unfinishedIn({ invoked, latency }: OperationColumns, edges: Edges): Uint32Array {
  const end = firstFrom(invoked, edges.at(-1) as number);
  const begin = edges[0] as number;
  const found = new Uint32Array(end);
  let count = 0;
  for (let index = 0; index < end; index++) {
    if ((invoked[index] as number) + (latency[index] as number) >= begin) found[count++] = index;
  }
  return found.subarray(0, count);
}

function endedIn({ invoked, latency, f, type }: OperationColumns, edges: Edges, during: Uint32Array): Summary['ended'] {
  const length = edges.length - 1;
  const counts = f.names.map(() => outcomes.map(() => Array<number>(length).fill(0)));
  const placeOf = placesIn(edges);
  for (const index of during) {
    const part = Math.floor(placeOf((invoked[index] as number) + (latency[index] as number)));
    const ofOutcome = counts[f.index[index] as number]?.[type[index] as number] as number[];
    if (part >= 0 && part < length) ofOutcome[part] = (ofOutcome[part] as number) + 1;
  }
  return counts;
}

/** The number of slices per bucket for computing availability, which may change within a bucket. */
const fineness = 10;

/**
 * Returns the availability of one operation type per bucket, averaged over its slices. The availability of a slice is
 * the number of successes divided by the number of operations that completed in it or waited throughout it. Slices
 * without operations are ignored.
 */
function servedIn(
  { invoked, latency, f, type }: OperationColumns,
  edges: Edges,
  during: Uint32Array,
  wanted: number,
): Summary['served'][0] {
  const length = (edges.length - 1) * fineness;
  const [successes, all] = [new Uint32Array(length), new Uint32Array(length)];
  const placeOf = placesIn(edges);
  for (const index of during) {
    if (f.index[index] !== wanted) continue;
    const time = invoked[index] as number;
    const starts = Math.floor(placeOf(time) * fineness);
    const ends = Math.floor(placeOf(time + (latency[index] as number)) * fineness);
    for (let part = Math.max(0, starts + 1); part < Math.min(ends, length); part++) all[part]!++;
    if (ends < 0 || ends >= length) continue;
    all[ends]!++;
    if (type[index] === ok) successes[ends]!++;
  }
  return Array.from({ length: edges.length - 1 }, (_, part) => {
    const shares = Array.from({ length: fineness }, (__, fine) => part * fineness + fine)
      .filter((place) => all[place] !== 0)
      .map((place) => (successes[place] as number) / (all[place] as number));
    return shares.length === 0 ? null : shares.reduce((sum, share) => sum + share, 0) / shares.length;
  });
}

/** Returns a quantile by the nearest-rank method: element ceil(q * n) of n sorted values, counting from 1. */
export const quantileOf = (sorted: Float64Array, share: number): number | null =>
  sorted[Math.max(Math.ceil(share * sorted.length) - 1, 0)] ?? null;

/** Returns the points of a step line that is constant within each bucket. NaN leaves a gap. */
export const steps = (edges: Edges, values: readonly (number | null)[]): { readonly x: number; readonly y: number }[] =>
  values.flatMap((value, part) => [edges[part], edges[part + 1]].map((x) => ({ x: x ?? NaN, y: value ?? NaN })));
