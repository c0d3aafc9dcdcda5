/** Reads events within time and memory limits, without blocking the event loop for long. */
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { getHeapStatistics } from 'node:v8';
import type { HistoryEvent } from '../history/operation.ts';
import type { UnknownReason } from '../verdict.ts';

const eventsPerBatch = 2_000;
/** Milliseconds between yields to the event loop. */
const yieldInterval = 10;

export interface ReadLimits {
  /** The deadline in milliseconds, on the `performance.now` clock. */
  readonly deadline: number;
  readonly signal?: AbortSignal | undefined;
  /** Heap size in bytes at which reading stops with the reason `memory`. Default: no limit. */
  readonly maxHeap?: number;
}

export interface ReadCounts {
  readonly events: number;
  readonly operations: number;
  /** Why reading stopped before the end of the file. */
  readonly stopped?: UnknownReason;
}

/**
 * Passes each event to `keep` until the file ends or a limit is reached.
 * @throws HistoryError with the line number if the history is malformed.
 */
export async function readEvents(
  reading: Iterable<HistoryEvent>,
  pace: ReadLimits,
  keep: (event: HistoryEvent) => void,
): Promise<ReadCounts> {
  const events = reading[Symbol.iterator]();
  const counts = { events: 0, operations: 0 };
  try {
    for (let lastYield = performance.now(); readBatch(events, counts, keep);) {
      const now = performance.now();
      if (pace.signal?.aborted === true) return { ...counts, stopped: 'aborted' };
      if (pace.maxHeap !== undefined && usedHeap() > pace.maxHeap) return { ...counts, stopped: 'memory' };
      if (now >= pace.deadline) return { ...counts, stopped: 'time' };
      if (now - lastYield < yieldInterval) continue;
      await yieldToEventLoop();
      lastYield = performance.now();
    }
    return counts;
  } finally {
    events.return?.();
  }
}

/**
 * Reads one batch, and returns whether more events may follow. This is a separate function because the loop is slower
 * inside an async function.
 */
function readBatch(
  events: Iterator<HistoryEvent>,
  counts: { events: number; operations: number },
  keep: (event: HistoryEvent) => void,
): boolean {
  for (let count = 0; count < eventsPerBatch; count++) {
    const next = events.next();
    if (next.done === true) return false;
    const event = next.value;
    counts.events++;
    if (event.type === 'invoke' && event.process !== 'nemesis') counts.operations++;
    keep(event);
  }
  return true;
}

/** Returns Node's heap limit in bytes (`--max-old-space-size`). */
export const heapLimit = (): number => getHeapStatistics().heap_size_limit;

const usedHeap = (): number => getHeapStatistics().used_heap_size;

/**
 * Constants for estimating the off-heap memory of a register history: `perByte` bytes for each byte of the file, plus
 * `overhead` bytes.
 */
const perByte = 0.55;
const overhead = 100 * 2 ** 20;

/** Whether the columns for a file of `size` bytes fit in half of the free memory. */
export function columnsFitInMemory(size: number): boolean {
  const allowed = process.constrainedMemory();
  const free = Math.min(process.availableMemory(), allowed > 0 ? allowed : Infinity);
  return overhead + perByte * size <= free / 2;
}
