/**
 * Tunes the garbage collector to limit the memory use of long runs. Short runs are unaffected, because collection takes
 * time.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const manyEvents = 4_000_000;

let collect: (() => void) | undefined;

/**
 * Makes the garbage collector run more often once the history is long. By default V8 lets the heap grow to four times
 * the live data, and both the simulated nodes and the analysis of many keys use hundreds of megabytes.
 */
export function spareMemory(events: number): void {
  if (events <= manyEvents || collect !== undefined) return;
  setFlagsFromString('--heap-growing-percent=30');
  setFlagsFromString('--expose-gc');
  collect = runInNewContext('gc') as () => void;
}

/**
 * Frees the garbage of one stage before the next stage allocates. The collector would not do so by itself, because it
 * does not count the large columns of a history.
 */
export function endStage(events: number): void {
  spareMemory(events);
  if (events > manyEvents) collect?.();
}
