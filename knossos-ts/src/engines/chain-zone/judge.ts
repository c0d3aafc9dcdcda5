/** Checks registers one after another, reusing the same arrays. */
import { GreedySearch } from '../greedy/greedy-search.ts';
import { refute } from '../greedy/refute.ts';
import type { Judgement } from '../judgement.ts';
import { ChainZone } from './chain-zone.ts';
import { FirstViolation } from './first-violation.ts';
import type { RegisterSlice } from '../register-log/register-slice.ts';
import { RegisterLog } from '../register-log/register-log.ts';
import { buildWitness } from './witness.ts';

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
    return isComplete ? this.#legal(slice, () => buildWitness(this.#zone)) : { kind: 'undecided' };
  }

  /**
   * Runs the greedy search for a legal order. If the search gets stuck, tries to prove a violation at that point. Call
   * this only after `judge` has returned `undecided` for the same register.
   */
  *tryOrder(slice: RegisterSlice): Generator<void, Judgement> {
    if (this.#log.hasForeign) return { kind: 'undecided' };
    if (yield* this.#greedy.find()) return this.#legal(slice, () => this.#greedy.order());
    return (yield* refute(slice, this.#log, this.#greedy)) ?? { kind: 'undecided' };
  }

  /** `order` returns indices into the log. */
  #legal({ from, operations: { source } }: RegisterSlice, order: () => Iterable<number>): Judgement {
    return { kind: 'legal', witness: () => Array.from(order(), (one) => source?.[from + one] ?? from + one) };
  }
}
