/** Chooses the operations to include in a report that cannot hold all of them. */
import { type OperationColumns, flags, outcomes } from './columns.ts';
import { firstFrom } from './first-from.ts';
import { indexesWhere } from './indexes-where.ts';

/** An interval in seconds since the start of the run. */
export interface Window {
  readonly from: number;
  readonly to: number;
}

export interface Kept {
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
export function chooseOperations(columns: OperationColumns, windows: readonly Window[], count: number): Kept {
  const { length, marked } = columns;
  const matters = importance(columns, windows);
  const taken = new Uint8Array(length);
  let left = Math.min(count, length);
  const others = (isWanted: (index: number) => boolean): Uint32Array =>
    indexesWhere(length, (index) => taken[index] === 0 && isWanted(index));
  const take = (candidates: Uint32Array): void => {
    const most = Math.min(left, candidates.length);
    for (let place = 0; place < most; place++) {
      taken[candidates[Math.floor((place * candidates.length) / most)] as number] = 1;
    }
    left -= most;
  };
  take(others((index) => ((marked[index] as number) & flags.impossible) !== 0));
  take(others((index) => matters[index] === 1));
  const isComplete = others((index) => matters[index] === 1).length === 0;
  take(nearest(columns, matters, taken, Math.ceil(left / 2)));
  take(others(() => true));
  return { indexes: indexesWhere(length, (index) => taken[index] === 1), isComplete };
}

/** Returns 1 for each notable operation and 0 for all others. */
function importance({ invoked, type, marked }: OperationColumns, windows: readonly Window[]): Uint8Array {
  const ok = outcomes.indexOf('ok');
  const matters = type.map((outcome, index) => Number(outcome !== ok || marked[index] !== 0));
  for (const { from, to } of windows) {
    for (let index = firstFrom(invoked, from); (invoked[index] ?? Infinity) <= to; index++) matters[index] = 1;
  }
  return matters;
}

/** Returns up to `count` operations that are not yet taken and are closest in time to a notable operation. */
function nearest(
  { length, invoked }: OperationColumns,
  matters: Uint8Array,
  taken: Uint8Array,
  count: number,
): Uint32Array {
  const distances = new Float64Array(length);
  let candidates = 0;
  eachDistance(invoked, matters, (index, distance) => {
    if (taken[index] === 0 && distance !== Infinity) distances[candidates++] = distance;
  });
  const sorted = distances.subarray(0, candidates);
  sorted.sort();
  const most = Math.min(count, candidates);
  const longest = sorted[most - 1] ?? -1;
  let atLongest = most - firstFrom(sorted, longest);
  const found = new Uint32Array(most);
  let place = 0;
  eachDistance(invoked, matters, (index, distance) => {
    if (taken[index] === 1 || distance > longest || (distance === longest && atLongest-- <= 0)) return;
    found[place++] = index;
  });
  return found;
}

/**
 * Calls `visit` for each operation with its distance in seconds to the nearest notable operation, or Infinity if there
 * is none.
 */
function eachDistance(
  invoked: Float64Array,
  matters: Uint8Array,
  visit: (index: number, distance: number) => void,
): void {
  let [last, next] = [-Infinity, -1];
  for (let index = 0; index < invoked.length; index++) {
    const time = invoked[index] as number;
    if (next < index) for (next = index; next < matters.length && matters[next] === 0;) next++;
    if (matters[index] === 1) last = time;
    visit(index, Math.min(time - last, (invoked[next] ?? Infinity) - time));
  }
}
