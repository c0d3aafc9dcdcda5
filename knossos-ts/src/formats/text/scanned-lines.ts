/** Reads the lines in a piece of bytes with a fast scanner, and falls back to the format's general reader. */
import type { HistoryEvent } from '../../history/operation.ts';
import { decodePiece } from '../piece.ts';

/** Parses common lines directly from bytes. `Found` is the result for one line. */
export interface LineScanner<Found extends object> {
  /** The offset after the last scanned line. */
  readonly at: number;
  /** Sets the bytes to scan. They must be a `Buffer`; the type avoids a dependency on Node's type definitions. */
  use(bytes: Uint8Array): void;
  /** Scans the line that starts at `from`. Returns undefined if the line needs the general reader. */
  scan(from: number): Found | undefined;
}

/** The general reader of a format. It receives every line, either already scanned or as text. */
export interface LineReader<Found extends object> {
  /** Whether the reader is in the middle of an event, and so needs the next line as text. */
  readonly isInside: boolean;
  scanned(found: Found): HistoryEvent;
  read(text: string): Iterator<HistoryEvent>;
}

/** Scanners may read up to this many bytes past the end of a line. */
const slack = 32;
const newline = 10;

/**
 * Iterates over the events of one piece. This is a class because a generator would make scanning take a third longer.
 */
export class ScannedLines<Found extends object> implements IterableIterator<HistoryEvent> {
  readonly #scanner: LineScanner<Found>;
  readonly #reader: LineReader<Found>;
  readonly #bytes: Buffer;
  /** The end of the lines that can be scanned. */
  readonly #end: number;
  #at = 0;
  /** The remaining events from the last text that was passed to the general reader. */
  #read: Iterator<HistoryEvent> | undefined;

  constructor(scanner: LineScanner<Found>, reader: LineReader<Found>, piece: Uint8Array) {
    const bytes = Buffer.from(piece.buffer, piece.byteOffset, piece.byteLength);
    this.#scanner = scanner;
    this.#reader = reader;
    this.#bytes = bytes;
    this.#end = bytes.length < slack ? 0 : bytes.lastIndexOf(newline, bytes.length - slack) + 1;
    scanner.use(bytes);
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): IteratorResult<HistoryEvent, undefined> {
    const value = (this.#read === undefined ? this.#scan() : undefined) ?? this.#fromText();
    return { done: value === undefined, value } as IteratorResult<HistoryEvent, undefined>;
  }

  #scan(): HistoryEvent | undefined {
    const found = this.#at < this.#end && !this.#reader.isInside ? this.#scanner.scan(this.#at) : undefined;
    if (found === undefined) return undefined;
    this.#at = this.#scanner.at;
    return this.#reader.scanned(found);
  }

  /** Passes lines to the general reader until one yields an event. Returns undefined at the end of the piece. */
  #fromText(): HistoryEvent | undefined {
    const bytes = this.#bytes;
    for (;;) {
      if (this.#read === undefined) {
        const from = this.#at;
        if (from === bytes.length) return undefined;
        this.#at = from < this.#end ? bytes.indexOf(newline, from) + 1 : bytes.length;
        this.#read = this.#reader.read(decodePiece(bytes.subarray(from, this.#at)));
      }
      const next = this.#read.next();
      if (next.done !== true) return next.value;
      this.#read = undefined;
      const scanned = this.#scan();
      if (scanned !== undefined) return scanned;
    }
  }
}
