/**
 * Finds the first offending transaction: the history violates a level once that transaction has returned, but not
 * before.
 */
import { firstViolated, type Violated } from '../../explain/first-violated.ts';
import { judgeLists, verified, type JudgedLists } from './check-lists.ts';
import type { IsolationAnomaly } from './isolation-analysis.ts';
import { impliesLevel, type IsolationLevel } from './levels.ts';
import type { ListHistory } from './list-history.ts';
import type { Proof } from './list-proofs.ts';
import { Outcome } from './transaction-columns.ts';

export interface Accusation extends IsolationAnomaly {
  /** The id of the first offending operation, or of a later one if the search timed out. */
  readonly impossible: number;
  /** The index of the key, if the proof involves only one. */
  readonly key: number | undefined;
}

/** Caches the proofs of each prefix of a history, for all levels. A prefix ends with the return of a transaction. */
export class JudgedPrefixes {
  readonly history: ListHistory;
  #ends: Int32Array | undefined;
  readonly #proofs = new Map<number, readonly Proof[]>();

  constructor(history: ListHistory) {
    this.history = history;
  }

  /** The acknowledged transactions, ordered by return. */
  get ends(): Int32Array {
    return (this.#ends ??= byReturn(this.history));
  }

  /** Returns the proofs for the prefix that ends with `ends[end]`. */
  proofsUntil(end: number): readonly Proof[] {
    const proofs = this.#proofs.get(end) ?? judgeLists(this.history, () => false, this.ends[end]).proofs;
    this.#proofs.set(end, proofs);
    return proofs;
  }
}

export class Accusing {
  readonly #prefixes: JudgedPrefixes;
  readonly #level: IsolationLevel;
  #proof: Proof;
  /** The index in `ends` at which the shortest known violation is complete. */
  #last: number;

  /** `proof` must show that the whole history violates the level. */
  constructor(prefixes: JudgedPrefixes, level: IsolationLevel, proof: Proof) {
    this.#prefixes = prefixes;
    this.#level = level;
    this.#proof = proof;
    this.#last = this.#placeOf(proof);
  }

  /** Searches for the first offending transaction. Yields after each prefix, and may be abandoned at any point. */
  *search(): Generator<void> {
    const ask = (end: number): Generator<void, Violated | undefined> => this.#judge(end);
    this.#last = yield* firstViolated({ to: this.#prefixes.ends.length - 1, next: this.#last }, ask);
  }

  /** Returns the earliest violation found so far. */
  accuse(): Accusation {
    const proof = this.#proof;
    const last = this.#prefixes.ends[this.#last]!;
    const isShown = proof.transactions.includes(last);
    const shown = isShown ? proof : { ...proof, transactions: [last, ...proof.transactions] };
    const [found] = verified(this.#prefixes.history, [shown]);
    return {
      ...found!,
      impossible: this.#prefixes.history.operation(last).id,
      key: proof.keys.length === 1 ? proof.keys[0] : undefined,
    };
  }

  *#judge(end: number): Generator<void, Violated | undefined> {
    const proof = proofAgainst(this.#level, { proofs: this.#prefixes.proofsUntil(end) });
    yield;
    if (proof === undefined) return undefined;
    this.#proof = proof;
    this.#last = end;
    const next = this.#placeOf(proof);
    return next < end ? { to: end, next } : { to: end };
  }

  #placeOf({ transactions }: Proof): number {
    return Math.max(...transactions.map((one) => this.#prefixes.ends.indexOf(one)));
  }
}

/** Returns the proof with the fewest transactions that rules out the level, if any. */
export function proofAgainst(level: IsolationLevel, { proofs }: Pick<JudgedLists, 'proofs'>): Proof | undefined {
  const against = proofs.filter((proof) => impliesLevel(level, proof.level));
  const least = Math.min(...against.map(({ transactions }) => transactions.length));
  return against.find(({ transactions }) => transactions.length === least);
}

/** Sorts the acknowledged transactions by return position, with a counting sort. */
function byReturn({ lists, positions: { returned, isJudged } }: ListHistory): Int32Array {
  const { size, outcome } = lists.columns;
  const isKnown = (one: number): boolean => outcome.cells[one] === Outcome.ok && isJudged?.[one] !== 0;
  const first = new Int32Array(returned.reduce((most, at) => Math.max(most, at), 0) + 2);
  for (let one = 0; one < size; one++) if (isKnown(one)) first[returned[one]! + 1]!++;
  for (let at = 1; at < first.length; at++) first[at]! += first[at - 1]!;
  const ends = new Int32Array(first.at(-1)!);
  for (let one = 0; one < size; one++) if (isKnown(one)) ends[first[returned[one]!]!++] = one;
  return ends;
}
