/**
 * Caches the parsed values of short byte strings, so that a function name or a repeated value is parsed only once.
 * Equal strings share one value, which must not be mutated.
 */
import type { Value } from '../history/operation.ts';

/** The cache has 2^`bits` slots, for texts of at most `maxLength` bytes. A collision evicts the earlier text. */
const [bits, maxLength] = [12, 64];
const slots = 2 ** bits;
/** A slot holds the length of its text, followed by the bytes in groups of four. */
const cellsPerSlot = 1 + maxLength / 4;

export class ValueCache {
  readonly #parse: (text: string) => Value | undefined;
  readonly #values: (Value | undefined)[] = Array.from({ length: slots }, () => undefined);
  readonly #cells = new Int32Array(slots * cellsPerSlot);

  /** `parse` returns undefined for text that it cannot handle. */
  constructor(parse: (text: string) => Value | undefined) {
    this.#parse = parse;
  }

  /**
   * Returns the value of the bytes from `from` to `end`. The range must not be empty, and three more bytes must follow.
   */
  get(view: DataView, from: number, end: number): Value | undefined {
    if (end - from > maxLength) return this.#parse(textIn(view, from, end));
    let hash = 0;
    for (let at = from; at < end; at += 4) hash = Math.imul(hash ^ groupAt(view, at, end), 0x9e3779b1);
    const slot = hash >>> (32 - bits);
    const cells = this.#cells;
    let cell = slot * cellsPerSlot;
    let isKnown = cells[cell] === end - from;
    for (let at = from; isKnown && at < end; at += 4) isKnown = cells[++cell] === groupAt(view, at, end);
    return isKnown ? this.#values[slot] : this.#fill(slot, view, from, end);
  }

  #fill(slot: number, view: DataView, from: number, end: number): Value | undefined {
    let cell = slot * cellsPerSlot;
    this.#cells[cell] = end - from;
    for (let at = from; at < end; at += 4) this.#cells[++cell] = groupAt(view, at, end);
    return (this.#values[slot] = this.#parse(textIn(view, from, end)));
  }
}

/** Packs up to four bytes from `at`, stopping at `end`, into one integer. */
const groupAt = (view: DataView, at: number, end: number): number =>
  end - at < 4 ? view.getInt32(at, true) << (32 - 8 * (end - at)) : view.getInt32(at, true);

const textIn = ({ buffer, byteOffset }: DataView, from: number, end: number): string =>
  Buffer.from(buffer, byteOffset + from, end - from).toString();
