/**
 * Growable typed arrays for the columns of a history, and their allocation.
 *
 * Large columns use shared memory, although they are never shared. Ordinary off-heap allocations trigger the garbage
 * collector, which would then traverse all events of the history: several seconds for ten million operations, with
 * nothing to collect. Shared memory does not count toward that trigger, so repeated checks would accumulate it.
 * `notifyCollector` therefore triggers a collection between checks.
 */
const large = 2 ** 16;

/**
 * A collection traverses the whole heap, so it is triggered only once the shared memory exceeds both this many bytes
 * and this multiple of the used heap.
 */
const minBytesToCollect = 2 ** 26;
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
  // This buffer is never written, so it uses no physical memory, but it counts toward the collector's trigger.
  void new ArrayBuffer(triggerBytes);
}

const growth = 8;
/** The minimum capacity to which a large column grows. It is enough for the operations of most histories. */
const minLargeCapacity = 2 ** 22;

/** Returns the next capacity of a full column. Large steps avoid copying, and untouched memory costs nothing. */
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
