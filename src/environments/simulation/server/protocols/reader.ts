/** Feeds the writes of one direction of a connection to a parser. */
import type { Message, Parser } from './protocol.ts';

/** A parser receives at most this many bytes of one piece. The rest is skipped. */
export const maxPieceBytes: number = 2 ** 20;

/**
 * Whether a method of `Buffer` was asked for bytes that a piece does not have. Any other `RangeError`, such as a stack
 * overflow or an invalid width of an integer, is a bug in the parser.
 */
const isReadPastEnd = (error: unknown): boolean =>
  error instanceof RangeError &&
  'code' in error &&
  (error.code === 'ERR_BUFFER_OUT_OF_BOUNDS' ||
    (error.code === 'ERR_OUT_OF_RANGE' && error.message.includes('"offset"')));

export class Reader {
  readonly #parser: Parser;
  #step: ReturnType<Parser['next']>;
  /** The parts of the piece that the parser waits for, and their length including the skipped bytes. */
  #parts: Buffer[] = [];
  #length = 0;

  constructor(parser: Parser) {
    this.#parser = parser;
    this.#step = parser.next();
  }

  /** Returns the messages that this write completes, or null if the parser cannot read the connection any further. */
  read(bytes: Buffer): readonly Message[] | null {
    try {
      return this.#read(bytes);
    } catch (error) {
      if (isReadPastEnd(error)) return null;
      throw error;
    }
  }

  #read(bytes: Buffer): readonly Message[] | null {
    const messages: Message[] = [];
    for (let at = 0; this.#step.done !== true;) {
      const need = this.#step.value;
      if (typeof need === 'object') {
        messages.push(need);
        this.#step = this.#parser.next();
        continue;
      }
      if (typeof need === 'number' && !(need >= 0)) return null;
      if (at === bytes.length && need !== 0) return messages;
      const end =
        need === 'write'
          ? bytes.length
          : need === 'line'
            ? bytes.indexOf(10, at) + 1 || Infinity
            : at + need - this.#length;
      const part = bytes.subarray(at, end);
      if (this.#length < maxPieceBytes) this.#parts.push(part.subarray(0, maxPieceBytes - this.#length));
      this.#length += part.length;
      if (end > bytes.length) return messages;
      const piece = this.#parts.length === 1 ? (this.#parts[0] as Buffer) : Buffer.concat(this.#parts);
      at = end;
      this.#parts = [];
      this.#length = 0;
      this.#step = this.#parser.next(piece);
    }
    return null;
  }
}
