/**
 * A growing list of 32-bit integers that takes only as many bytes for each as the largest so far needs: one, two or four.
 * Most columns of a history hold small numbers.
 */
import { bytesOf, grown } from './cells.ts';

type Cells = Int8Array | Int16Array | Int32Array;

export class NarrowColumn {
  #cells: Cells = new Int8Array(1_024);
  /** The largest number that fits. The smallest is one less than its negative. */
  #most = 2 ** 7 - 1;
  length = 0;

  push(value: number): void {
    if (this.length === this.#cells.length) this.#replace(this.#cells.BYTES_PER_ELEMENT, grown(this.length));
    this.set(this.length++, value);
  }

  get(place: number): number {
    return this.#cells[place] as number;
  }

  set(place: number, value: number): void {
    while (value > this.#most || value < -this.#most - 1) this.#widen();
    this.#cells[place] = value;
  }

  #widen(): void {
    const { BYTES_PER_ELEMENT: bytes } = this.#cells;
    this.#replace(bytes * 2, this.#cells.length);
    this.#most = bytes === 1 ? 2 ** 15 - 1 : 2 ** 31 - 1;
  }

  #replace(bytes: number, length: number): void {
    const { buffer } = bytesOf(length * bytes);
    const cells = bytes === 1 ? new Int8Array(buffer) : bytes === 2 ? new Int16Array(buffer) : new Int32Array(buffer);
    cells.set(this.#cells.subarray(0, this.length));
    this.#cells = cells;
  }
}
