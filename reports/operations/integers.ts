/**
 * Encodes columns of integers as bytes that compress well. A column is written as the lowest byte of every integer,
 * then the second byte of every integer, and so on, so that equal bytes are adjacent. The magnitude of an integer must
 * not exceed half of Number.MAX_SAFE_INTEGER.
 */

/** The layout of a column: the number of integers, and the bytes per integer. */
export type Layout = readonly [count: number, width: number];

export class IntegerWriter {
  readonly #layouts: Layout[] = [];
  readonly #parts: Uint8Array[] = [];

  get layouts(): readonly Layout[] {
    return this.#layouts;
  }

  get parts(): readonly Uint8Array[] {
    return this.#parts;
  }

  add(values: ArrayLike<number>): void {
    const count = values.length;
    const unsigned = new Float64Array(count);
    let max = 0;
    for (let index = 0; index < count; index++) {
      const value = values[index] as number;
      const code = value < 0 ? -2 * value - 1 : 2 * value;
      unsigned[index] = code;
      if (code > max) max = code;
    }
    let width = 0;
    for (let rest = max; rest > 0; rest = Math.floor(rest / 256)) {
      const bytes = new Uint8Array(count);
      for (let index = 0; index < count; index++) {
        const code = unsigned[index] as number;
        bytes[index] = code % 256;
        unsigned[index] = Math.floor(code / 256);
      }
      this.#parts.push(bytes);
      width++;
    }
    this.#layouts.push([count, width]);
  }
}

/** Reads the columns in the order in which they were added. */
export class IntegerReader {
  readonly #layouts: readonly Layout[];
  readonly #bytes: Uint8Array;
  #next = 0;
  #at = 0;

  constructor(layouts: readonly Layout[], bytes: Uint8Array) {
    this.#layouts = layouts;
    this.#bytes = bytes;
  }

  take(): Float64Array {
    const [count, width] = this.#layouts[this.#next++] ?? [0, 0];
    const values = new Float64Array(count);
    for (let byte = 0, unit = 1; byte < width; byte++, unit *= 256) {
      const bytes = this.#bytes.subarray(this.#at, (this.#at += count));
      for (let index = 0; index < count; index++) {
        values[index] = (values[index] as number) + unit * (bytes[index] as number);
      }
    }
    for (let index = 0; index < count; index++) {
      const code = values[index] as number;
      const half = Math.floor(code / 2);
      values[index] = 2 * half === code ? half : -half - 1;
    }
    return values;
  }
}
