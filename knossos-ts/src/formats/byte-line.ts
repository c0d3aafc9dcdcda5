/** Base class of the line scanners: consumes words, numbers and lists directly from the bytes of a line. */
import type { Value } from '../history/operation.ts';
import type { Word } from './word.ts';

const [zero, closeList] = [48, 93] as const;
/** Numbers with more digits may not be exact as doubles. */
const maxDigits = 15;

export abstract class ByteLine {
  bytes: Buffer = Buffer.alloc(0);
  view: DataView = new DataView(new ArrayBuffer(0));
  at = 0;

  use(bytes: Buffer): void {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Consumes the word if it is next in the input. */
  take(word: Word): boolean {
    const view = this.view;
    const at = this.at;
    if (
      view.getInt32(at, true) !== word.first ||
      view.getInt32(at + word.middleAt, true) !== word.middle ||
      view.getInt32(at + word.lastAt, true) !== word.last
    )
      return false;
    this.at = at + word.length;
    return true;
  }

  /** Consumes the byte if it is next in the input. */
  takeByte(byte: number): boolean {
    if (this.bytes[this.at] !== byte) return false;
    this.at++;
    return true;
  }

  /**
   * Consumes digits and returns the non-negative integer that they spell. Returns -1 if there are no digits, too many,
   * or a leading zero. The caller must check what follows, such as a decimal point.
   */
  takeNumber(): number {
    const bytes = this.bytes;
    const from = this.at;
    let at = from;
    let number = 0;
    let digit = (bytes[at] as number) - zero;
    while (digit >= 0 && digit <= 9) {
      number = number * 10 + digit;
      digit = (bytes[++at] as number) - zero;
    }
    this.at = at;
    return at === from || at > from + maxDigits || (bytes[from] === zero && at > from + 1) ? -1 : number;
  }

  /**
   * Consumes a value whose lists nest at most `left` deep. Returns undefined if the scanner cannot parse it reliably.
   */
  protected abstract takeValue(left: number): Value | undefined;
  /** Consumes a list separator and the item after it. */
  protected abstract takeNextItem(left: number): Value | undefined;

  /**
   * Consumes the list that starts here. Most lists have at most three items, so those cases use array literals: an
   * array that grows from empty reserves space for 17.
   */
  protected takeList(left: number): Value | undefined {
    this.at++;
    if (this.takeByte(closeList)) return [];
    const first = this.takeValue(left - 1);
    if (first === undefined) return undefined;
    if (this.takeByte(closeList)) return [first];
    const second = this.takeNextItem(left - 1);
    if (second === undefined) return undefined;
    if (this.takeByte(closeList)) return [first, second];
    const third = this.takeNextItem(left - 1);
    if (third === undefined) return undefined;
    const items = [first, second, third];
    while (!this.takeByte(closeList)) {
      const item = this.takeNextItem(left - 1);
      if (item === undefined) return undefined;
      items.push(item);
    }
    return items;
  }
}
