/**
 * Rewrites a history so that its final values can be compared: each operation then reads or updates a single key, and
 * equal states have equal values. The events keep their positions, because the operations refer to them.
 */
import { effectsOf, parseParts } from '../../data-types/effects.ts';
import { renamer, vocabularies } from '../../data-types/function-names.ts';
import { membersSeen } from '../../data-types/set.ts';
import { groupBy } from '../../grouping.ts';
import type { HistoryEvent, Operation, Value } from '../../history/operation.ts';
import { partsIn } from '../../history/results.ts';
import { isList, valueKey, type ValueKey } from '../../history/value.ts';
import { isRead } from './final-values.ts';

export interface PairedHistory {
  readonly events: readonly HistoryEvent[];
  readonly operations: readonly Operation[];
}

/** Applies `change` to both events of each operation. */
function mapEvents(
  { events, operations }: PairedHistory,
  change: (event: HistoryEvent, operation: Operation) => HistoryEvent,
): readonly HistoryEvent[] {
  const byId = new Map(operations.map((operation) => [operation.id, operation]));
  const open = new Map<number, Operation | undefined>();
  return events.map((event) => {
    if (event.process === 'nemesis') return event;
    if (event.type === 'invoke') open.set(event.process, byId.get(event.index));
    const operation = open.get(event.process);
    return operation === undefined ? event : change(event, operation);
  });
}

/** Gives the functions their canonical names, splits transactions into their parts, and sorts the members of sets. */
export function toReadsAndUpdates(recorded: PairedHistory, isSet: boolean): PairedHistory {
  const rename = renamer(vocabularies[isSet ? 'set' : 'key-value']);
  const events = mapEvents(recorded, (event, operation) => {
    if (event.f === 'txn') return effectsOf(operation).readOnly ? { ...event, f: 'read' } : event;
    // A name such as `final-read` marks a read as final, so it must not be replaced.
    return isRead(event.f) ? event : rename(event);
  });
  const operations = recorded.operations.flatMap((operation) => {
    if (operation.f === 'txn') return splitTransaction(operation);
    const named = isRead(operation.f) ? { ...operation, f: 'read' } : rename(operation);
    const hasMembers = isSet && named.f === 'read' && (named.output === null || isList(named.output));
    return hasMembers ? { ...named, output: membersSeen(named) } : named;
  });
  return { events, operations };
}

/** Whether a transaction has a part that `toReadsAndUpdates` would drop although it may write, such as an increment. */
export const hasUnknownPart = (operation: Operation): boolean =>
  operation.f === 'txn' &&
  operation.type !== 'fail' &&
  parseParts(operation).length < ((partsIn(operation.output) ?? partsIn(operation.input))?.length ?? 0);

/** The reads of a transaction that also writes are left out, because they cannot be final. */
function splitTransaction(transaction: Operation): readonly Operation[] {
  const { readOnly, refused } = effectsOf(transaction);
  const type = refused ? 'fail' : transaction.type;
  return parseParts(transaction).flatMap(({ f, key, value = null }) => {
    if (f === 'r') return readOnly ? { ...transaction, type, f: 'read', key, input: null, output: value } : [];
    return f === 'c' ? [] : { ...transaction, type, f: f === 'w' ? 'write' : f, key, input: value, output: null };
  });
}

/**
 * Returns the grow-only part of a set's history: the elements that clients added and cannot have removed. A removal
 * without a value may empty the set, and a list may name several elements. The other updates are kept as failed
 * operations, so that the time of the last write is unchanged.
 */
export function withoutRemovedElements(history: PairedHistory, initial: Value): PairedHistory {
  const removals = history.operations.filter(({ f, type }) => f === 'remove' && type !== 'fail');
  const removed = new Map<ValueKey, ReadonlySet<ValueKey>>();
  for (const [name, own] of groupBy(removals, ({ key }) => valueKey(key)))
    removed.set(name, new Set(own.flatMap(({ input }) => [input, ...(isList(input) ? input : [])]).map(valueKey)));
  const preset = new Set(isList(initial) ? initial.map(valueKey) : []);
  const isKept = (key: Value, element: Value): boolean =>
    !preset.has(valueKey(element)) &&
    ![element, null].some((one) => removed.get(valueKey(key))?.has(valueKey(one)) === true);
  const isDropped = ({ f, key, input }: Operation): boolean => f !== 'read' && (f !== 'add' || !isKept(key, input));
  const events = mapEvents(history, (event, operation) => {
    const { type, key, value } = event;
    if (isDropped(operation)) return { ...event, f: 'remove', type: type === 'invoke' ? type : 'fail' };
    return operation.f === 'read' && isList(value)
      ? { ...event, value: value.filter((element) => isKept(key, element)) }
      : event;
  });
  return { events, operations: history.operations.filter((operation) => !isDropped(operation)) };
}
