/**
 * Infers the hints `readOnly`, `total` and `blind` of a custom data type from the transitions that a search has
 * computed. For example, a function that never changed the state is assumed to be read-only. Inferred hints may be
 * wrong, so they are never used to prove a violation. They only help to find an order, which is then verified by
 * replaying it on the data type.
 */
import type { DataType } from '../../data-types/data-type.ts';
import type { Operation } from '../../history/operation.ts';
import { checkOrder } from '../guessed-order.ts';
import { DepthFirst } from './depth-first.ts';
import { Moves } from './moves.ts';
import { buildPlan, type Plan } from './plan.ts';
import { States } from './states.ts';
import { UsedClasses } from './used-classes.ts';

/**
 * Returns the data type with inferred hints for each function. The hints are consistent with every transition in
 * `states`.
 */
export function inferHints(dataType: DataType<unknown>, { effects }: Plan, states: States): DataType<unknown> {
  const [mutating, rejected, dependent] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const results = new Map<number, number>();
  states.forEachTransition((state, effect, next) => {
    const { f } = effects[effect] as Operation;
    if (next < 0) rejected.add(f);
    else {
      if (next !== state) mutating.add(f);
      if ((results.get(effect) ?? next) !== next) dependent.add(f);
      results.set(effect, next);
    }
  });
  const isReadOnly = (f: string): boolean => rejected.has(f) && !mutating.has(f);
  return {
    name: dataType.name,
    init: dataType.init,
    step: (state, operation) => dataType.step(state, operation),
    key: (state) => dataType.key(state),
    describe: (state) => dataType.describe(state),
    readOnly: (one) => dataType.readOnly?.(one) ?? isReadOnly(one.f),
    total: (one) => dataType.total?.(one) ?? !rejected.has(one.f),
    blind: (one) => dataType.blind?.(one) ?? !(rejected.has(one.f) || dependent.has(one.f)),
  };
}

/** A depth-first search with hints that may be wrong. */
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
        if (step.done === true) [this.isDone, this.order] = [true, step.value];
        else this.work += step.value;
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
    const [states, used] = [new States(hinted, plan.effects), new UsedClasses(plan.classes.length)];
    const search = new DepthFirst(new Moves(hinted, plan, states, used));
    for (;;) {
      const before = search.work;
      const result = search.advance(workPerPiece);
      this.bytes = search.bytes + states.bytes + used.bytes;
      if (result !== undefined) {
        const order = result.legal ? search.order() : undefined;
        return order && (yield* checkOrder(hinted, operations, order));
      }
      yield search.work - before;
    }
  }
}

const workPerPiece = 1_000;
