/** Lists the values that an operation observed or tried to write. Works for all data types. */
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
 * Returns the individual values in a read's result: the elements of a list, nothing for null, and otherwise the value
 * itself.
 */
export const elementsOf = (value: Value): readonly Value[] => (isList(value) ? value : value === null ? [] : [value]);
