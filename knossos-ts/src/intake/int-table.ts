/**
 * A map from 32-bit integers to 32-bit integers, without objects. Neighbouring keys share a block of values, and blocks
 * are found by hashing (open addressing). Keys that are numbered upwards, as processes and written values usually are,
 * therefore take six bytes each and make good use of the cache, and no regular pattern creates long clusters.
 */
import { cellsOf, grown, larger } from './cells.ts';

/** A block holds the values of 2^3 keys. */
const bits = 3;
const perBlock = 2 ** bits;
const within = perBlock - 1;

export class IntTable {
  /**
   * Pairs of cells: the keys of a block without their lowest bits, and the number of the block, from 1. A number of 0
   * marks a free place.
   */
  #places: Int32Array;
  /** The array of which `#places` is a part. */
  #store: Int32Array;
  /** The values by block and key; `none` if there is no value. */
  #values: Int32Array;
  #mask: number;
  /** Shift that reduces a hash to the number of bits needed for a place. */
  #shift: number;
  #blocks = 0;
  #size = 0;

  constructor(expected = 16) {
    const capacity = capacityFor(expected);
    this.#store = cellsOf(capacity * 2);
    this.#places = this.#store;
    this.#mask = capacity - 1;
    this.#shift = Math.clz32(this.#mask);
    this.#values = cellsOf(Math.max(expected, perBlock));
  }

  /** Number of keys that were numbered. */
  get size(): number {
    return this.#size;
  }

  /** Returns the value of a key, or `none`. */
  get(key: number): number {
    const block = this.#places[this.#place(key >> bits) * 2 + 1] as number;
    return block === 0 ? none : (this.#values[(block - 1) * perBlock + (key & within)] as number);
  }

  /** Sets the value of a key; any value except `none`. */
  set(key: number, value: number): void {
    const cell = this.#cell(key);
    this.#values[cell] = value;
  }

  /**
   * Returns the number of a key. Keys are numbered from 0 in the order in which they first occur. Do not combine it
   * with `set`.
   */
  numberOf(key: number): number {
    const cell = this.#cell(key);
    const known = this.#values[cell] as number;
    if (known !== none) return known;
    this.#values[cell] = this.#size;
    return this.#size++;
  }

  /** Empties the table and makes room for `expected` keys. */
  clear(expected: number): void {
    const capacity = capacityFor(expected);
    if (capacity * 2 > this.#store.length) {
      // New memory is 0, and takes no space until it is written to.
      this.#store = cellsOf(capacity * 2);
      this.#places = this.#store;
    } else this.#places = this.#store.subarray(0, capacity * 2).fill(0);
    if (expected > this.#values.length) this.#values = cellsOf(expected);
    this.#mask = capacity - 1;
    this.#shift = Math.clz32(this.#mask);
    this.#blocks = 0;
    this.#size = 0;
  }

  /** Returns the cell of a key's value, and creates its block if necessary. */
  #cell(key: number): number {
    const place = this.#place(key >> bits) * 2;
    const block = this.#places[place + 1] as number;
    return (block === 0 ? this.#addBlock(place, key >> bits) : (block - 1) * perBlock) + (key & within);
  }

  /** Creates a block and returns the cell of its first value. */
  #addBlock(place: number, keys: number): number {
    const first = this.#blocks * perBlock;
    if (first + perBlock > this.#values.length) this.#values = larger(this.#values, grown(this.#values.length));
    this.#values.fill(none, first, first + perBlock);
    this.#places[place] = keys;
    this.#places[place + 1] = ++this.#blocks;
    if (this.#blocks * 2 > this.#mask) this.#grow();
    return first;
  }

  /** Returns the place of the block with these keys, or the free place for it. */
  #place(keys: number): number {
    const places = this.#places;
    const mask = this.#mask;
    let place = Math.imul(keys, 0x9e3779b1) >>> this.#shift;
    while (places[place * 2 + 1] !== 0 && places[place * 2] !== keys) place = (place + 1) & mask;
    return place;
  }

  #grow(): void {
    const old = this.#places;
    this.#mask = this.#mask * 2 + 1;
    this.#shift--;
    this.#store = cellsOf(old.length * 2);
    this.#places = this.#store;
    for (let cell = 0; cell < old.length; cell += 2) {
      if (old[cell + 1] === 0) continue;
      const place = this.#place(old[cell] as number) * 2;
      this.#places[place] = old[cell] as number;
      this.#places[place + 1] = old[cell + 1] as number;
    }
  }
}

/** Marks a missing value. */
export const none: number = -(2 ** 31);

/** Returns a number of places of which half stay free if keys are numbered upwards. */
function capacityFor(expected: number): number {
  let capacity = 16;
  while (capacity * perBlock < expected * 2) capacity *= 2;
  return capacity;
}
