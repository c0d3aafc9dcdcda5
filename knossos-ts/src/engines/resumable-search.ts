/** A search that runs in slices and can be stopped between them. */
import type { Operation } from '../history/operation.ts';

export type SearchResult =
  | { readonly legal: true }
  /** The operations that were called before `at` returned have no legal order. */
  | { readonly legal: false; readonly at: Operation };

export interface Search {
  /** Runs for about `work` units (see `Meter`). Returns undefined if there is no result yet. */
  advance(work: number): SearchResult | undefined;
  /** The total work so far. */
  readonly work: number;
  /** An estimate of the memory used by memoized configurations. */
  readonly bytes: number;
  /** Undefined while the history is still being prepared. */
  readonly reached: Reached | undefined;
  /**
   * Returns the longest legal order found, which is complete if the history is legal. Returns undefined if
   * reconstructing it exceeds `work`. Reconstruction costs as much as a search without backtracking.
   */
  order(work?: number): Operation[] | undefined;
}

/**
 * The progress of a search. `of` is the total number of return events, and `events` is the length of the prefix that
 * has a legal order. `next` is the first operation to return after that prefix.
 */
export interface Reached {
  readonly events: number;
  readonly of: number;
  readonly next: Operation | undefined;
}

const workPerSlice = 20_000;

/** Runs the search in slices, yielding between them. Returns undefined if it is still undecided after `work` units. */
export function* advanceInSlices(search: Search, work: number): Generator<void, SearchResult | undefined> {
  while (search.work < work) {
    const result = search.advance(Math.min(workPerSlice, work));
    if (result !== undefined) return result;
    yield;
  }
  return undefined;
}
