/**
 * A columnar representation of the operations of a run, for large lists and plots. The page unpacks its data into the
 * same columns, so code that reads them runs both in Node and in the browser.
 */
import { type Operation, type Value, printable } from 'knossos-ts';
import { findRejection, nameFunction } from '../../src/core/store-commands.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { formatOperation, clip, formatValue, formatKey, isTransaction } from '../wording.ts';
import { describeUnexplained, formatCommandOperation, maxCommandText } from './command-texts.ts';

/** Each column has one entry per operation, in invocation order. */
export interface OperationColumns {
  readonly length: number;
  /** The index of the invocation in the history. */
  readonly id: Float64Array;
  /** The invocation time, in seconds since the start of the run. */
  readonly invoked: Float64Array;
  /** Seconds until the operation completed or timed out, or Infinity if it did neither. */
  readonly latency: Float64Array;
  readonly process: Float64Array;
  readonly f: NamedColumn;
  /** The keys as reports display them, with '' for null. Distinct keys, such as 1 and "1", may have the same name. */
  readonly key: NamedColumn;
  /** The node that responded, or '' if it is unknown. */
  readonly node: NamedColumn;
  /** The outcome, as an index into `outcomes`. */
  readonly type: Uint8Array;
  /** A bit mask of `flags`. */
  readonly marked: Uint8Array;
  /** Formats the operation with its result: `write 42` or `cas 3→4 found 7`. */
  readonly text: (index: number) => string;
  /** Returns the error of a failed, indeterminate or rejected operation, or '' if there is none. */
  readonly error: (index: number) => string;
}

/** `names[index[i]]` is the name of operation i. */
export interface NamedColumn {
  readonly names: readonly string[];
  readonly index: Uint32Array;
}

export const outcomes = ['ok', 'fail', 'info'] as const;

/**
 * `rejected` is a command that the store has answered with an error, and `unexplained` is a race with a result that no
 * serial order gives. The outcome of both in the history is `ok`.
 */
export const flags = { impossible: 1, stale: 2, rejected: 4, unexplained: 8 } as const;

/** Whether a bit mask of `flags` marks an incorrect response. */
export const isAnomalous = (marked: number): boolean => (marked & (flags.impossible | flags.stale)) !== 0;

/**
 * The ids of the operations to highlight. `impossible` has those whose results violate a consistency model, and `stale`
 * has the reads that returned an overwritten value.
 */
export type Marks = Readonly<Record<'impossible' | 'stale', ReadonlySet<number>>>;

/**
 * Converts operations to columns. `operations` must be in invocation order, as returned by `pairOperations`, and
 * `errors` is keyed by operation id. Columns that the plots do not need are built on first access, to save memory in
 * long runs.
 */
export function toColumns(
  operations: readonly Operation[],
  marks: Marks,
  errors: ReadonlyMap<number, string> = new Map(),
  commandTexts?: RunReport['commandTexts'],
): OperationColumns {
  const { length } = operations;
  const invoked = new Float64Array(length);
  const latency = new Float64Array(length);
  const type = new Uint8Array(length);
  const marked = new Uint8Array(length);
  const f = new NamedColumnBuilder(length, plainName);
  let index = 0;
  for (const operation of operations) {
    const { id, invokedAt, completedAt } = operation;
    invoked[index] = invokedAt / 1e9;
    latency[index] = (completedAt - invokedAt) / 1e9;
    type[index] = outcomes.indexOf(operation.type);
    marked[index] =
      (marks.impossible.has(id) ? flags.impossible : 0) +
      (marks.stale.has(id) ? flags.stale : 0) +
      (findRejection(operation) === undefined ? 0 : flags.rejected) +
      (describeUnexplained(operation) === undefined ? 0 : flags.unexplained);
    f.add(nameFunction(operation.f));
    index++;
  }
  const id = numbers(operations, (one) => one.id);
  const process = numbers(operations, (one) => one.process);
  const key = named(
    operations,
    (one) => one.key,
    (value) => (value === null ? '' : formatKey(value)),
  );
  const node = named(operations, (one) => one.node ?? '', plainName);
  return {
    length,
    get id() {
      return id();
    },
    invoked,
    latency,
    get process() {
      return process();
    },
    f: f.column,
    get key() {
      return key();
    },
    get node() {
      return node();
    },
    type,
    marked,
    text(position) {
      const operation = operations[position] as Operation;
      const limit = isTransaction(operation) ? maxTransactionLength : maxValueLength;
      return formatCommandOperation(operation, commandTexts) ?? formatOperation(operation, limit);
    },
    error(position) {
      const operation = operations[position] as Operation;
      return clip(
        printable(errors.get(operation.id) ?? findRejection(operation) ?? describeUnexplained(operation) ?? ''),
        commandTexts === undefined ? 200 : maxCommandText,
      );
    },
  };
}

/** The maximum lengths in characters. A transaction gets more because it has several values. */
const maxValueLength = 40;
const maxTransactionLength = 300;

/** Formats the name of an operation type or a node for display. */
export const plainName = (name: string): string => clip(printable(name), 40);

/** Returns a function that computes a value on its first call and caches it. */
function lazy<T>(make: () => T): () => T {
  let made: T | undefined;
  return () => (made ??= make());
}

const numbers = (operations: readonly Operation[], numberOf: (operation: Operation) => number): (() => Float64Array) =>
  lazy(() => {
    const column = new Float64Array(operations.length);
    let index = 0;
    for (const operation of operations) column[index++] = numberOf(operation);
    return column;
  });

const named = <T extends Value>(
  operations: readonly Operation[],
  valueOf: (operation: Operation) => T,
  format: (value: T) => string,
): (() => NamedColumn) =>
  lazy(() => {
    const builder = new NamedColumnBuilder(operations.length, format);
    for (const operation of operations) builder.add(valueOf(operation));
    return builder.column;
  });

/** Builds a `NamedColumn`, numbering values in order of first appearance. */
class NamedColumnBuilder<T extends Value> {
  readonly #names: string[] = [];
  readonly #index: Uint32Array;
  readonly #nameOf: (value: T) => string;
  readonly #plain = new Map<Value, number>();
  readonly #composed = new Map<Value, number>();
  #length = 0;

  constructor(length: number, format: (value: T) => string) {
    this.#index = new Uint32Array(length);
    this.#nameOf = format;
  }

  add(value: T): void {
    const isComposed = typeof value === 'object' && value !== null;
    const identity = isComposed ? formatValue(value, Infinity) : value;
    const indexes = isComposed ? this.#composed : this.#plain;
    let position = indexes.get(identity);
    if (position === undefined) indexes.set(identity, (position = this.#names.push(this.#nameOf(value)) - 1));
    this.#index[this.#length++] = position;
  }

  get column(): NamedColumn {
    return { names: this.#names, index: this.#index };
  }
}
