import { floatsOf, nextCapacity } from './cells.ts';

/** A growable list of doubles. */
export class FloatColumn {
  /** The backing array, which may be longer than `length`. Valid until the next `push`. */
  cells: Float64Array = floatsOf(1_024);
  length = 0;

  push(value: number): void {
    if (this.length === this.cells.length) {
      const cells = floatsOf(nextCapacity(this.length));
      cells.set(this.cells);
      this.cells = cells;
    }
    this.cells[this.length++] = value;
  }
}
