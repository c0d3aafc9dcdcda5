/** Entry point for transaction checks. Selects the checker for lists, plain registers or versioned registers. */
import type { HistoryEvent } from '../history/operation.ts';
import type { TransactionAnalysis, TransactionOptions } from './analysis.ts';
import { checkVersioned } from './versioned/check-versioned.ts';
import { checkListTransactions } from './isolation/lists/check-lists.ts';
import { checkRegisterTransactions } from './isolation/registers/check-register-transactions.ts';
import { peek } from './history-kind.ts';

/**
 * Checks a history of transactions for serializability and, where possible, all isolation levels.
 * @throws HistoryError when the history is malformed, or contains functions other than `read`, `txn` and the list
 * functions.
 */
export function checkTransactions(
  history: Iterable<HistoryEvent>,
  options: TransactionOptions = {},
): TransactionAnalysis {
  const { kind, events } = peek(history);
  if (kind === 'lists') return checkListTransactions(events, options);
  const all = Array.isArray(events) ? (events as readonly HistoryEvent[]) : [...events];
  return checkRegisterTransactions(all, options) ?? checkVersioned(all, options);
}
