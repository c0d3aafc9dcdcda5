/** Converts a history to a list of operations, for display and analysis; the checkers themselves work on columns. */
import { EventColumns } from './event-columns.ts';
import type { TieRule } from './time-ties.ts';
import type { HistoryEvent, Operation } from '../history/operation.ts';

/**
 * Returns the operations ordered by invocation. Nemesis events are skipped, and an operation that never completed is
 * `info`. Positions are those of the events, even if two events have the same time.
 * @throws HistoryError when indices do not increase, or a process invokes twice, completes an operation that it did not
 * invoke, or acts after its info.
 */
export const pairOperations = (events: Iterable<HistoryEvent>): Operation[] =>
  pairWithTies(events, 'ordered').operations;

/** Number of events or operations between pauses. A batch takes well under a millisecond. */
const batchSize = 1_000;

const withoutPause = (): void => {};

/**
 * Like `pairOperations`, but applies the given tie rule. `tied` in the result counts the events that share their time
 * with another. `pause` is called between batches, and may throw.
 */
export function pairWithTies(
  history: Iterable<HistoryEvent>,
  ties: TieRule,
  pause: () => void = withoutPause,
): { readonly events: readonly HistoryEvent[]; readonly operations: Operation[]; readonly tied: number } {
  const events = asArray(history, pause);
  const columns = new EventColumns(events, { ties });
  while (columns.hasMore) {
    columns.advance(batchSize);
    pause();
  }
  const operations = Array.from({ length: columns.size }, (_, number) => {
    if (number % batchSize === 0) pause();
    return columns.operation(number);
  });
  return { events, operations, tied: columns.tied };
}

function asArray(history: Iterable<HistoryEvent>, pause: () => void): readonly HistoryEvent[] {
  if (Array.isArray(history)) return history as readonly HistoryEvent[];
  const events: HistoryEvent[] = [];
  for (const event of history) if (events.push(event) % batchSize === 0) pause();
  return events;
}
