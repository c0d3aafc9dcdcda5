/** A search that runs in slices and can be stopped between them. */
import type { Operation } from '../history/operation.ts';

export type SearchResult =
  | { readonly legal: true }
  /** No order of the operations called before `at` returned is legal. */
  | { readonly legal: false; readonly at: Operation };

export interface Search {
  /** Continues for about this much work (see `Meter`). Undefined if it needs more. */
  advance(work: number): SearchResult | undefined;
  /** The total work so far. */
  readonly work: number;
  /** An estimate of the memory for remembered configurations. */
  readonly bytes: number;
  /** Undefined while the history is still being prepared. */
  readonly reached: Reached | undefined;
  /**
   * The longest order that was found; complete if the history is legal. Undefined if reconstructing it exceeds `work`:
   * it costs as much as a search without wrong choices.
   */
  order(work?: number): Operation[] | undefined;
}

/** The largest number of return events for which an order was found, and the operation that returns next. */
export interface Reached {
  readonly events: number;
  readonly of: number;
  readonly next: Operation | undefined;
}

const workPerSlice = 20_000;

/** Runs the search in slices, yielding between them. Returns undefined if it is still undecided after `work` units. */
export function* advanceInSlices(search: Search, work: number): Generator<void, SearchResult | undefined> {
  while (search.work < work) {
    const result = search.advance(workPerSlice);
    if (result !== undefined) return result;
    yield;
  }
  return undefined;
}
