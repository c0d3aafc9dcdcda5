/** Reads the lines in a piece of bytes with a scanner that knows what most lines look like. */
import type { HistoryEvent } from '../history/operation.ts';
import { textOf } from './piece.ts';

/** `Found`: what it makes of a line. */
export interface LineScanner<Found extends object> {
  /** Where the last line that was read ended. */
  readonly at: number;
  /** Gets a `Buffer`, whose type is missing where the types of Node are not installed. */
  use(bytes: Uint8Array): void;
  /** Reads the line that begins at `from`. Returns undefined if it is not certain what the line says. */
  scan(from: number): Found | undefined;
}

/** The reader of a format, which gets every line: as the scanner found it, or as text. */
export interface LineReader<Found extends object> {
  /** Whether it is in the middle of an event, and needs the text. */
  readonly isInside: boolean;
  scanned(found: Found): HistoryEvent;
  read(text: string): Iterator<HistoryEvent>;
}

/** Scanners may compare this many bytes from the end of a line on. */
const slack = 32;
const newline = 10;

/** The events of a piece. It is no generator, which would take a third as long as scanning. */
export class ScannedLines<Found extends object> implements IterableIterator<HistoryEvent> {
  readonly #scanner: LineScanner<Found>;
  readonly #reader: LineReader<Found>;
  readonly #bytes: Buffer;
  /** The end of the lines that can be scanned. */
  readonly #end: number;
  #at = 0;
  /** The events of the last text that was left to the reader. */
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

  /** Leaves lines to the reader until there is an event. Undefined at the end of the piece. */
  #fromText(): HistoryEvent | undefined {
    const bytes = this.#bytes;
    for (;;) {
      if (this.#read === undefined) {
        const from = this.#at;
        if (from === bytes.length) return undefined;
        this.#at = from < this.#end ? bytes.indexOf(newline, from) + 1 : bytes.length;
        this.#read = this.#reader.read(textOf(bytes.subarray(from, this.#at)));
      }
      const next = this.#read.next();
      if (next.done !== true) return next.value;
      this.#read = undefined;
      const scanned = this.#scan();
      if (scanned !== undefined) return scanned;
    }
  }
}
