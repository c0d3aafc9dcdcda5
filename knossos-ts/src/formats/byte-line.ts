/** Steps over what most lines of a history consist of, in the bytes of a text. */
import type { Value } from '../history/operation.ts';
import type { Word } from './word.ts';

const [zero, closeList] = [48, 93] as const;
/** Longer numbers may not be exact. */
const mostDigits = 15;

export abstract class ByteLine {
  bytes: Buffer = Buffer.alloc(0);
  view: DataView = new DataView(new ArrayBuffer(0));
  at = 0;

  use(bytes: Buffer): void {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Steps over the word if it stands here. */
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

  /** Steps over the byte if it stands here. */
  takeByte(byte: number): boolean {
    if (this.bytes[this.at] !== byte) return false;
    this.at++;
    return true;
  }

  /**
   * Steps over digits and returns their number, from 0. Returns -1 if there are none, too many, or a needless zero. More
   * of the number may follow, for example a point.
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
    return at === from || at > from + mostDigits || (bytes[from] === zero && at > from + 1) ? -1 : number;
  }

  /** Steps over a value, in which lists may be nested `left` deep. Returns undefined if it is not certain. */
  protected abstract takeValue(left: number): Value | undefined;
  /** Steps over what separates two items of a list, and over the second one. */
  protected abstract takeNextItem(left: number): Value | undefined;

  /**
   * Steps over the list that begins here. Most lists have up to three items, and are written out: an array that grows
   * from nothing takes room for 17.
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
