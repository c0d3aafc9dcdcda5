/** Entry point for transaction checks. Selects the checker for lists, plain registers or versioned registers. */
import type { HistoryEvent } from '../history/operation.ts';
import { EventColumns } from '../intake/event-columns.ts';
import { withoutRealTime, type TransactionAnalysis, type TransactionOptions } from './analysis.ts';
import { peek, type Peeked } from './history-kind.ts';
import { isolationLevels } from './levels.ts';
import { checkListColumns } from './isolation/lists/check-lists.ts';
import { ListTransactions } from './isolation/lists/list-transactions.ts';
import { withReadAtomic } from './isolation/read-atomic/read-atomic.ts';
import { checkRegisterColumns } from './isolation/registers/check-register-transactions.ts';
import { RegisterTransactions } from './isolation/registers/register-transactions.ts';
import { checkVersioned } from './versioned/check-versioned.ts';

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
  // Buffer a stream of register events. If the registers turn out to be versioned, the events must be read a second
  // time.
  const all = kind === 'lists' || Array.isArray(events) ? events : [...events];
  return checkIsolation(kind, all, options) ?? checkVersioned(all, options);
}

/** Checks transactions over lists or plain registers; see `IsolationCheck.judge`. */
export function checkIsolation(
  kind: Peeked['kind'],
  events: Iterable<HistoryEvent>,
  options: TransactionOptions,
): TransactionAnalysis | undefined {
  const started = performance.now();
  const array = Array.isArray(events) ? (events as readonly HistoryEvent[]) : undefined;
  const check = new IsolationCheck(kind, options, array);
  if (array === undefined) for (const event of events) check.columns.add(event);
  else check.columns.advance(Infinity);
  return check.judge(options, started);
}

/** Decides the isolation levels of transactions over lists or plain registers. */
export class IsolationCheck {
  readonly reader: ListTransactions | RegisterTransactions;
  /** The columns to which the caller feeds the events of the history. */
  readonly columns: EventColumns;

  constructor(
    kind: Peeked['kind'],
    { initial = null, ties = 'concurrent' }: Pick<TransactionOptions, 'initial' | 'ties'>,
    events?: readonly HistoryEvent[],
  ) {
    this.reader = kind === 'lists' ? new ListTransactions() : new RegisterTransactions(initial);
    this.columns = new EventColumns(events, { ties }, this.reader);
  }

  /**
   * The time limit counts from `started`. Returns undefined for registers without transactions or with unsupported
   * operations.
   * @throws HistoryError for lists with unsupported operations, or with an initial value.
   */
  judge(options: TransactionOptions, started: number): TransactionAnalysis | undefined {
    const { reader, columns } = this;
    const { initial = null, milliseconds = 60_000, levels } = options;
    const deadline = started + milliseconds;
    const isLate = (): boolean => performance.now() > deadline;
    const isOfLists = reader instanceof ListTransactions;
    const found = isOfLists
      ? checkListColumns(reader, columns, initial, { started, deadline })
      : checkRegisterColumns(reader, columns, initial, { isLate, deadline, levels: levels ?? isolationLevels });
    if (found === undefined) return undefined;
    const isolation =
      levels?.includes('read-atomic') === true
        ? withReadAtomic(found.isolation, {
            isOfLists,
            initial,
            size: columns.size,
            operation: (one) => columns.operation(one),
            isLate,
          })
        : found.isolation;
    const analysis = { ...found, isolation, milliseconds: performance.now() - started };
    return columns.hasRealTime ? analysis : withoutRealTime(analysis);
  }
}
