/** A binary min-heap of integers, which are ordered by their entries in `ranks`. It does not allocate per operation. */
export class Heap {
  readonly #ranks: ArrayLike<number>;
  readonly #heap: number[] = [];

  /** The rank of an item must not change while the item is in the heap. */
  constructor(ranks: ArrayLike<number>) {
    this.#ranks = ranks;
  }

  /** The item that `pop` would return. */
  get top(): number | undefined {
    return this.#heap[0];
  }

  clear(): void {
    this.#heap.length = 0;
  }

  push(item: number): void {
    const heap = this.#heap;
    let at = heap.push(item) - 1;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (!this.#isLess(item, heap[parent] as number)) break;
      heap[at] = heap[parent] as number;
      at = parent;
    }
    heap[at] = item;
  }

  pop(): number | undefined {
    const heap = this.#heap;
    const top = heap[0];
    const last = heap.pop();
    if (top === undefined || last === undefined || heap.length === 0) return top;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && this.#isLess(heap[child + 1] as number, heap[child] as number)) child++;
      if (!this.#isLess(heap[child] as number, last)) break;
      heap[at] = heap[child] as number;
      at = child;
    }
    heap[at] = last;
    return top;
  }

  /** Of two items with the same rank, the smaller comes first, so that searches are deterministic. */
  #isLess(one: number, other: number): boolean {
    const difference = (this.#ranks[one] as number) - (this.#ranks[other] as number);
    return difference < 0 || (difference === 0 && one < other);
  }
}
