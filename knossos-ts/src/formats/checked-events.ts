/** Iterates over the validated events of all pieces of a text. A generator would add a third to the scanning time. */
import type { HistoryEvent } from '../history/operation.ts';
import type { EventReader } from './format.ts';
import type { Piece } from './piece.ts';

export interface Pieces {
  /** Returns the next piece, or undefined after the last one. */
  next(): Piece | undefined;
  /** Called at the end, after an error, or when iteration stops early. */
  close(): void;
}

export class CheckedEvents implements IterableIterator<HistoryEvent> {
  readonly #reader: EventReader;
  readonly #pieces: Pieces;
  readonly #checked: (event: HistoryEvent) => HistoryEvent;
  #events: Iterator<HistoryEvent> = [].values();
  #isLast = false;

  constructor(reader: EventReader, pieces: Pieces, checked: (event: HistoryEvent) => HistoryEvent) {
    this.#reader = reader;
    this.#pieces = pieces;
    this.#checked = checked;
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): IteratorResult<HistoryEvent, undefined> {
    try {
      const next = this.#events.next();
      const event = next.done === true ? this.#firstOfNextPiece() : next.value;
      return { done: event === undefined, value: event && this.#checked(event) } as IteratorResult<
        HistoryEvent,
        undefined
      >;
    } catch (error) {
      this.return();
      throw error;
    }
  }

  return(): IteratorResult<HistoryEvent, undefined> {
    this.#isLast = true;
    this.#events = [].values();
    this.#pieces.close();
    return { done: true, value: undefined };
  }

  #firstOfNextPiece(): HistoryEvent | undefined {
    while (!this.#isLast) {
      const piece = this.#pieces.next();
      this.#isLast = piece === undefined;
      this.#events = (piece === undefined ? this.#reader.end() : this.#reader.push(piece))[Symbol.iterator]();
      const first = this.#events.next();
      if (first.done !== true) return first.value;
    }
    return this.return().value;
  }
}
