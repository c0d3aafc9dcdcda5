/** Checks registers one after another, reusing the same arrays. */
import { GreedySearch } from '../greedy/greedy-search.ts';
import { refute } from '../greedy/refute.ts';
import type { Judgement } from '../judgement.ts';
import { ChainZone } from './chain-zone.ts';
import { FirstViolation } from './first-violation.ts';
import type { RegisterSlice } from './register-slice.ts';
import { absent, RegisterLog } from './register-log.ts';
import { placeAbsences, type Placed, buildWitness } from './witness.ts';

/** The amount of work between two yields, about a millisecond. */
const perPiece = 2 ** 16;

export class RegisterJudge {
  readonly #log = new RegisterLog();
  readonly #zone: ChainZone = new ChainZone(this.#log);
  readonly #greedy = new GreedySearch(this.#log);

  /**
   * Checks one register. `initial` is the code of its initial value. The result's callbacks use the shared arrays, so
   * they are valid only until the next call of `judge`.
   */
  *judge(slice: RegisterSlice, initial: number): Generator<void, Judgement> {
    const { operations, from, to } = slice;
    const log = this.#log;
    log.reset(operations, from, to, initial);
    while (log.size < to - from) {
      log.add(operations, Math.min(from + log.size + perPiece, to));
      yield;
    }
    if (log.hasForeign) return { kind: 'undecided' };
    const { violation, isComplete } = yield* this.#zone.judge();
    if (violation !== undefined) return new FirstViolation(slice, this.#zone, this.#greedy, violation);
    if (isComplete) return { kind: 'legal', witness: () => this.#witness(slice, []) };
    if (this.#zone.ambiguity !== undefined) return { kind: 'undecided' };
    const placed = placeAbsences(this.#zone, buildWitness(this.#zone), operations);
    return placed === undefined
      ? { kind: 'undecided' }
      : { kind: 'legal', witness: () => this.#witness(slice, placed) };
  }

  /**
   * Runs the greedy search for a legal order. If the search gets stuck, tries to prove a violation at that point. Call
   * this only after `judge` has returned `undecided` for the same register.
   */
  *tryOrder(slice: RegisterSlice): Generator<void, Judgement> {
    const log = this.#log;
    if (log.hasForeign || log.absences.length > 0) return { kind: 'undecided' };
    if (!(yield* this.#greedy.find())) {
      const { stuckAt } = this.#greedy;
      const refuted = stuckAt === absent ? undefined : yield* refute(slice, slice.from + stuckAt);
      return refuted ?? { kind: 'undecided' };
    }
    const { source } = slice.operations;
    const sourceOf = (index: number): number => source?.[index] ?? index;
    return { kind: 'legal', witness: () => this.#greedy.order().map((operation) => sourceOf(log.from + operation)) };
  }

  #witness({ operations: { source } }: RegisterSlice, placed: readonly Placed[]): number[] {
    const order = buildWitness(this.#zone);
    const indices: number[] = [];
    let next = 0;
    for (let gap = 0; gap <= order.length; gap++) {
      for (; placed[next]?.gap === gap; next++) indices.push((placed[next] as Placed).index);
      if (gap < order.length) indices.push(this.#log.from + (order[gap] as number));
    }
    return source === undefined ? indices : indices.map((index) => source[index] as number);
  }
}
