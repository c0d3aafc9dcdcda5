/**
 * Growable typed arrays that store a history in columns, with one array per field.
 *
 * Large columns are allocated in shared memory, although no other thread uses them. An ordinary off-heap allocation
 * would trigger the garbage collector, which would then traverse all events of the history. For ten million operations,
 * that takes several seconds and frees nothing. Shared memory does not trigger the collector. The drawback is that the
 * columns of repeated checks would accumulate, so `notifyCollector` triggers a collection between checks.
 */

const large = 2 ** 16;

/**
 * A garbage collection is triggered only after this many bytes of shared memory have been allocated, because each
 * collection traverses the whole heap.
 */
const minBytesToCollect = 2 ** 26;
/** A garbage collection also requires the allocated shared memory to be at least this multiple of the used heap. */
const minHeapRatioToCollect = 2;
/** Size in bytes of the allocation that triggers the collector. */
const triggerBytes = 2 ** 26;

let allocated = 0;

function shared(bytes: number): SharedArrayBuffer {
  allocated += bytes;
  return new SharedArrayBuffer(bytes);
}

/** Lets the garbage collector free the columns of earlier checks. Call it when a check starts. */
export function notifyCollector(): void {
  if (allocated < minBytesToCollect || allocated < minHeapRatioToCollect * process.memoryUsage().heapUsed) return;
  allocated = 0;
  // Allocating this buffer triggers a collection. The buffer is never written, so it uses no physical memory.
  void new ArrayBuffer(triggerBytes);
}

const growth = 8;
/** The minimum capacity to which a large column grows. Most histories have fewer operations than this. */
const minLargeCapacity = 2 ** 22;

/**
 * Returns the next capacity of a full column. Columns grow in large steps to avoid copying; unused capacity takes no
 * physical memory.
 */
export const nextCapacity = (length: number): number =>
  Math.max(length * growth, length < large ? 0 : minLargeCapacity);

/** Allocates `length` integers, all 0. */
export const cellsOf = (length: number): Int32Array =>
  length < large ? new Int32Array(length) : new Int32Array(shared(Math.ceil(length) * 4));

/** Allocates `length` numbers, all 0. */
export const floatsOf = (length: number): Float64Array =>
  length < large ? new Float64Array(length) : new Float64Array(shared(Math.ceil(length) * 8));

/** Allocates `length` bytes, all 0. */
export const bytesOf = (length: number): Uint8Array =>
  length < large ? new Uint8Array(length) : new Uint8Array(shared(Math.ceil(length)));

/** Returns a copy with the given larger length. */
export function larger(cells: Int32Array, length: number): Int32Array {
  const copy = cellsOf(length);
  copy.set(cells);
  return copy;
}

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

type Cells = Int8Array | Int16Array | Int32Array;

/**
 * A growable list of 32-bit integers that uses one, two or four bytes per element, depending on the largest value so
 * far. Most columns of a history hold small numbers.
 */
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
