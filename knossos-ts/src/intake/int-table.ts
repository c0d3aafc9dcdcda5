/**
 * A map from 32-bit integers to 32-bit integers that allocates no objects. The values of adjacent keys are stored
 * together in a block, and an open-addressing hash table locates the blocks. This suits process ids and written values,
 * most of which are sequential. Sequential keys take six bytes each, are cache-friendly, and do not form long clusters
 * in the hash table.
 */
import { cellsOf, nextCapacity, larger } from './columns.ts';

/** A block holds the values of 2^3 keys. */
const bits = 3;
const perBlock = 2 ** bits;
const within = perBlock - 1;

export class IntTable {
  /**
   * The hash table, with two cells per slot: the key without its lowest bits, and the 1-based block number. Block
   * number 0 marks a free slot.
   */
  #slots: Int32Array;
  /** The array that backs `#slots`. It may be longer than `#slots`, because `clear` reuses it. */
  #backing: Int32Array;
  /**
   * The values of all blocks, one block after another. The cell of a key that has no value holds the sentinel `none`.
   */
  #values: Int32Array;
  #mask: number;
  /** The shift that reduces a hash to a slot index. */
  #shift: number;
  #blocks = 0;
  #size = 0;

  constructor(expected = 16) {
    const capacity = capacityFor(expected);
    this.#backing = cellsOf(capacity * 2);
    this.#slots = this.#backing;
    this.#mask = capacity - 1;
    this.#shift = Math.clz32(this.#mask);
    this.#values = cellsOf(Math.max(expected, perBlock));
  }

  /** The number of distinct keys that have been passed to `numberOf`. */
  get size(): number {
    return this.#size;
  }

  /** Returns the value of a key, or the sentinel `none` if the key has no value. */
  get(key: number): number {
    const block = this.#slots[this.#findSlot(key >> bits) * 2 + 1] as number;
    return block === 0 ? none : (this.#values[(block - 1) * perBlock + (key & within)] as number);
  }

  /** Sets the value of a key. The value must not be `none`. */
  set(key: number, value: number): void {
    const cell = this.#cell(key);
    this.#values[cell] = value;
  }

  /**
   * Returns the number of a key. Keys are numbered from 0 in the order in which they first occur. Do not use this
   * method and `set` on the same table.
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
    if (capacity * 2 > this.#backing.length) {
      // Newly allocated memory is zeroed, and uses no physical memory until it is written.
      this.#backing = cellsOf(capacity * 2);
      this.#slots = this.#backing;
    } else this.#slots = this.#backing.subarray(0, capacity * 2).fill(0);
    if (expected > this.#values.length) this.#values = cellsOf(expected);
    this.#mask = capacity - 1;
    this.#shift = Math.clz32(this.#mask);
    this.#blocks = 0;
    this.#size = 0;
  }

  /** Returns the index of a key's value in `#values`, and creates the key's block if necessary. */
  #cell(key: number): number {
    const slot = this.#findSlot(key >> bits) * 2;
    const block = this.#slots[slot + 1] as number;
    return (block === 0 ? this.#addBlock(slot, key >> bits) : (block - 1) * perBlock) + (key & within);
  }

  /** Creates a block, and returns the index in `#values` at which the block starts. */
  #addBlock(slot: number, keys: number): number {
    const first = this.#blocks * perBlock;
    if (first + perBlock > this.#values.length) this.#values = larger(this.#values, nextCapacity(this.#values.length));
    this.#values.fill(none, first, first + perBlock);
    this.#slots[slot] = keys;
    this.#slots[slot + 1] = ++this.#blocks;
    if (this.#blocks * 2 > this.#mask) this.#grow();
    return first;
  }

  /** Returns the slot of the block with these high key bits, or the free slot where it belongs. */
  #findSlot(keys: number): number {
    const slots = this.#slots;
    const mask = this.#mask;
    let slot = Math.imul(keys, 0x9e3779b1) >>> this.#shift;
    while (slots[slot * 2 + 1] !== 0 && slots[slot * 2] !== keys) slot = (slot + 1) & mask;
    return slot;
  }

  #grow(): void {
    const old = this.#slots;
    this.#mask = this.#mask * 2 + 1;
    this.#shift--;
    this.#backing = cellsOf(old.length * 2);
    this.#slots = this.#backing;
    for (let cell = 0; cell < old.length; cell += 2) {
      if (old[cell + 1] === 0) continue;
      const slot = this.#findSlot(old[cell] as number) * 2;
      this.#slots[slot] = old[cell] as number;
      this.#slots[slot + 1] = old[cell + 1] as number;
    }
  }
}

/** Marks a missing value. */
export const none: number = -(2 ** 31);

/** Returns a slot count that leaves the table at most half full for `expected` sequential keys. */
function capacityFor(expected: number): number {
  let capacity = 16;
  while (capacity * perBlock < expected * 2) capacity *= 2;
  return capacity;
}
