/** Detects whether transactions operate on lists or registers, from the first write or else from the values read. */
import type { HistoryEvent, Value } from '../history/operation.ts';
import { isList } from '../history/value.ts';

export interface Peeked {
  readonly kind: 'lists' | 'registers';
  /** The whole history, including the events that were consumed to detect its kind. */
  readonly events: Iterable<HistoryEvent>;
}

/** Detects the kind of a history. Consumes a stream only up to its first write. */
export function peek(history: Iterable<HistoryEvent>): Peeked {
  if (Array.isArray(history)) {
    const events = history as readonly HistoryEvent[];
    const first = events.find(doesWrite);
    return { kind: first === undefined ? kindSeen(events) : kindOf(first), events };
  }
  const rest = history[Symbol.iterator]();
  const begun: HistoryEvent[] = [];
  for (let next = rest.next(); next.done !== true; next = rest.next()) {
    begun.push(next.value);
    if (doesWrite(next.value)) break;
  }
  const last = begun.at(-1);
  const isKnown = last !== undefined && doesWrite(last);
  return { kind: isKnown ? kindOf(last) : kindSeen(begun), events: joined(begun, rest) };
}

function* joined(begun: readonly HistoryEvent[], rest: Iterator<HistoryEvent>): Generator<HistoryEvent> {
  yield* begun;
  for (let next = rest.next(); next.done !== true; next = rest.next()) yield next.value;
}

const isAppend = (name: Value): boolean => name === 'append' || name === ':append';

/** Returns the kind of history that a write implies. */
export const kindOf = (event: HistoryEvent): Peeked['kind'] =>
  isAppend(event.f) || partsIn(event).some(isAppend) ? 'lists' : 'registers';

/** Classifies a read-only history. A list in a result is taken as the initial value of a list, not of a register. */
const kindSeen = (events: readonly HistoryEvent[]): Peeked['kind'] =>
  events.some(sawList) && events.every(({ process, f }) => process === 'nemesis' || f === 'read' || f === 'txn')
    ? 'lists'
    : 'registers';

const sawList = ({ type, f, value }: HistoryEvent): boolean =>
  type === 'ok' &&
  isList(value) &&
  (f === 'read' || (f === 'txn' && value.some((part) => isList(part) && part[2] !== undefined && isList(part[2]))));

export const doesWrite = (event: HistoryEvent): boolean =>
  isAppend(event.f) || partsIn(event).some((name) => isAppend(name) || name === 'w' || name === 'c');

/** Whether a transaction compares a version number. */
export const doesCompare = (event: HistoryEvent): boolean => partsIn(event).includes('c');

/** Returns the function names of a transaction's parts. */
const partsIn = ({ f, value }: HistoryEvent): readonly Value[] =>
  f === 'txn' && isList(value) ? value.map((part) => (isList(part) ? (part[0] ?? null) : null)) : [];
