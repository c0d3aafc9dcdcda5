/**
 * An append-only history of any length. A short history is an array of events. A long one is stored in columns, which
 * take about 25 bytes per event instead of 150, and can still be read like an array.
 */
import { LongHistory } from './long-history.ts';
import type { HistoryEvent } from '../history/operation.ts';

/** Histories up to this length stay as objects, which are faster to write and read. */
const defaultMaxUnpacked = 100_000;

export class RecordedHistory {
  readonly #maxUnpacked: number;
  #unpacked: HistoryEvent[] | undefined = [];
  #long: LongHistory | undefined;
  #events: readonly HistoryEvent[] | undefined;

  /** `maxUnpacked` is the number of events above which the history switches to columns. */
  constructor(maxUnpacked: number = defaultMaxUnpacked) {
    this.#maxUnpacked = maxUnpacked;
  }

  /** Appends an event. @throws HistoryError when a long history is not well-formed. */
  add(event: HistoryEvent): void {
    if (this.#unpacked !== undefined) {
      this.#unpacked.push(event);
      if (this.#unpacked.length > this.#maxUnpacked) this.#pack(this.#unpacked);
    } else this.#long?.add(event);
  }

  get length(): number {
    return this.#unpacked?.length ?? this.#long?.length ?? 0;
  }

  /** All events so far. The array must not be changed. */
  get events(): readonly HistoryEvent[] {
    if (this.#long === undefined) return this.#unpacked ?? [];
    if (this.#events?.length !== this.#long.length) this.#events = this.#long.events;
    return this.#events;
  }

  #pack(events: readonly HistoryEvent[]): void {
    const long = new LongHistory();
    for (const event of events) long.add(event);
    this.#long = long;
    this.#unpacked = undefined;
  }
}
