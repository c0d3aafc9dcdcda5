/**
 * Access to the operations of each key. They are materialized on demand, since most keys are checked from columns
 * alone.
 */
import type { Operation, Value } from '../history/operation.ts';
import { valueKey } from '../history/value.ts';
import type { EventColumns } from '../intake/event-columns.ts';
import type { TransactionColumns } from '../transactions/isolation/transaction-columns.ts';
import type { TransactionPart } from '../transactions/isolation/transaction-parts.ts';

export interface KeyHistory {
  readonly key: Value;
  /** Number of operations. */
  readonly size: number;
  /** The operations from position `from` up to but not including `to`, ordered by invocation. */
  slice(from: number, to: number): readonly Operation[];
  /**
   * Returns at least the operations on the given keys, for a group of keys. If it is absent, callers use all
   * operations.
   */
  on?(keys: readonly Value[]): readonly Operation[];
}

export const operationsOf = (history: KeyHistory): readonly Operation[] => history.slice(0, history.size);

export const ready = (key: Value, operations: readonly Operation[]): KeyHistory => ({
  key,
  size: operations.length,
  slice: (from, to) => operations.slice(from, to),
});

/** Returns the history of a group of keys. `columns` and `parts` cover the whole history. */
export const inColumns = (
  columns: EventColumns,
  parts: TransactionColumns,
  { key, transactions }: TransactionPart,
): KeyHistory => ({
  key,
  size: transactions.length,
  slice: (from, to) => Array.from(transactions.subarray(from, to), (number) => columns.operation(number)),
  on(keys) {
    const wanted = new Set(keys.map((one) => valueKey(one)));
    const numbers = [...parts.keys.keys()].filter((number) => wanted.has(valueKey(parts.keys[number] ?? null)));
    return parts.touching(numbers).map((number) => columns.operation(number));
  },
});
