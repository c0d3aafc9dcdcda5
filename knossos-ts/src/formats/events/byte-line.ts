/** Building blocks of the line scanners, which parse common EDN and JSON lines directly from bytes. */
import type { Value } from '../../history/operation.ts';
import type { JepsenMap } from './jepsen-events.ts';

const space = 32;
const quote = 34;
const zero = 48;
const backslash = 92;
const closeList = 93;
/** Numbers with more digits may not be exact as doubles. */
const maxDigits = 15;

/** Base class of the line scanners: consumes words, numbers and lists directly from the bytes of a line. */
export abstract class ByteLine {
  bytes: Buffer = Buffer.alloc(0);
  view: DataView = new DataView(new ArrayBuffer(0));
  at = 0;

  use(bytes: Buffer): void {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Consumes the word if it is next in the input. */
  take(expected: Word): boolean {
    const view = this.view;
    const at = this.at;
    if (
      view.getInt32(at, true) !== expected.first ||
      view.getInt32(at + expected.middleAt, true) !== expected.middle ||
      view.getInt32(at + expected.lastAt, true) !== expected.last
    )
      return false;
    this.at = at + expected.length;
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
   * Consumes the list that starts here. Lists of up to three items, the common case, are built with array literals to
   * save memory: an array that grows from empty reserves space for 17 items.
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

/** A fixed string of 4 to 12 ASCII characters, stored so that it can be compared with input four bytes at a time. */
export interface Word {
  readonly length: number;
  readonly first: number;
  readonly middle: number;
  readonly middleAt: number;
  readonly last: number;
  readonly lastAt: number;
}

export function word(text: string): Word {
  const bytes = Buffer.from(text);
  const { length } = bytes;
  const middleAt = Math.min(4, length - 4);
  const lastAt = length - 4;
  return {
    length,
    first: bytes.readInt32LE(0),
    middle: bytes.readInt32LE(middleAt),
    middleAt,
    last: bytes.readInt32LE(lastAt),
    lastAt,
  };
}

/** Returns the offset of the quote that closes the JSON or EDN string at `from`, or -1 if the line ends first. */
export function findStringEnd(bytes: Buffer, from: number): number {
  for (let at = from + 1; ; at++) {
    const byte = bytes[at] as number;
    if (byte === quote) return at;
    if (byte < space || (byte === backslash && (bytes[++at] as number) < space)) return -1;
  }
}

/** The cache has 2^`bits` slots, for texts of at most `maxLength` bytes. A collision evicts the earlier text. */
const bits = 12;
const maxLength = 64;
const slots = 2 ** bits;
/** A slot holds the length of its text, followed by the bytes in groups of four. */
const cellsPerSlot = 1 + maxLength / 4;

/**
 * Caches the parsed values of short byte strings, so that a function name or a repeated value is parsed only once.
 * Equal strings share one value, which must not be mutated.
 */
export class ValueCache {
  readonly #parse: (text: string) => Value | undefined;
  readonly #values: (Value | undefined)[] = Array<undefined>(slots).fill(undefined);
  readonly #cells = new Int32Array(slots * cellsPerSlot);

  /** `parse` returns undefined for text that it cannot handle. */
  constructor(parse: (text: string) => Value | undefined) {
    this.#parse = parse;
  }

  /**
   * Returns the parsed value of the bytes from `from` to `end`. The range must not be empty. Bytes are read four at a
   * time, so the line's buffer must have at least three more bytes after `end`.
   */
  get(line: ByteLine, from: number, end: number): Value | undefined {
    if (end - from > maxLength) return this.#parse(line.bytes.toString('utf8', from, end));
    const { view } = line;
    let hash = 0;
    for (let at = from; at < end; at += 4) hash = Math.imul(hash ^ groupAt(view, at, end), 0x9e3779b1);
    const slot = hash >>> (32 - bits);
    const cells = this.#cells;
    let cell = slot * cellsPerSlot;
    let isKnown = cells[cell] === end - from;
    for (let at = from; isKnown && at < end; at += 4) isKnown = cells[++cell] === groupAt(view, at, end);
    return isKnown ? this.#values[slot] : this.#fill(slot, line, from, end);
  }

  #fill(slot: number, { bytes, view }: ByteLine, from: number, end: number): Value | undefined {
    let cell = slot * cellsPerSlot;
    this.#cells[cell] = end - from;
    for (let at = from; at < end; at += 4) this.#cells[++cell] = groupAt(view, at, end);
    return (this.#values[slot] = this.#parse(bytes.toString('utf8', from, end)));
  }
}

/** Packs up to four bytes from `at`, stopping at `end`, into one integer. */
const groupAt = (view: DataView, at: number, end: number): number =>
  end - at < 4 ? view.getInt32(at, true) << (32 - 8 * (end - at)) : view.getInt32(at, true);

const names = ['process', 'type', 'f', 'value', 'index', 'time', 'key', 'error', 'node', 'result'] as const;
export const Field = { process: 0, type: 1, f: 2, index: 4, time: 5 } as const;
/** Bit mask of the required fields, which are the first four in `names`. */
const required = 0b1111;

/** Collects the fields of a Jepsen map from the bytes of a line, in any order and in either EDN or JSON. */
export class MapFields {
  readonly #words: readonly Word[];
  /** The order of the fields in the previous line. The next line is matched against this order first. */
  readonly #order: number[] = [];
  readonly #values: (Value | undefined)[] = names.map(() => undefined);
  #seen = 0;

  /** `written` returns the text that precedes a field's value in the file's notation (EDN or JSON). */
  constructor(written: (name: string) => string) {
    this.#words = names.map((name) => word(written(name)));
  }

  /**
   * Consumes the name of the field at the 0-based `position` in its map, and returns its index in `names`. Returns -1
   * if the name is unknown or repeated.
   */
  takeName(line: ByteLine, position: number): number {
    if (position === 0) this.#seen = 0;
    let field = this.#order[position] ?? 0;
    if (!line.take(this.#words[field] as Word)) field = this.#find(line, position);
    if (field < 0 || (this.#seen & (1 << field)) !== 0) return -1;
    this.#seen |= 1 << field;
    return field;
  }

  #find(line: ByteLine, position: number): number {
    const field = this.#words.findIndex((name) => line.take(name));
    if (field >= 0) this.#order[position] = field;
    return field;
  }

  set(field: number, value: Value): void {
    this.#values[field] = value;
  }

  /**
   * Returns the map, or undefined if a required field is missing. All maps have the same shape, which keeps property
   * access fast. The caller sets `line`.
   */
  map(): JepsenMap | undefined {
    if ((this.#seen & required) !== required) return undefined;
    const values = this.#values;
    return {
      line: 0,
      process: values[0],
      type: values[1],
      f: values[2],
      value: values[3],
      index: this.#optional(4),
      time: this.#optional(5),
      key: this.#optional(6),
      error: this.#optional(7),
      node: this.#optional(8),
      result: this.#optional(9),
    };
  }

  #optional(field: number): Value | undefined {
    return (this.#seen & (1 << field)) === 0 ? undefined : this.#values[field];
  }
}
