/**
 * Infers the hints `readOnly`, `total` and `blind` of a custom data type from the transitions that a search has
 * computed. For example, a function that never changed the state is assumed to be read-only. Inferred hints may be
 * wrong, so they are never used to prove a violation. They only help to find an order, which is then verified by
 * replaying it on the data type.
 */
import type { DataType } from '../data-types/data-type.ts';
import type { Operation } from '../history/operation.ts';
import { checkOrder } from './guessed-order.ts';
import { searchFromStart } from './best-first.ts';
import { sharedFor, type Shared } from './moves.ts';
import { buildPlan } from './plan.ts';

/**
 * Infers each function's hints from the cached transitions, and returns the data type with those hints. Returns
 * undefined if no function looks like a blind write, which overwrites any state.
 */
export function inferHints(dataType: DataType<unknown>, { plan, states }: Shared): DataType<unknown> | undefined {
  const mutating = new Set<string>();
  const rejected = new Set<string>();
  const dependent = new Set<string>();
  const overwriting = new Set<string>();
  const results = new Map<number, number>();
  states.forEachTransition((state, operation, next) => {
    const { f } = plan.operations[operation] as Operation;
    if (next < 0) rejected.add(f);
    else {
      if (next !== state) mutating.add(f);
      if (results.has(operation)) (results.get(operation) === next ? overwriting : dependent).add(f);
      results.set(operation, next);
    }
  });
  const isBlind = (f: string): boolean => overwriting.has(f) && !rejected.has(f) && !dependent.has(f);
  if (![...overwriting].some(isBlind)) return undefined;
  return {
    name: dataType.name,
    init: dataType.init,
    step: (state, operation) => dataType.step(state, operation),
    key: (state) => dataType.key(state),
    describe: (state) => dataType.describe(state),
    readOnly: (one) => dataType.readOnly?.(one) ?? (rejected.has(one.f) && !mutating.has(one.f)),
    total: (one) => dataType.total?.(one) ?? !rejected.has(one.f),
    blind: (one) => dataType.blind?.(one) ?? isBlind(one.f),
  };
}

/** A search with hints that may be wrong. */
export class SpeculativeSearch {
  readonly #steps: Generator<number, readonly Operation[] | undefined>;
  work = 0;
  bytes = 0;
  /** Whether the search has ended, with or without an order. */
  isDone = false;
  /** A legal order of the whole history, once one is found. */
  order: readonly Operation[] | undefined;

  constructor(hinted: DataType<unknown>, operations: readonly Operation[]) {
    this.#steps = this.#search(hinted, operations);
  }

  advance(work: number): void {
    const until = this.work + work;
    try {
      while (!this.isDone && this.work < until) {
        const step = this.#steps.next();
        if (step.done === true) {
          this.isDone = true;
          this.order = step.value;
        } else this.work += step.value;
      }
    } catch {
      // The data type may throw because a wrong hint led to an unexpected state, so just end this search. If the error
      // is real, the search without inferred hints reports it.
      this.isDone = true;
    }
    if (this.isDone) this.bytes = 0;
  }

  /** Yields the amount of work done after each step. */
  *#search(
    hinted: DataType<unknown>,
    operations: readonly Operation[],
  ): Generator<number, readonly Operation[] | undefined> {
    const plan = yield* buildPlan(operations, hinted);
    const shared = sharedFor(hinted, plan);
    const search = searchFromStart(shared);
    for (;;) {
      const before = search.work;
      const result = search.advance(workPerPiece);
      this.bytes = search.bytes + shared.states.bytes + shared.used.bytes;
      if (result !== undefined) {
        const order = result.legal ? search.order() : undefined;
        return order && (yield* checkOrder(hinted, operations, order));
      }
      yield search.work - before;
    }
  }
}

const workPerPiece = 1_000;
