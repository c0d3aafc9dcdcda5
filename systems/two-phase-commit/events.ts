/** How a node puts into words its votes, locks and decisions, for the people who read its log. */
import { pluralize } from '../../src/core/format.ts';
import { brief } from '../../src/core/json.ts';
import type { Journal } from './journal.ts';
import { type Transaction, type TransactionId, nameOf } from './transactions.ts';

/** What a node knows when it starts again. */
export function recovery(journal: Journal): string {
  const open = journal.ready().map(({ id }) => nameOf(id));
  return `goes on with ${pluralize(journal.keyCount, 'key')}, and ${open.length === 0 ? 'nothing' : open.join(' ')} to be decided`;
}

/** As in `n1.1.3 (k2 = 7)`. */
export const transactionText = ({ id, writes }: Transaction): string =>
  `${nameOf(id)} (${writes.map(({ key, value }) => `${key} = ${brief(value)}`).join(', ')})`;

/** Who has locked which of the keys. */
export function locksOn(journal: Journal, keys: readonly string[]): string {
  const locked = keys.filter((key) => journal.isLocked(key));
  return locked.length === 0 ? 'nothing is locked' : locked.map((key) => lockOn(journal, key)).join(', ');
}

export const lockOn = (journal: Journal, key: string): string => `${key} is locked by ${journal.lockOn(key)}`;

export function answerToRead(journal: Journal, key: string): string {
  const held = journal.valueOf(key);
  const found = held === null ? 'nothing' : `${brief(held.value)}, version ${held.version}`;
  return `answers a read of ${key} with ${found}${journal.isLocked(key) ? `; ${lockOn(journal, key)}` : ''}`;
}

/** What a worker does about a decision. One that was never asked to prepare has nothing to write. */
export function conclusion(journal: Journal, id: TransactionId, decision: 'commit' | 'abort', why: string): string {
  const transaction = journal.ready().find((one) => nameOf(one.id) === nameOf(id));
  const what = transaction === undefined ? `${nameOf(id)}, which it has not prepared` : transactionText(transaction);
  return `${decision}s ${what}, ${why}`;
}
