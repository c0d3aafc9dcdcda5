/**
 * Views of a recorded history: its operations, in total or by key, and its nemesis events. The operations of a long
 * history are created on each access, so iterate over them instead of collecting them.
 */
import { groupBy } from '../grouping.ts';
import { type GroupedOperations, longHistoryOf } from './long-history.ts';
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { pairOperations } from './pair-operations.ts';
import { valueKey, type ValueKey } from '../history/value.ts';

/**
 * Returns the operations in invocation order, like `pairOperations`.
 * @throws HistoryError as `pairOperations` does.
 */
export const operationsIn = (events: readonly HistoryEvent[]): readonly Operation[] =>
  longHistoryOf(events)?.operations ?? pairOperations(events);

export const nemesisEventsIn = (events: readonly HistoryEvent[]): readonly HistoryEvent[] =>
  longHistoryOf(events)?.nemesis ?? events.filter(({ process }) => process === 'nemesis');

/** Yields the operations of each key in invocation order. Keys are ordered by their first operation. */
export function* operationsByKey(operations: readonly Operation[]): Generator<readonly Operation[]> {
  const groups = longHistoryOf(operations)?.grouped();
  if (groups === undefined) yield* grouped(operations).values();
  else for (const key of groups.keys.keys()) yield groups.operationsOf(key);
}

/**
 * Returns a function that looks up the operations on a key, in invocation order. It builds an index on first use, so
 * reuse it across keys.
 */
export function keyedOperations(operations: readonly Operation[]): (key: Value) => readonly Operation[] {
  const long = longHistoryOf(operations);
  if (long !== undefined) {
    let index: GroupedOperations | undefined;
    return (key) => {
      index ??= long.grouped();
      const keyIndex = index.indexOf(key);
      return keyIndex === undefined ? [] : index.operationsOf(keyIndex);
    };
  }
  let groups: ReadonlyMap<ValueKey, readonly Operation[]> | undefined;
  return (key) => (groups ??= grouped(operations)).get(valueKey(key)) ?? [];
}

const grouped = (operations: readonly Operation[]): ReadonlyMap<ValueKey, readonly Operation[]> =>
  groupBy(operations, ({ key }) => valueKey(key));
