/** A register slice is the range of the columns that holds the operations of one key. */
import type { DataType } from '../../data-types/data-type.ts';
import { attemptedValue, expectedValue } from '../../data-types/register-values.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { sameValue } from '../../history/value.ts';
import { bytesOf, cellsOf } from '../../intake/columns.ts';
import type { Partition } from '../../intake/key-column.ts';
import { RegisterColumns, type RegisterFunctions } from './register-columns.ts';

export interface RegisterSlice {
  readonly dataType: DataType<Value>;
  readonly key: Value;
  readonly operations: GroupedColumns;
  readonly from: number;
  readonly to: number;
  /** Returns the operation with this number as an object. */
  readonly operation: (number: number) => Operation;
  /** The code of a value in the columns. */
  readonly codeOf: (value: Value) => number;
}

/** The operation at an index of the columns. */
export const operationAt = ({ operations, operation }: RegisterSlice, index: number): Operation =>
  operation(operations.source === undefined ? index : (operations.source[index] as number));

/**
 * Returns the value that an operation expects and the value that it tries to write. Both are undefined if the operation
 * cannot change the register.
 */
export function attemptOf(operation: Operation): {
  readonly expected: Value | undefined;
  readonly attempted: Value | undefined;
} {
  const expected = expectedValue(operation);
  const attempted = attemptedValue(operation);
  const isIdle = attempted === undefined || (expected !== undefined && sameValue(expected, attempted));
  return isIdle ? { expected: undefined, attempted: undefined } : { expected, attempted };
}

/** Memoizes the operation objects, because operations are compared by identity. */
export function memoizeOperations(slice: RegisterSlice): RegisterSlice {
  const cache = new Map<number, Operation>();
  const operation = (number: number): Operation => {
    const known = cache.get(number) ?? slice.operation(number);
    cache.set(number, known);
    return known;
  };
  return { ...slice, operation };
}

// The columns of all registers, grouped by key. Reading one key at a time from time-ordered columns would cost about
// five cache misses per operation, so the columns are reordered once up front.

/**
 * Columns in which each key's operations are contiguous and in invocation order. Key k occupies the index range
 * [`starts[k]`, `starts[k + 1]`), where `starts` belongs to the `Partition`.
 */
export interface GroupedColumns {
  readonly called: Int32Array;
  /** The position at which each operation returned. Meaningless for operations that did not return. */
  readonly returned: Int32Array;
  readonly observed: Int32Array;
  readonly produced: Int32Array;
  readonly kind: Uint8Array;
  /** The original number of each operation. Undefined if the columns were not reordered. */
  readonly source: Int32Array | undefined;
}

export function groupColumns(
  columns: RegisterColumns,
  positions: Pick<GroupedColumns, 'called' | 'returned'>,
  { members, indices }: Partition,
): GroupedColumns {
  const { observed, produced, kind } = columns;
  const { called, returned } = positions;
  const all = { called, returned, observed: observed.all, produced: produced.all, kind: kind.all };
  if (members === undefined) return { ...all, source: undefined };
  const move = <Cells extends Int32Array | Uint8Array>(cells: Cells, to: Cells): Cells => {
    for (let operation = 0; operation < cells.length; operation++) {
      to[indices[operation] as number] = cells[operation] as number;
    }
    return to;
  };
  const moved = (cells: Int32Array): Int32Array => move(cells, cellsOf(cells.length));
  return {
    called: moved(all.called),
    returned: moved(all.returned),
    observed: moved(all.observed),
    produced: moved(all.produced),
    kind: move(all.kind, bytesOf(all.kind.length)),
    source: members,
  };
}

/** Converts the operations of one register to a slice. Also returns the code of the data type's initial value. */
export function toRegisterSlice(
  dataType: DataType<Value>,
  functions: RegisterFunctions,
  history: readonly Operation[],
): { readonly slice: RegisterSlice; readonly initial: number } {
  const columns = new RegisterColumns(functions, history.length);
  for (const [number, { f, input, type, output }] of history.entries()) {
    columns.invoked(f, input);
    columns.completed(number, f, type, output);
  }
  const ranks = ranksOf(history.flatMap(({ called, returned }) => [called, returned]));
  const rank = (position: number): number => ranks.get(position) ?? 0;
  const operations: GroupedColumns = {
    called: Int32Array.from(history, ({ called }) => rank(called)),
    // The return position matters only for `ok` operations, so 0 serves as a placeholder for the others.
    returned: Int32Array.from(history, ({ type, returned }) => (type === 'ok' ? rank(returned) : 0)),
    observed: columns.observed.all,
    produced: columns.produced.all,
    kind: columns.kind.all,
    source: undefined,
  };
  const key = history[0]?.key ?? null;
  const operation = (number: number): Operation => history[number] as Operation;
  const codeOf = (value: Value): number => columns.codes.codeOf(value);
  return {
    slice: { dataType, key, operations, from: 0, to: history.length, operation, codeOf },
    initial: codeOf(dataType.init),
  };
}

/** Maps each position to its rank in ascending order. Equal positions get the same rank. */
function ranksOf(positions: readonly number[]): Map<number, number> {
  const sorted = Float64Array.from(new Set(positions)).toSorted();
  return new Map(Array.from(sorted, (position, rank) => [position, rank]));
}
