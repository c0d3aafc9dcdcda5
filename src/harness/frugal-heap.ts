import { setFlagsFromString } from 'node:v8';

const manyEvents = 4_000_000;

/**
 * Makes the garbage collector of this process run more often if a history is long. By itself it lets the heap grow to four
 * times what is in use, and the analysis of many keys uses hundreds of megabytes.
 */
export function spareMemory(events: number): void {
  if (events > manyEvents) setFlagsFromString('--heap-growing-percent=30');
}
