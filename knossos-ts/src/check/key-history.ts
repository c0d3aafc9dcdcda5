/** The operations of one key. They are created on demand, since most keys are judged from columns alone. */
import type { Operation, Value } from '../history/operation.ts';
import { sameValue } from '../history/value.ts';
import type { EventColumns } from '../intake/event-columns.ts';
import type { TransactionColumns } from '../transactions/isolation/transaction-columns.ts';
import type { TransactionPart } from '../transactions/isolation/transaction-parts.ts';

export interface KeyHistory {
  readonly key: Value;
  /** Number of operations. */
  readonly size: number;
  /** The operations from position `from` up to but not including `to`, ordered by invocation. */
  slice(from: number, to: number): readonly Operation[];
  /** Of transactions that tie many keys together: only those on one of these keys. */
  on?(key: Value): readonly Operation[];
}

export const operationsOf = (history: KeyHistory): readonly Operation[] => history.slice(0, history.size);

export const ready = (key: Value, operations: readonly Operation[]): KeyHistory => ({
  key,
  size: operations.length,
  slice: (from, to) => operations.slice(from, to),
});

/** `columns` and `parts`: of the whole history. */
export const inColumns = (
  columns: EventColumns,
  parts: TransactionColumns,
  { key, transactions }: TransactionPart,
): KeyHistory => ({
  key,
  size: transactions.length,
  slice: (from, to) => Array.from(transactions.subarray(from, to), (number) => columns.operation(number)),
  on: (one) =>
    parts.touching([parts.keys.findIndex((other) => sameValue(one, other))]).map((number) => columns.operation(number)),
});
