import { bytesOf, nextCapacity } from './cells.ts';

/** A growable list of bytes. */
export class ByteColumn {
  /** The backing array, which may be longer than `length`. Valid until the next `push`. */
  cells: Uint8Array;
  length = 0;

  constructor(expected = 1_024) {
    this.cells = bytesOf(Math.max(Math.ceil(expected), 16));
  }

  push(value: number): void {
    if (this.length === this.cells.length) {
      const cells = bytesOf(nextCapacity(this.length));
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
