/**
 * A map of registers. Each key supports the usual register operations, and transactions can span several keys. Keys
 * that no transaction connects are checked separately (`partsOf`). Knossos calls this data type a multi-register.
 */
import type { Operation, Value } from '../history/operation.ts';
import { isList, sameValue, valueKey } from '../history/value.ts';
import {
  cellsKey,
  describeTransaction,
  keysOf,
  microsOf,
  readTxn,
  showCells,
  stepTxn,
  withCell,
  type Cells,
} from './cells.ts';
import { Rejection, type DataType, type Words } from './data-type.ts';
import { isPlainWrite, isReadOnly, registerDataType } from './register.ts';

/**
 * `initial` is the initial value of every key. If `initial` is an object, it maps keys to their initial values, and all
 * other keys start as null.
 */
export const keyValue = (initial: Value): DataType<Cells> => {
  const of = initialOf(initial);
  const one = registerDataType('key-value', null, ['read', 'write', 'delete', 'cas', 'insert']);
  const valueAt = (cells: Cells, key: Value): Value => {
    const cell = cells.get(valueKey(key));
    return cell === undefined ? of(key) : cell.value;
  };
  const reading = { valueAt, agrees: sameValue };
  return {
    name: 'key-value',
    init: new Map(),
    step: (cells, operation) => {
      if (operation.f === 'txn') return stepTxn(cells, operation, reading);
      const next = one.step(valueAt(cells, operation.key), operation);
      if (next instanceof Rejection) return next;
      return readOnly(operation) ? cells : withCell(cells, operation.key, next);
    },
    key: cellsKey,
    reader: (history) => {
      const read = one.reader?.(history);
      return (operation) => (operation.f === 'txn' ? readTxn(operation) : (read?.(operation) ?? operation));
    },
    readOnly,
    total: isTotal,
    partsOf: keysOf,
    narrowed: (operations) => narrowed(operations, of),
    describe: showCells,
    words,
  };
};

/** Returns a function that looks up the initial value of a key. */
export function initialOf(initial: Value): (key: Value) => Value {
  if (typeof initial !== 'object' || initial === null || isList(initial)) return () => initial;
  const named = new Map(Object.entries(initial));
  return (key) => (typeof key === 'object' ? null : (named.get(String(key)) ?? null));
}

/** Narrows the map to a register if all operations use the same key. */
function narrowed(operations: readonly Operation[], of: (key: Value) => Value): DataType<unknown> | undefined {
  const [first] = operations;
  if (first === undefined) return undefined;
  const key = valueKey(first.key);
  if (operations.some((operation) => operation.f === 'txn' || valueKey(operation.key) !== key)) return undefined;
  return registerDataType('key-value', of(first.key), ['read', 'write', 'delete', 'cas', 'insert']);
}

const readOnly = (operation: Operation): boolean =>
  operation.f === 'txn' ? microsOf(operation).every(({ f }) => f === 'r') : isReadOnly(operation);

const isTotal = (operation: Operation): boolean =>
  operation.f === 'txn'
    ? microsOf(operation).every(({ f, value }) => f === 'w' || value === undefined)
    : isPlainWrite(operation);

const words: Words = {
  state: 'map',
  noun: ({ f }) => (f === 'txn' ? 'transaction' : f),
  deed: (operation, on) => (operation.f === 'txn' ? describeTransaction(operation) + on : `called ${operation.f}${on}`),
};
