/** A search that runs in slices and can be stopped between them. */
import type { Operation } from '../history/operation.ts';

export type SearchResult =
  | { readonly legal: true }
  /** The history is illegal: the operations that were called before the return of `at` have no legal order. */
  | { readonly legal: false; readonly at: Operation };

export interface Search {
  /** Runs for about `work` units (see `Meter`). Returns undefined if there is no result yet. */
  advance(work: number): SearchResult | undefined;
  /** The total work so far. */
  readonly work: number;
  /** An estimate of the memory used by memoized configurations. */
  readonly bytes: number;
  /** How far the search has progressed. Undefined while the history is still being preprocessed. */
  readonly reached: Reached | undefined;
  /**
   * Returns the longest legal order found. If the history is legal, the order covers all of it. Returns undefined if
   * reconstructing the order would cost more than `work`. Reconstruction costs as much as a search without
   * backtracking.
   */
  order(work?: number): Operation[] | undefined;
}

/**
 * A search's progress. The history has `of` return events, and the first `events` of them have a legal order. `next` is
 * the operation that returns at the following event.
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
