/** The input types of the list engine, and the conversion of a list's operations to that input. */
import type { DataType, Words } from '../../data-types/data-type.ts';
import type { Operation, Value } from '../../history/operation.ts';
import type { ListHistory, ListViolation } from './list-append.ts';
import { ListColumns } from './list-columns.ts';

/** The history of one list, with access to its operations. */
export interface ListSlice {
  readonly dataType: DataType<unknown>;
  readonly key: Value;
  /** The initial elements of the list. */
  readonly initial: readonly Value[];
  readonly history: ListHistory;
  readonly operation: (number: number) => Operation;
}

/** A violation whose operation numbers have been resolved to operations. */
export interface ResolvedViolation {
  readonly violation: ListViolation;
  /** The operation that the counterexample's sentence describes. */
  readonly offender: Operation;
  /** The other operation involved, if any. */
  readonly other: Operation | undefined;
  /** The longest read, if it is needed to establish the order. */
  readonly longest: Operation | undefined;
  /**
   * The read whose return makes the violation certain. Operations called after that return cannot affect the violation.
   */
  readonly last: Operation;
  readonly words: Words | undefined;
}

/** Converts the operations of one list to a slice. `dataType` must be list-append with the initial value `initial`. */
export function toListSlice(dataType: DataType<unknown>, initial: Value, history: readonly Operation[]): ListSlice {
  const columns = new ListColumns(history.length);
  for (const [number, { f, input, type, output }] of history.entries()) {
    columns.invoked(f, input);
    columns.completed(number, f, type, output);
  }
  const sorted = Float64Array.from(new Set(history.flatMap(({ called, returned }) => [called, returned]))).toSorted();
  const ranks = new Map(Array.from(sorted, (position, rank) => [position, rank]));
  const initialElements = (initial ?? []) as readonly Value[];
  return {
    dataType,
    key: history[0]?.key ?? null,
    initial: initialElements,
    operation: (number) => history[number] as Operation,
    history: {
      columns,
      called: Int32Array.from(history, ({ called }) => ranks.get(called) ?? 0),
      // The return position matters only for `ok` operations, so 0 serves as a placeholder for the others.
      returned: Int32Array.from(history, ({ type, returned }) => (type === 'ok' ? (ranks.get(returned) ?? 0) : 0)),
      members: Int32Array.from(history.keys()),
      initial: initialElements.map((value) => columns.codes.codeOf(value)),
    },
  };
}
