/**
 * Provides access to the operations of each key. Operation objects are created on demand, because most keys can be
 * checked directly from the columns.
 */
import type { Operation, Value, HistoryEvent } from '../history/operation.ts';
import { valueKey } from '../history/value.ts';
import { EventColumns, type OperationReader, type Timing } from '../intake/event-columns.ts';
import type { Partition } from '../intake/key-column.ts';
import type { TransactionColumns, KeyGroup } from '../transactions/isolation/transaction-columns.ts';

export interface KeyHistory {
  readonly key: Value;
  /** Number of operations. */
  readonly size: number;
  /** The operations from position `from` up to but not including `to`, ordered by invocation. */
  slice(from: number, to: number): readonly Operation[];
  /**
   * Returns all operations on the given keys, and possibly other operations. This method exists only on the history of
   * a group of keys. If it is absent, callers use all operations.
   */
  on?(keys: readonly Value[]): readonly Operation[];
}

export const operationsOf = (history: KeyHistory): readonly Operation[] => history.slice(0, history.size);

export const keyHistoryFromArray = (key: Value, operations: readonly Operation[]): KeyHistory => ({
  key,
  size: operations.length,
  slice: (from, to) => operations.slice(from, to),
});

/** Returns the history of a group of keys. `columns` and `parts` cover the whole history. */
export const keyHistoryFromColumns = (
  columns: EventColumns,
  parts: TransactionColumns,
  { key, transactions }: KeyGroup,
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

/** The number of events to read between two yields. Reading them takes well under a millisecond. */
const eventsPerStep = 2_000;

/**
 * Reads a history in small steps. The loader pairs events into operations, stores the operations in columns and groups
 * them by key.
 */
export class HistoryLoader {
  readonly columns: EventColumns;
  /** The stream of events to read. Undefined if the history is an array. */
  readonly #stream: Iterable<HistoryEvent> | undefined;
  #partition: Partition | undefined;
  #keys: readonly KeyHistory[] | undefined;

  /**
   * `history` is undefined if the caller adds events to the columns itself. `reader` sees each operation as it is read.
   */
  constructor(history: Iterable<HistoryEvent> | undefined, timing: Timing, reader?: OperationReader) {
    const events = Array.isArray(history) ? (history as readonly HistoryEvent[]) : undefined;
    this.#stream = events === undefined ? history : undefined;
    this.columns = new EventColumns(events, timing, reader);
  }

  /**
   * Reads the history, and yields after each step.
   * @throws HistoryError as `pairOperations` does.
   */
  *pieces(): Generator<void> {
    const { columns } = this;
    while (columns.hasMore) {
      columns.advance(eventsPerStep);
      yield;
    }
    for (const event of this.#stream ?? []) {
      columns.add(event);
      if (columns.read % eventsPerStep === 0) yield;
    }
    this.#partition = columns.keys.partition();
    yield;
  }

  /** The operation numbers, grouped by key. Also available when only part of the history was read. */
  get partition(): Partition {
    this.#partition ??= this.columns.keys.partition();
    return this.#partition;
  }

  /** The history of each key, ordered by first invocation. */
  get keys(): readonly KeyHistory[] {
    this.#keys ??= this.columns.keys.keys.map((key, number) => {
      const { starts, members } = this.partition;
      const start = starts[number] as number;
      const end = starts[number + 1] as number;
      const slice: KeyHistory['slice'] = (from, to) => {
        const operations: Operation[] = [];
        for (let index = start + from; index < Math.min(start + to, end); index++) {
          operations.push(this.columns.operation(members === undefined ? index : (members[index] as number)));
        }
        return operations;
      };
      return { key, size: end - start, slice };
    });
    return this.#keys;
  }

  get events(): number {
    return this.columns.read;
  }
}
