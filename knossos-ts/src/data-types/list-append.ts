/**
 * A map of append-only lists. An operation appends to a list or reads a whole list, and transactions can span several
 * keys. Elle uses this data type (Kingsbury & Alvaro 2020), because each read reveals the order of all earlier appends.
 * A read of null counts as a read of the empty list.
 */
import { reportsNoEffect } from '../history/results.ts';
import type { Operation, Value } from '../history/operation.ts';
import { isList, sameValue, showValue, valueKey, type ValueKey } from '../history/value.ts';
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
  type Cell,
  type Micro,
} from './cells.ts';
import { Rejection, type DataType, type Words, type Lookahead } from './data-type.ts';
import { InvalidInitialValue, failed, malformed, unknownFunction } from './malformed.ts';

/** `initial` is null or the initial list of every key. */
export const listAppend = (initial: Value): DataType<Cells> => {
  if (initial !== null && !isList(initial)) {
    throw new InvalidInitialValue(`The initial value of a list must be a list; got ${showValue(initial)}`);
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

/** Whether a read's result matches the list. A result of null ("not found") matches the empty list. */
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

/**
 * Throws unless every read in the transaction returned a list or null. Some clients store a list as a string, but the
 * format of that string is unknown.
 */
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

/** The micro-operations of any operation, transactional or not. */
function toMicros(operation: Operation): readonly Micro[] {
  const { f, type, key, input, output } = operation;
  if (f === 'txn') return microsOf(operation);
  if (f === 'append') return [{ f, key, value: input }];
  return f === 'read' ? [{ f: 'r', key, value: type === 'ok' ? output : undefined }] : [];
}

/** A summary of all reads of one list. */
interface Seen {
  longest: readonly Value[];
  readonly elements: Set<ValueKey>;
}

/** Summarizes the reads by key. Returns undefined if a transaction overwrites a list, because lists may then shrink. */
function listsSeen(operations: readonly Operation[]): ReadonlyMap<ValueKey, Seen> | undefined {
  const lists = new Map<ValueKey, Seen>();
  for (const operation of operations) {
    for (const { f, key, value } of toMicros(operation)) {
      if (f === 'w') return undefined;
      if (f !== 'r' || !isList(value ?? null)) continue;
      const list = value as readonly Value[];
      const seen = lists.get(valueKey(key)) ?? { longest: [], elements: new Set() };
      lists.set(valueKey(key), seen);
      // Keep only the longest read in full. The search rejects any shorter read that is not a prefix of it.
      for (const element of list) seen.elements.add(valueKey(element));
      if (list.length > seen.longest.length) seen.longest = list;
    }
  }
  return lists;
}

const isSeen = (lists: ReadonlyMap<ValueKey, Seen>, { key, value = null }: Micro): boolean =>
  lists.get(valueKey(key))?.elements.has(valueKey(value)) === true;

/**
 * Drops indeterminate appends that no read observed. If such an append took effect, it came after all reads of its
 * list, so leaving it out changes no result. An indeterminate transaction is dropped if none of its appends was
 * observed.
 */
function withoutUnseenAppends(operations: readonly Operation[]): readonly Operation[] {
  if (!operations.some(({ type }) => type === 'info')) return operations;
  const lists = listsSeen(operations);
  if (lists === undefined) return operations;
  return operations.filter(
    (operation) =>
      operation.type !== 'info' || toMicros(operation).some((part) => part.f === 'append' && isSeen(lists, part)),
  );
}

/**
 * Returns the rules that prune the search for append-only lists. Every state of a list must be a prefix or an extension
 * of the longest list that was read. Without this rule, the search tries every order of concurrent appends, and can
 * reject a wrong order only at the next read.
 */
function listLookahead(operations: readonly Operation[]): Lookahead<Cells> | undefined {
  const lists = listsSeen(operations);
  if (lists === undefined) return undefined;
  const longestOf = (key: ValueKey): readonly Value[] => lists.get(key)?.longest ?? [];
  return {
    alike: (operation) => {
      const parts = toMicros(operation);
      if (parts.length === 0 || parts.some((part) => part.f !== 'append' || isSeen(lists, part))) return undefined;
      return `unobserved append to ${valueKey(parts.map(({ key }) => key))}`;
    },
    isViable: (cells) => [...cells].every(([key, { value }]) => agree(value, longestOf(key))),
    simplest: (cells) => {
      const long = [...cells].filter(([key, { value }]) => isList(value) && value.length > longestOf(key).length);
      if (long.length === 0) return cells;
      const simple = new Map<ValueKey, Cell>(cells);
      // No read sees the elements that extend beyond the longest read, so replace those elements with a single null.
      for (const [key, cell] of long) simple.set(key, { ...cell, value: [...longestOf(key), null] });
      return simple;
    },
  };
}

/** Whether one list is a prefix of the other. Compares from the end, where lists usually differ. */
function agree(list: Value, longest: readonly Value[]): boolean {
  if (!isList(list)) return false;
  for (let at = Math.min(list.length, longest.length) - 1; at >= 0; at--) {
    if (!sameValue(list[at] as Value, longest[at] as Value)) return false;
  }
  return true;
}
