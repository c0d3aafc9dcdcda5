/**
 * Finds the first transaction whose result violates a level: the history violates it when that transaction has returned,
 * whatever else happens, and did not before.
 */
import { firstViolated, type Violated } from '../../explain/first-violated.ts';
import { judgeLists, verified, type JudgedLists } from './check-lists.ts';
import type { IsolationAnomaly } from './isolation-analysis.ts';
import { impliesLevel, type IsolationLevel } from './levels.ts';
import type { ListHistory } from './list-history.ts';
import type { Proof } from './list-proofs.ts';
import { Outcome } from './transaction-columns.ts';

export interface Accusation extends IsolationAnomaly {
  /** The id of the first impossible operation; of a later one if there was no time to find it. */
  readonly impossible: number;
  /** The number of the key, if the proof depends on one alone. */
  readonly key: number | undefined;
}

export class Accusing {
  readonly #history: ListHistory;
  readonly #level: IsolationLevel;
  /** The transactions with results, the first to return first. */
  readonly #ends: Int32Array;
  #proof: Proof;
  /** The place of the last transaction that the shortest known violation needs. */
  #last: number;

  /** `proof`: shows that the whole history violates the level. */
  constructor(history: ListHistory, level: IsolationLevel, proof: Proof) {
    this.#history = history;
    this.#level = level;
    this.#ends = byReturn(history);
    this.#proof = proof;
    this.#last = this.#placeOf(proof);
  }

  /** Looks for the first impossible transaction. It may be stopped at any time. Yields after each prefix. */
  *search(): Generator<void> {
    const ask = (end: number): Generator<void, Violated | undefined> => this.#judge(end);
    this.#last = yield* firstViolated({ to: this.#ends.length - 1, next: this.#last }, ask);
  }

  /** Accuses the first impossible transaction that is known so far. */
  accuse(): Accusation {
    const proof = this.#proof;
    const last = this.#ends[this.#last]!;
    const isShown = proof.transactions.includes(last);
    const shown = isShown ? proof : { ...proof, transactions: [last, ...proof.transactions] };
    const [found] = verified(this.#history, [shown]);
    return {
      ...found!,
      impossible: this.#history.operation(last).id,
      key: proof.keys.length === 1 ? proof.keys[0] : undefined,
    };
  }

  *#judge(end: number): Generator<void, Violated | undefined> {
    const proof = proofAgainst(
      this.#level,
      judgeLists(this.#history, () => false, this.#ends[end]),
    );
    yield;
    if (proof === undefined) return undefined;
    this.#proof = proof;
    this.#last = end;
    const next = this.#placeOf(proof);
    return next < end ? { to: end, next } : { to: end };
  }

  #placeOf({ transactions }: Proof): number {
    return Math.max(...transactions.map((one) => this.#ends.indexOf(one)));
  }
}

/** The proof with the fewest transactions; undefined if none was found. */
export function proofAgainst(level: IsolationLevel, { proofs }: Pick<JudgedLists, 'proofs'>): Proof | undefined {
  const against = proofs.filter((proof) => impliesLevel(level, proof.level));
  const least = Math.min(...against.map(({ transactions }) => transactions.length));
  return against.find(({ transactions }) => transactions.length === least);
}

function byReturn({ lists, positions }: ListHistory): Int32Array {
  const { size, outcome } = lists.columns;
  const keys = new Float64Array(size);
  let count = 0;
  for (let one = 0; one < size; one++)
    if (outcome.cells[one] === Outcome.ok && positions.isJudged?.[one] !== 0)
      keys[count++] = positions.returned[one]! * size + one;
  return Int32Array.from(keys.subarray(0, count).toSorted(), (key) => key % size);
}
