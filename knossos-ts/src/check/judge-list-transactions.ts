/**
 * Checks list-append transactions for linearizability in linear time, and explains violations. Lists must start empty.
 */
import type { DataType } from '../data-types/data-type.ts';
import type { Judgement } from '../engines/judgement.ts';
import type { Value } from '../history/operation.ts';
import { judgeLists } from '../transactions/isolation/check-lists.ts';
import { proofAgainst } from '../transactions/isolation/first-impossible.ts';
import { legalOrderOf } from '../transactions/isolation/legal-order.ts';
import { type ListHistory, listsOf, partOfLists } from '../transactions/isolation/list-history.ts';
import type { TransactionPart } from '../transactions/isolation/transaction-parts.ts';
import { ListViolation } from './list-violation.ts';

/** `key` names the keys of the history. The result is undecided for unsupported operations and duplicate elements. */
export function* judgeListTransactions(
  dataType: DataType<unknown>,
  key: Value,
  history: ListHistory,
): Generator<void, Judgement> {
  if (history.lists.obstacle !== undefined) return { kind: 'undecided' };
  const judged = judgeLists(history, () => false);
  yield;
  if (judged.levels.get('strict-serializable') === true) return { kind: 'legal', witness: () => legalOrderOf(history) };
  const proof = proofAgainst('strict-serializable', judged);
  return proof === undefined ? { kind: 'undecided' } : new ListViolation(dataType, key, history, judged, proof);
}

/**
 * Checks one group of keys. A large group reuses the columns of the whole history, unless duplicate elements leave it
 * undecided there.
 */
export function* judgeListPart(
  dataType: DataType<unknown>,
  { key, transactions }: TransactionPart,
  whole: ListHistory,
): Generator<void, Judgement> {
  if (4 * transactions.length > whole.lists.columns.size) {
    const found = yield* judgeListTransactions(dataType, key, partOfLists(whole, transactions));
    if (found.kind !== 'undecided') return found;
  }
  const operations = Array.from(transactions, (number) => whole.operation(number));
  const judgement = yield* judgeListTransactions(dataType, key, listsOf(operations));
  if (judgement.kind !== 'legal') return judgement;
  return { kind: 'legal', witness: () => judgement.witness().map((number) => transactions[number] as number) };
}
