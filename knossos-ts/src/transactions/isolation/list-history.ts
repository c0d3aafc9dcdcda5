import type { Operation } from '../../history/operation.ts';
import type { EventColumns } from '../../intake/event-columns.ts';
import { replay, type Positions } from './known-history.ts';
import { ListTransactions } from './list-transactions.ts';

export interface ListHistory {
  readonly lists: ListTransactions;
  readonly positions: Positions;
  /** Returns the operation of a transaction. */
  readonly operation: (transaction: number) => Operation;
}

/** `lists` must have read the events of `columns`. */
export const streamedLists = (lists: ListTransactions, columns: EventColumns): ListHistory => ({
  lists,
  positions: { called: columns.called, returned: columns.returned },
  operation: (transaction) => columns.operation(transaction),
});

/** `operations` must be ordered by invocation. */
export function listsOf(operations: readonly Operation[]): ListHistory {
  const lists = new ListTransactions();
  const positions = replay(operations, lists);
  return { lists, positions, operation: (transaction) => operations[transaction]! };
}

/** Restricts a history to some transactions, which keep their numbers. They must share no key with the others. */
export function partOfLists(history: ListHistory, transactions: Int32Array): ListHistory {
  const isJudged = new Uint8Array(history.lists.columns.size);
  for (const one of transactions) isJudged[one] = 1;
  return { ...history, positions: { ...history.positions, isJudged } };
}
