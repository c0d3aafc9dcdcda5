import { bytesOf, grown } from './cells.ts';

/** A growing list of whole numbers from 0 to 255. */
export class ByteColumn {
  /** Valid until the next `push`. The array is longer than `length`. */
  cells: Uint8Array;
  length = 0;

  constructor(expected = 1_024) {
    this.cells = bytesOf(Math.max(Math.ceil(expected), 16));
  }

  push(value: number): void {
    if (this.length === this.cells.length) {
      const cells = bytesOf(grown(this.length));
      cells.set(this.cells);
      this.cells = cells;
    }
    this.cells[this.length++] = value;
  }

  /** The values that were pushed. */
  get all(): Uint8Array {
    return this.cells.subarray(0, this.length);
  }
}
