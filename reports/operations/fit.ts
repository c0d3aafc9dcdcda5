/** Packs a run's operations into its page, and selects a subset if they do not all fit. */
import { type OperationColumns, flags, outcomes } from './columns.ts';
import { lowerBound } from './lower-bound.ts';
import { pack } from './pack.ts';
import type { WholeRun } from './run-operations.ts';

export interface Budget {
  readonly characters: number;
  /** The maximum number of rows. Browsers limit the height of an element. */
  readonly operations: number;
}

export interface Fitted {
  readonly packed: string;
  readonly shown: number;
  /**
   * Whether the page includes all notable operations: failed, indeterminate, marked, or inside an incident's window.
   */
  readonly isComplete: boolean;
}

/** Packs the operations within a budget. `windows` are the intervals of the incidents. */
export function fit(run: WholeRun, windows: readonly Window[], budget: Budget): Fitted {
  const { operations: all } = run;
  let shown = Math.min(all.length, budget.operations);
  for (;;) {
    const chosen = shown === all.length ? null : chooseOperations(all, windows, shown);
    const packed = pack(chosen === null ? run : { ...run, operations: run.pick(chosen.indexes) });
    if (packed.length <= budget.characters || shown === 0) {
      return { packed, shown, isComplete: chosen?.isComplete ?? true };
    }
    // Estimate how many operations fit. The estimate may still be too high, because notable operations take more space
    // than others. The loop then tries again.
    shown = Math.floor(shown * Math.min(0.9, (0.98 * budget.characters) / packed.length));
  }
}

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
 * Chooses `count` operations. Impossible operations come first, then other notable operations: failed, indeterminate,
 * marked, or inside a window. Of the remaining count, half goes to the operations closest in time to notable ones, and
 * half is spread evenly over the run.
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
  let last = -Infinity;
  let next = -1;
  for (let index = 0; index < invoked.length; index++) {
    const time = invoked[index] as number;
    if (next < index) for (next = index; next < notable.length && notable[next] === 0;) next++;
    if (notable[index] === 1) last = time;
    visit(index, Math.min(time - last, (invoked[next] ?? Infinity) - time));
  }
}

/**
 * Returns the indexes below `length` that satisfy a predicate. It makes two passes, so that it allocates only the
 * result.
 */
function indexesWhere(length: number, holds: (index: number) => boolean): Uint32Array {
  let count = 0;
  for (let index = 0; index < length; index++) if (holds(index)) count++;
  const found = new Uint32Array(count);
  count = 0;
  for (let index = 0; index < length; index++) if (holds(index)) found[count++] = index;
  return found;
}
