/**
 * A growable list of 32-bit integers that uses one, two or four bytes per element, depending on the largest value so
 * far. Most columns of a history hold small numbers.
 */
import { bytesOf, nextCapacity } from './cells.ts';

type Cells = Int8Array | Int16Array | Int32Array;

export class NarrowColumn {
  #cells: Cells = new Int8Array(1_024);
  /** The largest value that fits the current width. The smallest is `-max - 1`. */
  #max = 2 ** 7 - 1;
  length = 0;

  push(value: number): void {
    if (this.length === this.#cells.length) this.#replace(this.#cells.BYTES_PER_ELEMENT, nextCapacity(this.length));
    this.set(this.length++, value);
  }

  get(index: number): number {
    return this.#cells[index] as number;
  }

  set(index: number, value: number): void {
    while (value > this.#max || value < -this.#max - 1) this.#widen();
    this.#cells[index] = value;
  }

  #widen(): void {
    const { BYTES_PER_ELEMENT: bytes } = this.#cells;
    this.#replace(bytes * 2, this.#cells.length);
    this.#max = bytes === 1 ? 2 ** 15 - 1 : 2 ** 31 - 1;
  }

  #replace(bytes: number, length: number): void {
    const { buffer } = bytesOf(length * bytes);
    const cells = bytes === 1 ? new Int8Array(buffer) : bytes === 2 ? new Int16Array(buffer) : new Int32Array(buffer);
    cells.set(this.#cells.subarray(0, this.length));
    this.#cells = cells;
  }
}
