/** Splits a text that arrives in pieces into lines. A line ends with LF or CR LF. A byte order mark is removed. */
import { HistoryError, lineError } from '../../history/history-error.ts';
import { maxEventLength } from '../format.ts';
import { decodePiece, type Piece } from '../piece.ts';

export class TextLines {
  /** The 1-based number of the last line. */
  number = 0;
  #rest = '';

  /** Whether the last piece ended in the middle of a line. */
  get isInLine(): boolean {
    return this.#rest !== '';
  }

  *push(text: Piece): Generator<string> {
    const piece = decodePiece(text);
    let start = 0;
    for (let end = piece.indexOf('\n'); end !== -1; end = piece.indexOf('\n', start)) {
      const line = this.#rest + piece.slice(start, end);
      this.#rest = '';
      start = end + 1;
      yield this.#next(line.endsWith('\r') ? line.slice(0, -1) : line);
    }
    this.#rest += piece.slice(start);
    if (this.#rest.length > maxEventLength) throw tooLong(this.number + 1);
  }

  /** Returns the text after the last newline, or undefined if there is none. */
  end(): string | undefined {
    const line = this.#rest === '' ? '' : this.#next(this.#rest);
    return line === '' ? undefined : line;
  }

  #next(line: string): string {
    this.number++;
    return this.number === 1 ? stripBom(line) : line;
  }
}

/** Removes the byte order mark that some editors put at the start of a file. */
export const stripBom = (text: string): string => (text.startsWith('\uFEFF') ? text.slice(1) : text);

export const tooLong = (line: number): HistoryError =>
  lineError(line, `expected an event of at most ${maxEventLength} characters, found a longer one; is this a history?`);
