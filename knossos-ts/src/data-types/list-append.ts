/**
 * Lists with appends and reads of the whole list, one list per key, and transactions over several. These are the
 * objects of Elle (Kingsbury & Alvaro 2020), because a read of such a list reveals the order of all earlier appends. A
 * read of null is a read of the empty list.
 */
import { reportsNoEffect } from '../history/answers.ts';
import type { Operation, Value } from '../history/operation.ts';
import { isList, sameValue, showValue, valueKey } from '../history/value.ts';
import {
  appended,
  cellsKey,
  describeTransaction,
  keysOf,
  microsOf,
  readTxn,
  showCells,
  stepTxn,
  withCell,
  type Cells,
  type Reading,
} from './cells.ts';
import { listLookahead, withoutUnseenAppends } from './list-outlook.ts';
import { failed, malformed, unknownFunction } from './malformed.ts';
import { Rejection, type DataType, type Words } from './data-type.ts';

/** `initial` is null or the initial list of every key. */
export const listAppend = (initial: Value): DataType<Cells> => {
  if (initial !== null && !isList(initial)) {
    throw new Error(`The initial value of a list must be a list; got ${showValue(initial)}`);
  }
  const valueAt = (cells: Cells, key: Value): Value => cells.get(valueKey(key))?.value ?? initial ?? [];
  const reading = { valueAt, agrees };
  return {
    name: 'list-append',
    init: new Map(),
    step: (cells, operation) => step(cells, operation, reading),
    key: cellsKey,
    reader: () => read,
    readOnly: (operation) =>
      operation.f === 'txn' ? microsOf(operation).every(({ f }) => f === 'r') : operation.f === 'read',
    total: (operation) =>
      operation.f === 'txn'
        ? microsOf(operation).every(({ f, value }) => f !== 'r' || value === undefined)
        : operation.f === 'append',
    relevant: withoutUnseenAppends,
    outlook: listLookahead,
    partsOf: keysOf,
    describe: showCells,
    words,
  };
};

/** Null ("not found") is the empty list. */
const agrees = (list: Value, seen: Value): boolean => sameValue(list, seen ?? []);

function step(cells: Cells, operation: Operation, reading: Reading): Cells | Rejection {
  const { f, type, key, input, output } = operation;
  if (f === 'txn') return stepTxn(cells, operation, reading);
  const current = reading.valueAt(cells, key);
  if (f === 'append') return withCell(cells, key, appended(operation, current, input));
  if (f !== 'read') throw unknownFunction(operation, 'A list', functions);
  if (type !== 'ok' || agrees(current, output)) return cells;
  return new Rejection(() => `the list is ${showValue(current)} here, and the read saw ${showValue(output)}`);
}

function read(operation: Operation): Operation {
  const { f, type, output } = operation;
  if (f === 'txn') return withLists(readTxn(operation));
  if (f !== 'append' && f !== 'read') throw unknownFunction(operation, 'A list', functions);
  if (type !== 'ok') return operation;
  if (f === 'append') return reportsNoEffect(output) ? failed(operation) : operation;
  if (output === null || isList(output)) return operation;
  throw malformed(operation, 'the result of a read', 'a list', output);
}

/** Some clients store a list as a string. Such results are rejected, because their format is unknown. */
function withLists(txn: Operation): Operation {
  if (txn.type !== 'ok') return txn;
  for (const { f, value = null } of microsOf(txn))
    if (f === 'r' && value !== null && !isList(value)) throw malformed(txn, 'the result of a read', 'a list', value);
  return txn;
}

const functions = 'append, read and txn';

const words: Words = {
  state: 'list',
  noun: ({ f, type, input, output }) => {
    if (f === 'txn') return 'transaction';
    return f === 'append' ? `append of ${showValue(input)}` : type === 'ok' ? `read of ${showValue(output)}` : 'read';
  },
  deed: (operation, on) => {
    if (operation.f === 'txn') return describeTransaction(operation) + on;
    return operation.f === 'append'
      ? `appended ${showValue(operation.input)}${on}`
      : `read ${showValue(operation.output)}${on}`;
  },
};
