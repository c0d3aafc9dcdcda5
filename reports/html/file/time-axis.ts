/**
 * Chooses the time axis of a history file. Checkers rely on the order of events, and a file's timestamps may be missing,
 * have any unit, or contradict that order. Such a history is drawn by position instead.
 */
import type { CheckedHistory, HistoryEvent } from 'knossos-ts';

export interface TimeAxis {
  /**
   * The events, with their times converted to this axis, in nanoseconds. On an axis of positions, consecutive positions
   * are one second apart.
   */
  readonly events: readonly HistoryEvent[];
  readonly isUntimed: boolean;
  /**
   * Whether the axis uses the file's timestamps unchanged. Only then does it match the times that the checker's
   * explanations quote.
   */
  readonly isAsWritten: boolean;
  /** The file's timestamp at which the axis starts. Null on an axis of positions. */
  readonly origin: number | null;
  /** A sentence that explains the axis. */
  readonly note: string;
}

/**
 * The minimum time span of a history, in total and per event. If the span is smaller, the timestamps are assumed to be
 * counters, or to have a coarser unit than nanoseconds.
 */
const minSpan = { total: 1e7, perEvent: 100 } as const;

export function chooseTimeAxis({ events, ties, analysis }: CheckedHistory): TimeAxis {
  const times = events.filter(isClient).map(({ time }) => time);
  const first = times[0] ?? 0;
  const span = (times.at(-1) ?? 0) - (times[0] ?? 0);
  const isSorted = times.every((time, index) => time >= (times[index - 1] ?? time));
  if (isSorted && span >= Math.max(minSpan.total, times.length * minSpan.perEvent)) {
    const origin = first < 0 || first > span ? first : 0;
    const note = `Timestamps are read as nanoseconds${origin === 0 ? '' : ', and count from the first operation'}.`;
    return {
      events: events.map((event) => ({ ...event, time: Math.max(0, event.time - origin) })),
      isUntimed: false,
      isAsWritten: origin === 0,
      origin,
      note,
    };
  }
  const why =
    analysis.realTime === false
      ? 'The file records only the order within each process, so bars of different processes are not comparable.'
      : isSorted
        ? 'The file has no timestamps, or they are too close together to be nanoseconds.'
        : 'The timestamps contradict the order in which the events were checked.';
  const note = `The axis shows the position of each event, not time. ${why}`;
  return { events: byPosition(events, ties === 'concurrent'), isUntimed: true, isAsWritten: false, origin: null, note };
}

const isClient = ({ process }: HistoryEvent): boolean => process !== 'nemesis';

/** Numbers the client events from 1. If `areTiesConcurrent`, consecutive events with one timestamp share a position. */
function byPosition(events: readonly HistoryEvent[], areTiesConcurrent: boolean): readonly HistoryEvent[] {
  let position = 0;
  let last = NaN;
  return events.map((event) => {
    if (!isClient(event)) return { ...event, time: (position + 0.5) * 1e9 };
    if (!areTiesConcurrent || event.time !== last) position++;
    last = event.time;
    return { ...event, time: position * 1e9 };
  });
}
