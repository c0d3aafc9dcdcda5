import type { HistoryEvent } from 'knossos-ts';

/** Returns the index of the first event at or after `time`, by binary search. Events must be sorted by time. */
export function firstEventAt(history: readonly HistoryEvent[], time: number): number {
  let [low, high] = [0, history.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((history[middle]?.time ?? Infinity) < time) low = middle + 1;
    else high = middle;
  }
  return low;
}
