import type { HistoryEvent, Operation } from '../history/operation.ts';
import { EventColumns, type OperationReader, type Timing } from '../intake/event-columns.ts';
import type { Partition } from '../intake/key-column.ts';
import type { KeyHistory } from './key-history.ts';

/** The number of events read per step, which takes well under a millisecond. */
const perPiece = 2_000;

/** Reads a history in small steps. It pairs the events into operations, stores them in columns and groups them by key. */
export class Reading {
  readonly columns: EventColumns;
  /** Undefined if the history is an array. */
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
      columns.advance(perPiece);
      yield;
    }
    for (const event of this.#stream ?? []) {
      columns.add(event);
      if (columns.read % perPiece === 0) yield;
    }
    this.#partition = columns.keys.partition();
    yield;
  }

  /** The positions of each key's operations. Also available when only part of the history was read. */
  get partition(): Partition {
    this.#partition ??= this.columns.keys.partition();
    return this.#partition;
  }

  /** The history of each key, ordered by first invocation. */
  get keys(): readonly KeyHistory[] {
    this.#keys ??= this.columns.keys.keys.map((key, number) => {
      const { starts, members } = this.partition;
      const [start, end] = [starts[number] as number, starts[number + 1] as number];
      const slice: KeyHistory['slice'] = (from, to) => {
        const operations: Operation[] = [];
        for (let place = start + from; place < Math.min(start + to, end); place++) {
          operations.push(this.columns.operation(members === undefined ? place : (members[place] as number)));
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
