/**
 * A hash map from pairs of integers to integers. It uses open addressing in a typed array to avoid an object per entry
 * (linear probing; Knuth, "The Art of Computer Programming" 3, section 6.4).
 */
export class PairMap {
  #mask = 63;
  /** Three entries per slot: both keys and the value. The first key is -1 in an empty slot. */
  #slots: Int32Array = new Int32Array(3 * 64).fill(-1);
  #size = 0;

  get bytes(): number {
    return this.#slots.byteLength;
  }

  get(one: number, other: number): number | undefined {
    const at = this.#find(one, other);
    return this.#slots[at] === -1 ? undefined : this.#slots[at + 2];
  }

  /** `one` must not be negative. */
  set(one: number, other: number, value: number): void {
    const at = this.#find(one, other);
    if (this.#slots[at] === -1) this.#size++;
    this.#slots[at] = one;
    this.#slots[at + 1] = other;
    this.#slots[at + 2] = value;
    if (this.#size * 2 > this.#mask) this.#grow();
  }

  #find(one: number, other: number): number {
    const slots = this.#slots;
    let slot = hashPair(one, other) & this.#mask;
    while (slots[3 * slot] !== -1 && (slots[3 * slot] !== one || slots[3 * slot + 1] !== other)) {
      slot = (slot + 1) & this.#mask;
    }
    return 3 * slot;
  }

  #grow(): void {
    const old = this.#slots;
    this.#mask = this.#mask * 2 + 1;
    this.#slots = new Int32Array(3 * (this.#mask + 1)).fill(-1);
    for (let at = 0; at < old.length; at += 3) {
      if (old[at] === -1) continue;
      const to = this.#find(old[at] as number, old[at + 1] as number);
      for (let field = 0; field < 3; field++) this.#slots[to + field] = old[at + field] as number;
    }
  }
}

/** Hashes a pair with the MurmurHash3 finalizer, so that neighboring pairs get unrelated hashes. */
export function hashPair(one: number, other: number): number {
  let mixed = Math.imul(one, 0x9e3779b1) ^ Math.imul(other + 0x7f4a7c15, 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}
