/**
 * Searches for a violation within a window: a short run of return events that ends where the main search got stuck. In
 * most illegal histories, these last few operations have no legal order, whatever preceded them. The search starts the
 * window from every possible state, and allows each pending operation to be already linearized or not. A legal order of
 * the whole history would contain a legal order of the window, so an illegal window proves a violation.
 *
 * The cost does not depend on the length of the history. The data type's mutators must overwrite the state, so that the
 * possible start states can be enumerated.
 */
import type { SearchResult } from './resumable-search.ts';
import { BestFirst } from './best-first.ts';
import { Moves, type Shared } from './moves.ts';
import { Hint } from './plan.ts';

/** The number of return events in a window, and the work limit for searching that window. */
export type WindowSize = readonly [returns: number, work: number];

const defaultSizes: readonly WindowSize[] = [
  [10, 50_000],
  [40, 300_000],
  [160, 2_000_000],
  [640, 10_000_000],
];

const maxStates = 200;

export class Windows {
  readonly #shared: Shared;
  readonly #sizes: readonly WindowSize[];
  readonly #starts: ReadonlySet<number>;
  #search: BestFirst | undefined;
  #size = 0;
  /** The event at which the current windows end. */
  #event = -1;
  /** The latest event for which windows of all sizes have been tried. */
  #done = -1;
  #spent = 0;

  constructor(shared: Shared, sizes: readonly WindowSize[] = defaultSizes) {
    this.#shared = shared;
    this.#sizes = sizes;
    this.#starts = possibleStates(shared);
  }

  /**
   * Runs for about `work` units on windows that end at event `furthest`. Returns undefined if no violation was found.
   */
  advance(work: number, furthest: number): SearchResult | undefined {
    const until = this.work + work;
    while (this.work < until) {
      this.#search ??= this.#next(furthest);
      if (this.#search === undefined) return undefined;
      const maxWork = this.#sizes[this.#size]?.[1] ?? 0;
      const result = this.#search.advance(Math.min(until - this.work, maxWork - this.#search.work));
      if (result?.legal === false) return result;
      if (result === undefined && this.#search.work < maxWork) continue;
      // If the window was legal, try the next size. If the search hit its work limit, skip the larger sizes, which
      // would cost even more.
      this.#size = result === undefined ? this.#sizes.length : this.#size + 1;
      this.#spent += this.#search.work;
      this.#search = undefined;
    }
    return undefined;
  }

  get work(): number {
    return this.#spent + (this.#search?.work ?? 0);
  }

  get bytes(): number {
    return this.#search?.bytes ?? 0;
  }

  /** Whether any window that ends at this event remains to be tried. */
  hasMore(furthest: number): boolean {
    return this.#starts.size > 0 && (this.#search !== undefined || furthest !== this.#done);
  }

  #next(furthest: number): BestFirst | undefined {
    if (this.#event !== furthest) {
      this.#event = furthest;
      this.#size = 0;
    }
    const [size] = this.#sizes[this.#size] ?? [];
    const from = furthest + 1 - (size ?? Infinity);
    if (size === undefined || from <= 0) {
      this.#done = furthest;
      return undefined;
    }
    const moves = new Moves(this.#shared, true);
    for (const state of this.#starts) moves.startAt(from, state);
    this.#spent += this.#starts.size;
    return new BestFirst(moves, furthest + 1);
  }
}

/** Returns all possible states, or an empty set if they are unknown or too many. */
function possibleStates({ plan, states }: Shared): ReadonlySet<number> {
  const all = new Set([states.initial]);
  for (const [operation, hints] of plan.hints.entries()) {
    if (hints === Hint.readOnly) continue;
    const left = states.leftBy(operation);
    if (left === undefined) return new Set();
    all.add(left);
    if (all.size > maxStates) return new Set();
  }
  return all;
}
