import { cellsOf, grown, larger } from './cells.ts';

/** A growing list of 32-bit integers. */
export class IntColumn {
  /** Valid until the next `push`. The array is longer than `length`. */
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
   * Adds a 0 without writing to memory, since all cells are 0 at first. Pages that contain only such zeros take no
   * memory.
   */
  pushZero(): void {
    if (this.length === this.cells.length) this.#grow();
    this.length++;
  }

  #grow(): void {
    this.cells = larger(this.cells, grown(this.length));
  }

  /** The values that were pushed. */
  get all(): Int32Array {
    return this.cells.subarray(0, this.length);
  }
}
