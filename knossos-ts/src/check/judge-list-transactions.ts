/** Judges transactions over lists that begin empty, in linear time. */
import type { DataType } from '../data-types/data-type.ts';
import type { Judgement } from '../engines/judgement.ts';
import type { Value } from '../history/operation.ts';
import { judgeLists } from '../transactions/isolation/check-lists.ts';
import { proofAgainst } from '../transactions/isolation/first-impossible.ts';
import { legalOrderOf } from '../transactions/isolation/legal-order.ts';
import { type ListHistory, listsOf, partOfLists } from '../transactions/isolation/list-history.ts';
import type { TransactionPart } from '../transactions/isolation/transaction-parts.ts';
import { ListViolation } from './list-violation.ts';

/** `key`: the keys of the history. Undecided if something is no transaction over lists, or an element is not unique. */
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

/** A large part is judged in the columns of the whole, unless equal elements in any part leave that undecided. */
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
