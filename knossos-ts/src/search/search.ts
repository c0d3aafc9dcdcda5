/**
 * The general search for a linearization. It walks the return events and linearizes an operation only when a return
 * requires it. It builds on Wing & Gong, "Testing and verifying concurrent objects" (1993), and on Lowe, "Testing for
 * linearizability" (2017), who added memoization of configurations. Here a configuration covers only the pending
 * operations, so the cost of a step does not grow with the length of the history. The worst case is still exponential
 * in a key's concurrency and in its number of indeterminate operations, so searches run in slices and can be stopped
 * between them.
 */
import type { Operation } from '../history/operation.ts';
import type { DataType } from '../data-types/data-type.ts';
import { PortfolioSearch } from './portfolio.ts';
import { buildPlan } from './plan.ts';
import { tryGuessedOrder } from './guessed-order.ts';
import type { SearchResult, Search, Reached } from './resumable-search.ts';

/** Creates a search. Set `isCustom` for a user-defined data type, whose hints (such as `readOnly`) may be missing. */
export function searchFor<S>(dataType: DataType<S>, history: readonly Operation[], isCustom: boolean = false): Search {
  // The search treats states as opaque, so the state type `S` can be dropped here.
  return new LazySearch(prepare(history, dataType, isCustom));
}

/** Builds the plan incrementally, then delegates to the search. */
class LazySearch implements Search {
  readonly #preparation: Generator<number, Search>;
  #search: Search | undefined;
  #planned = 0;

  constructor(preparation: Generator<number, Search>) {
    this.#preparation = preparation;
  }

  advance(work: number): SearchResult | undefined {
    const until = this.#planned + work;
    while (this.#search === undefined) {
      const step = this.#preparation.next();
      if (step.done === true) this.#search = step.value;
      else this.#planned += step.value;
      if (this.#planned >= until) return undefined;
    }
    return this.#search.advance(work);
  }

  get work(): number {
    return this.#planned + (this.#search?.work ?? 0);
  }

  get bytes(): number {
    return this.#search?.bytes ?? 0;
  }

  get reached(): Reached | undefined {
    return this.#search?.reached;
  }

  order(work?: number): Operation[] | undefined {
    return this.#search?.order(work);
  }
}

/** Builds the plan and tries the data type's guess. Yields the amount of work done after each step. */
function* prepare(
  history: readonly Operation[],
  dataType: DataType<unknown>,
  isCustom: boolean,
): Generator<number, Search> {
  const plan = yield* buildPlan(history, dataType);
  const order = yield* tryGuessedOrder(dataType, plan.operations, plan.lookahead);
  return order === undefined
    ? new PortfolioSearch(dataType, plan, isCustom)
    : new CompletedSearch(order, plan.returns.length);
}

/** A search that is already complete, because the guessed order was legal. */
class CompletedSearch implements Search {
  readonly work = 0;
  readonly bytes = 0;
  readonly reached: Reached;
  readonly #order: readonly Operation[];

  constructor(order: readonly Operation[], returns: number) {
    this.#order = order;
    this.reached = { events: returns, of: returns, next: undefined };
  }

  advance(): SearchResult {
    return { legal: true };
  }

  order(): Operation[] {
    return [...this.#order];
  }
}
