/**
 * A write-ahead log that compacts itself. Every change of a node's durable state is a record, and recovery replays the
 * records through the same code. The host holds back a step's messages until its records are durable.
 */
import type { ProtocolEvent } from '../../src/protocol/protocol.ts';

/** The part of a node's effects that writes its log. */
export interface Disk<R> {
  persist(record: R): void;
  compact(records: readonly R[]): void;
  log?(text: string): void;
  report?(event: ProtocolEvent): void;
}

/** The in-memory state that is built by applying a log's records. */
export interface LoggedState<R> {
  /** Applies a record. Called when the record is written, and again when it is replayed during recovery. */
  apply(record: R): void;
  /** Returns records that rebuild the current state. */
  checkpoint(): readonly R[];
  /** Returns the number of records that `checkpoint` would return. Called for every record, so it must be cheap. */
  size(): number;
  /** Returns the length below which the log is not compacted. Default: `doubledLength(size())`. */
  minLength?(): number;
}

/**
 * Returns the log length below which a state of `size` records is not compacted. A large log must roughly double
 * between compactions, or a long run would spend most of its time compacting.
 */
export const doubledLength = (size: number): number => 2 * size - 1_000;

export class CompactingLog<R> {
  readonly #state: LoggedState<R>;
  readonly #compactEvery: number;
  #length = 0;

  /**
   * Recovers the state by replaying `records`. The log is compacted whenever it contains `compactEvery` obsolete
   * records.
   */
  constructor(state: LoggedState<R>, compactEvery: number, records: Iterable<R>) {
    this.#state = state;
    this.#compactEvery = compactEvery;
    for (const record of records) {
      state.apply(record);
      this.#length++;
    }
  }

  /** Applies and persists a record. Returns the new log if this has triggered a compaction, and otherwise null. */
  write(record: R, disk: Disk<R>): readonly R[] | null {
    this.#state.apply(record);
    disk.persist(record);
    this.#length++;
    const size = this.#state.size();
    const minLength = this.#state.minLength?.() ?? doubledLength(size);
    if (this.#length < Math.max(size + this.#compactEvery, minLength)) return null;
    const records = this.#state.checkpoint();
    disk.compact(records);
    this.#length = records.length;
    return records;
  }
}
