/** The values that an operation observed and tried to write, for operations of every data type. */
import type { Operation, Value } from '../history/operation.ts';
import { isList } from '../history/value.ts';
import { microsOf } from './cells.ts';
import { attemptedValue, observedValue } from './register-values.ts';

export interface Touch {
  readonly key: Value;
  readonly value: Value;
}

export function seenBy(operation: Operation): readonly Touch[] {
  const { f, key, output, type } = operation;
  if (type !== 'ok') return [];
  if (f === 'txn') return transactionTouches(operation, true);
  const value = taking.has(f) ? output : observedValue(operation);
  return value === undefined ? [] : [{ key, value }];
}

const taking: ReadonlySet<string> = new Set(['dequeue', 'drain']);
const adding: ReadonlySet<string> = new Set(['add', 'append', 'enqueue']);

/** Returns the values that an operation tried to write, even if it failed. */
export function writtenBy(operation: Operation): readonly Touch[] {
  const { f, key, input } = operation;
  if (f === 'txn') return transactionTouches(operation, false);
  const value = adding.has(f) ? input : attemptedValue(operation);
  return value === undefined ? [] : [{ key, value }];
}

const transactionTouches = (operation: Operation, reads: boolean): readonly Touch[] =>
  microsOf(operation).flatMap(({ f, key, value }) =>
    value !== undefined && (f === 'r') === reads ? [{ key, value }] : [],
  );

/**
 * Splits an observed value into the values that were written: the elements of a list, the value itself, or none for
 * null.
 */
export const elementsOf = (value: Value): readonly Value[] => (isList(value) ? value : value === null ? [] : [value]);
