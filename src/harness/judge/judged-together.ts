/**
 * Models that are about all keys at once need every operation as an object. Where that takes more memory than there is, the
 * process would end without any verdict, so it is not begun.
 */
import { getHeapStatistics } from 'node:v8';
import type { HistoryEvent } from 'knossos-ts';

/** Memory for each operation while all are judged together, in bytes. */
const bytesPerOperation = 1_000;

/** Why the operations cannot be judged together; null if they can. `memory`: what Node may use for objects, in bytes. */
export function crowded(
  events: readonly HistoryEvent[],
  memory: number = getHeapStatistics().heap_size_limit,
): string | null {
  const operations = Math.floor(events.length / 2);
  const bytes = operations * bytesPerOperation;
  if (bytes <= memory) return null;
  const megabytes = Math.ceil(bytes / 2 ** 30) * 1024;
  return `${operations.toLocaleString('en')} operations do not fit in memory at once. Raise the heap limit with NODE_OPTIONS=--max-old-space-size=${megabytes}`;
}
