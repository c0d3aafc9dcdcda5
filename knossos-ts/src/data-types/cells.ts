/**
 * Maps from keys to values, and transactions over them. An operation on a single key names that key. A transaction has
 * key null, and its value is a list of micro-operations, also called parts: `["r", key, value]`, `["w", key, value]`
 * and `["append", key, value]`. This is the format of Elle and Knossos; `read` and `write` are also accepted. A
 * transaction is atomic, and each micro-operation sees the effects of the earlier ones.
 */
import { partsIn, tookEffect } from '../history/results.ts';
import type { Operation, Value } from '../history/operation.ts';
import { abridged, isList, sameValue, showKey, showValue, valueKey, type ValueKey } from '../history/value.ts';
import { failed, malformed } from './malformed.ts';
import { Rejection } from './data-type.ts';

/** The state of all keys. A key that is absent from the map has its initial value. */
export type Cells = ReadonlyMap<ValueKey, Cell>;

export interface Cell {
  readonly key: Value;
  readonly value: Value;
}

export interface Micro {
  readonly f: 'r' | 'w' | 'append';
  readonly key: Value;
  /** The value that was written or read. Undefined for a read whose result is unknown. */
  readonly value: Value | undefined;
}

/** The micro-operations of a `txn`, including the results of its reads. @throws Error when they are malformed. */
export function microsOf(operation: Operation): readonly Micro[] {
  const known = parsed.get(operation);
  if (known !== undefined) return known;
  const { type, input, output } = operation;
  const reported = type === 'ok' ? partsIn(output) : undefined;
  const micros = parseMicros(operation, reported ?? input, reported !== undefined);
  // The result must list the same micro-operations as the input. If a write were missing from the result, the check
  // would ignore it although it took effect.
  if (reported !== undefined && isList(input) && !isSame(parseMicros(operation, input, false), micros))
    throw malformed(
      operation,
      'the result of a txn',
      'the invoked parts in order, with the results of their reads',
      output,
    );
  if (type === 'ok' && reported === undefined && micros.some(({ f }) => f === 'r'))
    throw malformed(operation, 'a txn', 'a list with the results of its reads', output);
  parsed.set(operation, micros);
  return micros;
}

function parseMicros(operation: Operation, parts: Value, isResult: boolean): readonly Micro[] {
  if (!isList(parts)) throw malformed(operation, 'a txn', 'a list of [function, key, value]', parts);
  return parts.map((part): Micro => {
    if (!isList(part) || part.length !== 3)
      throw malformed(operation, 'a part of a txn', '[function, key, value]', part);
    const [name, key = null, value = null] = part;
    const f = partFunction(name ?? null);
    if (f === undefined) throw malformed(operation, 'the function of a part of a txn', 'r, w or append', name ?? null);
    return { f, key, value: f === 'r' && !isResult ? undefined : value };
  });
}

/** Whether two transactions have the same parts, ignoring the results of reads. */
const isSame = (requested: readonly Micro[], reported: readonly Micro[]): boolean =>
  requested.length === reported.length &&
  requested.every(({ f, key, value = null }, index) => {
    const other = reported[index];
    return f === other?.f && sameValue(key, other.key) && (f === 'r' || sameValue(value, other.value ?? null));
  });

/**
 * Converts the recorded result of a transaction to a list of micro-operations, or to a `fail` if the transaction did
 * not commit.
 * @throws Error when the result is malformed.
 */
export function readTxn(operation: Operation): Operation {
  const { type, input, output } = operation;
  if (type === 'ok' && !isList(output) && tookEffect(output, 'committed') === false) return failed(operation);
  microsOf(operation);
  const parts = partsIn(output);
  return type !== 'ok' || parts === output ? operation : { ...operation, output: parts ?? input };
}

const parsed = new WeakMap<Operation, readonly Micro[]>();

/** Micro-operation functions by name, with and without the colon of an EDN keyword. */
const functions: ReadonlyMap<Value, Micro['f']> = new Map<Value, Micro['f']>(
  (
    [
      ['r', 'r'],
      ['read', 'r'],
      ['w', 'w'],
      ['write', 'w'],
      ['append', 'append'],
    ] as const
  ).flatMap(([name, f]) => [[name, f] as const, [`:${name}`, f] as const]),
);

/** Returns the canonical function for the name of a micro-operation, or undefined if the name is unknown. */
export const partFunction = (name: Value): Micro['f'] | undefined => functions.get(name);

/** The keys that the operation touches, without duplicates. */
export function keysOf(operation: Operation): readonly Value[] {
  if (operation.f !== 'txn') return [operation.key];
  const { input } = operation;
  // A malformed operation is reported later, when it is checked, so it does not matter which key it gets here.
  const keys = isList(input) ? input.map((part) => (isList(part) ? (part[1] ?? null) : null)) : [null];
  return [...new Map(keys.map((key) => [valueKey(key), key])).values()];
}

export const withCell = (cells: Cells, key: Value, value: Value): Cells =>
  new Map(cells).set(valueKey(key), { key, value });

/**
 * Defines how a transaction reads: `valueAt` returns the value of a key, even if the key was never written, and
 * `agrees` tests whether a read's result matches that value.
 */
export interface Reading {
  readonly valueAt: (cells: Cells, key: Value) => Value;
  readonly agrees: (value: Value, seen: Value) => boolean;
}

export function stepTxn(cells: Cells, operation: Operation, { valueAt, agrees }: Reading): Cells | Rejection {
  let state = cells;
  for (const { f, key, value } of microsOf(operation)) {
    const current = valueAt(state, key);
    if (f === 'w') state = withCell(state, key, value ?? null);
    else if (f === 'append') state = withCell(state, key, appended(operation, current, value ?? null));
    else if (value !== undefined && !agrees(current, value)) {
      return new Rejection(
        () => `key ${showKey(key)} is ${showValue(current)} here, and the transaction read ${showValue(value)}`,
      );
    }
  }
  return state;
}

export function appended(operation: Operation, current: Value, value: Value): Value {
  if (current === null) return [value];
  if (isList(current)) return [...current, value];
  throw malformed(operation, 'the target of an append', 'a list', current);
}

/**
 * Returns a string that identifies the state. String keys are quoted, so that different states never produce the same
 * string.
 */
export function cellsKey(cells: Cells): ValueKey {
  const parts = [...cells].map(
    ([key, { value }]) => `${typeof key === 'string' ? JSON.stringify(key) : key}=${valueKey([value])}`,
  );
  return parts.toSorted().join(';');
}

export const showCells = (cells: Cells): string =>
  cells.size === 0
    ? 'unchanged'
    : abridged([...cells.values()], ({ key, value }) => `${showKey(key)}: ${showValue(value)}`);

/** Describes a transaction, for example `read 3 from x, wrote 4 to y`. */
export const describeTransaction = (operation: Operation): string =>
  abridged(microsOf(operation), ({ f, key, value }) => {
    const shown = showValue(value ?? null);
    if (f === 'w') return `wrote ${shown} to ${showKey(key)}`;
    if (f === 'append') return `appended ${shown} to ${showKey(key)}`;
    return value === undefined ? `read ${showKey(key)}` : `read ${shown} from ${showKey(key)}`;
  });
