/**
 * Remembers the values of short texts by their bytes, so that a function name or a repeated value is parsed once. Equal
 * texts then share one value, which nobody may change.
 */
import type { Value } from '../history/operation.ts';

/** Number of texts, as a power of two, and their maximum length. A text replaces an earlier one in the same place. */
const [bits, longest] = [12, 64];
const places = 2 ** bits;
/** A place has the length of its text, and its bytes in groups of four. */
const cellsPerPlace = 1 + longest / 4;

export class KnownValues {
  readonly #parse: (text: string) => Value | undefined;
  readonly #values: (Value | undefined)[] = Array.from({ length: places }, () => undefined);
  readonly #cells = new Int32Array(places * cellsPerPlace);

  /** `parse`: returns undefined for what it does not know. */
  constructor(parse: (text: string) => Value | undefined) {
    this.#parse = parse;
  }

  /** The text must not be empty, and at least three more bytes must follow it. */
  of(view: DataView, from: number, end: number): Value | undefined {
    if (end - from > longest) return this.#parse(textIn(view, from, end));
    let hash = 0;
    for (let at = from; at < end; at += 4) hash = Math.imul(hash ^ groupAt(view, at, end), 0x9e3779b1);
    const place = hash >>> (32 - bits);
    const cells = this.#cells;
    let cell = place * cellsPerPlace;
    let isKnown = cells[cell] === end - from;
    for (let at = from; isKnown && at < end; at += 4) isKnown = cells[++cell] === groupAt(view, at, end);
    return isKnown ? this.#values[place] : this.#learn(place, view, from, end);
  }

  #learn(place: number, view: DataView, from: number, end: number): Value | undefined {
    let cell = place * cellsPerPlace;
    this.#cells[cell] = end - from;
    for (let at = from; at < end; at += 4) this.#cells[++cell] = groupAt(view, at, end);
    return (this.#values[place] = this.#parse(textIn(view, from, end)));
  }
}

/** Up to four bytes before `end`, as one number. */
const groupAt = (view: DataView, at: number, end: number): number =>
  end - at < 4 ? view.getInt32(at, true) << (32 - 8 * (end - at)) : view.getInt32(at, true);

const textIn = ({ buffer, byteOffset }: DataView, from: number, end: number): string =>
  Buffer.from(buffer, byteOffset + from, end - from).toString();
