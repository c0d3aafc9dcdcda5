/**
 * Allocates memory for columns. Large columns use shared memory, although they are not shared: memory that an isolate
 * allocates outside its heap triggers the garbage collector, which would then walk through all events of the history.
 * That takes some seconds for ten million operations, and there is nothing to collect. Shared memory does not count, so
 * repeated checks would accumulate it. The collector is therefore notified between two checks.
 */
const large = 2 ** 16;

/**
 * Thresholds for notifying the collector, which then has to walk through the heap: the allocated bytes, and their ratio
 * to the used heap.
 */
const uncounted = 2 ** 26;
const uncountedHeaps = 2;
/** Size in bytes of the allocation that triggers the collector. */
const triggerBytes = 2 ** 26;

let allocated = 0;

function shared(bytes: number): SharedArrayBuffer {
  allocated += bytes;
  return new SharedArrayBuffer(bytes);
}

/** Call it when a check begins, because the columns of the previous one are no longer needed. */
export function notifyCollector(): void {
  if (allocated < uncounted || allocated < uncountedHeaps * process.memoryUsage().heapUsed) return;
  allocated = 0;
  // It is never written to, so it takes no memory, but this kind of buffer counts.
  void new ArrayBuffer(triggerBytes);
}

const growth = 8;
/** The first length of a large column. It holds the operations of most histories. */
const roomy = 2 ** 22;

/** The next length of a full list. Large steps avoid copying, and memory that was never written to is free. */
export const grown = (length: number): number => Math.max(length * growth, length < large ? 0 : roomy);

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
