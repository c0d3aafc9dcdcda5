/** Keeps the memory of a long run close to what it needs. Short runs are left alone, because collecting takes time. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

const manyEvents = 4_000_000;

let collect: (() => void) | undefined;

/**
 * Makes the garbage collector of this process run more often if a history is long. By itself it lets the heap grow to four
 * times what is in use, and simulated nodes and the analysis of many keys each use hundreds of megabytes.
 */
export function spareMemory(events: number): void {
  if (events <= manyEvents || collect !== undefined) return;
  setFlagsFromString('--heap-growing-percent=30');
  setFlagsFromString('--expose-gc');
  collect = runInNewContext('gc') as () => void;
}

/** Frees what the last stage has left, before the next one allocates. The collector does not count large columns. */
export function endStage(events: number): void {
  spareMemory(events);
  if (events > manyEvents) collect?.();
}
