/** Reads events from a file without blocking the event loop for long, until there are no more or the time is up. */
import { setImmediate as breathe } from 'node:timers/promises';
import type { HistoryEvent } from '../history/operation.ts';
import type { UnknownReason } from '../verdict.ts';
import { usedHeap } from './memory.ts';

const eventsPerLook = 2_000;
/** How often the event loop runs in between, in milliseconds. */
const breath = 10;

export interface Pace {
  /** Milliseconds on the clock of `performance.now`. */
  readonly deadline: number;
  readonly signal?: AbortSignal | undefined;
  /** Stops reading, with the reason `memory`, when the heap has more bytes than this. Default: no limit. */
  readonly mostHeap?: number;
}

export interface Taken {
  readonly events: number;
  readonly operations: number;
  /** Why reading stopped before the end of the file. */
  readonly stopped?: UnknownReason;
}

/** @throws HistoryError with the line of what is malformed. */
export async function take(
  reading: Iterable<HistoryEvent>,
  pace: Pace,
  keep: (event: HistoryEvent) => void,
): Promise<Taken> {
  const events = reading[Symbol.iterator]();
  const taken = { events: 0, operations: 0 };
  try {
    for (let rested = performance.now(); takeSome(events, taken, keep);) {
      const now = performance.now();
      if (pace.signal?.aborted === true) return { ...taken, stopped: 'aborted' };
      if (pace.mostHeap !== undefined && usedHeap() > pace.mostHeap) return { ...taken, stopped: 'memory' };
      if (now >= pace.deadline) return { ...taken, stopped: 'time' };
      if (now - rested < breath) continue;
      await breathe();
      rested = performance.now();
    }
    return taken;
  } finally {
    events.return?.();
  }
}

/** Returns whether there may be more. The same loop is slower inside of an async function. */
function takeSome(
  events: Iterator<HistoryEvent>,
  taken: { events: number; operations: number },
  keep: (event: HistoryEvent) => void,
): boolean {
  for (let count = 0; count < eventsPerLook; count++) {
    const next = events.next();
    if (next.done === true) return false;
    const event = next.value;
    taken.events++;
    if (event.type === 'invoke' && event.process !== 'nemesis') taken.operations++;
    keep(event);
  }
  return true;
}
