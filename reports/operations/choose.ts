/** Chooses the operations to include in a report that cannot hold all of them. */
import { type OperationColumns, flags, outcomes } from './columns.ts';
import { lowerBound } from './first-from.ts';
import { indexesWhere } from './indexes-where.ts';

/** An interval in seconds since the start of the run. */
export interface Window {
  readonly from: number;
  readonly to: number;
}

export interface Selection {
  /** The indexes of the chosen operations, in invocation order. */
  readonly indexes: Uint32Array;
  /** Whether all notable operations were chosen. */
  readonly isComplete: boolean;
}

/**
 * Chooses `count` operations. Impossible operations come first, then the other notable ones: failed, indeterminate,
 * marked, or inside a window. Half of the remaining budget goes to their nearest neighbors, and the other half is
 * spread evenly over the run.
 */
export function chooseOperations(columns: OperationColumns, windows: readonly Window[], count: number): Selection {
  const { length, marked } = columns;
  const notable = findNotable(columns, windows);
  const taken = new Uint8Array(length);
  let left = Math.min(count, length);
  const others = (isWanted: (index: number) => boolean): Uint32Array =>
    indexesWhere(length, (index) => taken[index] === 0 && isWanted(index));
  const take = (candidates: Uint32Array): void => {
    const quota = Math.min(left, candidates.length);
    for (let position = 0; position < quota; position++) {
      taken[candidates[Math.floor((position * candidates.length) / quota)] as number] = 1;
    }
    left -= quota;
  };
  take(others((index) => ((marked[index] as number) & flags.impossible) !== 0));
  take(others((index) => notable[index] === 1));
  const isComplete = others((index) => notable[index] === 1).length === 0;
  take(nearest(columns, notable, taken, Math.ceil(left / 2)));
  take(others(() => true));
  return { indexes: indexesWhere(length, (index) => taken[index] === 1), isComplete };
}

/** Returns 1 for each notable operation and 0 for all others. */
function findNotable({ invoked, type, marked }: OperationColumns, windows: readonly Window[]): Uint8Array {
  const ok = outcomes.indexOf('ok');
  const notable = type.map((outcome, index) => Number(outcome !== ok || marked[index] !== 0));
  for (const { from, to } of windows) {
    for (let index = lowerBound(invoked, from); (invoked[index] ?? Infinity) <= to; index++) notable[index] = 1;
  }
  return notable;
}

/** Returns up to `count` operations that are not yet taken and are closest in time to a notable operation. */
function nearest(
  { length, invoked }: OperationColumns,
  notable: Uint8Array,
  taken: Uint8Array,
  count: number,
): Uint32Array {
  const distances = new Float64Array(length);
  let candidates = 0;
  eachDistance(invoked, notable, (index, distance) => {
    if (taken[index] === 0 && distance !== Infinity) distances[candidates++] = distance;
  });
  const sorted = distances.subarray(0, candidates);
  sorted.sort();
  const quota = Math.min(count, candidates);
  const maxDistance = sorted[quota - 1] ?? -1;
  let atMaxDistance = quota - lowerBound(sorted, maxDistance);
  const found = new Uint32Array(quota);
  let position = 0;
  eachDistance(invoked, notable, (index, distance) => {
    if (taken[index] === 1 || distance > maxDistance || (distance === maxDistance && atMaxDistance-- <= 0)) return;
    found[position++] = index;
  });
  return found;
}

/**
 * Calls `visit` for each operation with its distance in seconds to the nearest notable operation, or Infinity if there
 * is none.
 */
function eachDistance(
  invoked: Float64Array,
  notable: Uint8Array,
  visit: (index: number, distance: number) => void,
): void {
  let [last, next] = [-Infinity, -1];
  for (let index = 0; index < invoked.length; index++) {
    const time = invoked[index] as number;
    if (next < index) for (next = index; next < notable.length && notable[next] === 0;) next++;
    if (notable[index] === 1) last = time;
    visit(index, Math.min(time - last, (invoked[next] ?? Infinity) - time));
  }
}
