/**
 * Tunes the garbage collector to limit the memory use of long runs. Short runs keep the defaults, because extra
 * collections would slow them down.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const longHistoryEvents = 4_000_000;

let collect: (() => void) | undefined;

/**
 * Makes the garbage collector run more often once the history is long. By default V8 lets the heap grow to four times
 * the live data, and both the simulated nodes and the analysis of many keys use hundreds of megabytes.
 */
export function limitHeapGrowth(events: number): void {
  if (events <= longHistoryEvents || collect !== undefined) return;
  setFlagsFromString('--heap-growing-percent=30');
  setFlagsFromString('--expose-gc');
  collect = runInNewContext('gc') as () => void;
}

/**
 * Frees the garbage of one stage before the next stage allocates. V8 would not collect by itself at this point, because
 * it does not count the memory of a history's large columns.
 */
export function collectGarbage(events: number): void {
  limitHeapGrowth(events);
  if (events > longHistoryEvents) collect?.();
}
