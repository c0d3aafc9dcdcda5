import type { HistoryEvent, Value } from '../../history/operation.ts';

/**
 * Returns the event with a different value. The fields are listed explicitly, because object spread is several times
 * slower.
 */
export function withValue(event: HistoryEvent, value: Value): HistoryEvent {
  if (value === event.value) return event;
  const { index, time, process, type, f, key, error, node, final } = event;
  if (error !== undefined || node !== undefined || final !== undefined) return { ...event, value };
  return { index, time, process, type, f, key, value };
}
