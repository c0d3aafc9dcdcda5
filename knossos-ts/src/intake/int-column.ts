import { cellsOf, nextCapacity, larger } from './cells.ts';

/** A growable list of 32-bit integers. */
export class IntColumn {
  /** The backing array, which may be longer than `length`. Valid until the next `push`. */
  cells: Int32Array;
  length = 0;

  constructor(expected = 1_024) {
    this.cells = cellsOf(Math.max(Math.ceil(expected), 16));
  }

  push(value: number): void {
    if (this.length === this.cells.length) this.#grow();
    this.cells[this.length++] = value;
  }

  /**
   * Appends a 0 without writing to memory, since cells start out as 0. Pages that are never written use no physical
   * memory.
   */
  pushZero(): void {
    if (this.length === this.cells.length) this.#grow();
    this.length++;
  }

  #grow(): void {
    this.cells = larger(this.cells, nextCapacity(this.length));
  }

  /** The values that were pushed. */
  get all(): Int32Array {
    return this.cells.subarray(0, this.length);
  }
}
