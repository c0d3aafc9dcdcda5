/**
 * Errors for formats that must be read into memory completely, because their records of operations or transactions are
 * not in time order.
 */
import { getHeapStatistics } from 'node:v8';
import { HistoryError, lineError } from '../../history/history-error.ts';

/**
 * Returns the error for a truncated file. An event log can drop its incomplete end, but these formats cannot: they are
 * not in time order, so a read in the file may have observed a write in the missing part.
 */
export const cutOff = (torn: Error): HistoryError =>
  new HistoryError(
    `${torn.message}; the file is truncated; use the complete file, because a missing write could make a correct read look wrong`,
    torn instanceof HistoryError && torn.line !== undefined ? { line: torn.line } : {},
  );

/**
 * Checks the heap periodically. Call it for each buffered record, with the number of records so far as `count`.
 * @throws HistoryError before the heap is exhausted.
 */
export function checkMemory(count: number, line: number): void {
  if (count % 2 ** 14 !== 0) return;
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  if (used < limit / 2) return;
  throw lineError(
    line,
    'this format must be read whole, and the file does not fit in memory; raise the heap limit (node --max-old-space-size=8192)',
  );
}
