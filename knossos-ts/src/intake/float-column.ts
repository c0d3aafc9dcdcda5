import { floatsOf, grown } from './cells.ts';

/** A growing list of floating-point numbers. */
export class FloatColumn {
  /** Valid until the next `push`. The array is longer than `length`. */
  cells: Float64Array = floatsOf(1_024);
  length = 0;

  push(value: number): void {
    if (this.length === this.cells.length) {
      const cells = floatsOf(grown(this.length));
      cells.set(this.cells);
      this.cells = cells;
    }
    this.cells[this.length++] = value;
  }
}
