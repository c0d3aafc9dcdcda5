/**
 * Checks list-append transactions for linearizability in linear time, and explains violations. Lists must start empty.
 */
import { readTxn } from '../data-types/cells.ts';
import type { DataType } from '../data-types/data-type.ts';
import type { Judgement, Violation } from '../engines/judgement.ts';
import { refuteByKey } from '../engines/projection/judge.ts';
import { narrowedTo } from '../engines/projection/projections.ts';
import { explainFirst } from '../explain/explain.ts';
import { firstImpossible } from '../explain/first-impossible.ts';
import type { Value } from '../history/operation.ts';
import {
  judgeLists,
  findProof,
  type JudgedLists,
  OffenderSearch,
  JudgedPrefixes,
} from '../transactions/isolation/lists/check-lists.ts';
import { legalListOrder } from '../transactions/isolation/legal-order.ts';
import type { Proof } from '../transactions/isolation/lists/list-proofs.ts';
import {
  type ListHistory,
  buildListHistory,
  restrictLists,
} from '../transactions/isolation/lists/list-transactions.ts';
import type { KeyGroup } from '../transactions/isolation/transaction-columns.ts';
import type { Counterexample } from '../verdict.ts';
import { toCounterexample } from './anomaly-counterexample.ts';
import { interpretOperations } from './interpret-operations.ts';

/**
 * Checks list-append transactions. `key` is the key or list of keys to report in a counterexample. The result is
 * undecided if the history has unsupported operations or duplicate elements.
 */
export function* judgeListTransactions(
  dataType: DataType<unknown>,
  key: Value,
  history: ListHistory,
  isLate: () => boolean,
): Generator<void, Judgement> {
  if (history.lists.unsupported !== undefined) return { kind: 'undecided' };
  const judged = judgeLists(history, isLate);
  yield;
  if (judged.levels.get('strict-serializable') === true)
    return { kind: 'legal', witness: () => legalListOrder(history) };
  const proof = findProof('strict-serializable', judged);
  return proof === undefined
    ? { kind: 'undecided' }
    : new ListViolation(dataType, key, new JudgedPrefixes(history, isLate), judged, proof);
}

/**
 * Checks a group of keys that are connected by transactions. For a large group, the first attempt reuses the columns of
 * the whole history. If duplicate elements leave that attempt undecided, the group is checked again with columns built
 * from its own transactions.
 */
export function* judgeListGroup(
  dataType: DataType<unknown>,
  { key, transactions }: KeyGroup,
  whole: ListHistory,
  isLate: () => boolean,
): Generator<void, Judgement> {
  if (4 * transactions.length > whole.lists.columns.size) {
    const found = yield* judgeListTransactions(dataType, key, restrictLists(whole, transactions), isLate);
    if (found.kind !== 'undecided') return found;
  }
  const operations = Array.from(transactions, (number) => whole.operation(number));
  const judgement = yield* judgeListTransactions(dataType, key, buildListHistory(operations), isLate);
  if (judgement.kind !== 'legal') return judgement;
  return { kind: 'legal', witness: () => judgement.witness().map((number) => transactions[number] as number) };
}

export class ListViolation implements Violation {
  readonly kind = 'violated';
  readonly anomaly = 'cycle';
  readonly #dataType: DataType<unknown>;
  readonly #key: Value;
  readonly #history: ListHistory;
  readonly #offenderSearch: OffenderSearch;
  readonly #isAmbiguous: boolean;
  /**
   * A counterexample to report instead of the default one. It shows either an earlier violation, or a simpler form of
   * the same violation on a single key.
   */
  #other: Counterexample | undefined;

  /** `proof` must show that the history is not strictly serializable. `key` is the key or list of keys to report. */
  constructor(dataType: DataType<unknown>, key: Value, prefixes: JudgedPrefixes, judged: JudgedLists, proof: Proof) {
    this.#dataType = dataType;
    this.#key = key;
    this.#history = prefixes.history;
    this.#isAmbiguous = judged.isAmbiguous;
    this.#offenderSearch = new OffenderSearch(prefixes, 'strict-serializable', proof);
  }

  *search(): Generator<void> {
    yield* this.#offenderSearch.search();
    const { key, impossible } = this.#offenderSearch.result();
    if (this.#isAmbiguous) yield* this.#searchEarlier(impossible);
    if (key === undefined || this.#other !== undefined) return;
    const name = this.#history.lists.columns.keys[key] as Value;
    const operations = this.#history.lists.columns
      .touching([key])
      .map((one) => this.#history.operation(one))
      .map((one) => narrowedTo(name, one.f === 'txn' ? readTxn(one) : one));
    const refutation = yield* refuteByKey(this.#dataType, null, { key: name, operations });
    if (refutation === undefined) return;
    yield* refutation.search();
    const found = refutation.explain();
    if (found.impossible === impossible) this.#other = found;
  }

  /** Searches for an earlier violation in the lists that were skipped because of duplicate elements. */
  *#searchEarlier(impossible: number): Generator<void> {
    const { lists, positions, operation } = this.#history;
    const numbers = Array.from({ length: lists.columns.size }, (_, number) => number);
    const all = numbers.filter((one) => positions.isJudged?.[one] !== 0).map((one) => operation(one));
    const { operations } = interpretOperations(this.#dataType, all);
    const to = operations.find(({ id }) => id === impossible);
    const last = yield* firstImpossible(this.#dataType, operations, { to });
    if (last !== undefined && last !== to)
      this.#other = yield* explainFirst(this.#dataType, this.#key, operations, last);
  }

  explain(): Counterexample {
    const offense = this.#offenderSearch.result();
    const whole = toCounterexample(this.#key, offense, offense.impossible);
    if (this.#other === undefined) return whole;
    const anomaly = { name: offense.anomaly, level: offense.level };
    return this.#other.impossible === whole.impossible ? { ...this.#other, anomaly } : this.#other;
  }
}
