/** Finds out what the transactions of a history do, from the first one that writes, or from what they read. */
import type { HistoryEvent, Value } from '../history/operation.ts';
import { isList } from '../history/value.ts';

export interface Peeked {
  readonly kind: 'lists' | 'registers';
  /** The whole history. */
  readonly events: Iterable<HistoryEvent>;
}

/** Reads no further than necessary. */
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

/** What an event that writes shows about its history. */
export const kindOf = (event: HistoryEvent): Peeked['kind'] =>
  isAppend(event.f) || partsIn(event).some(isAppend) ? 'lists' : 'registers';

/** Where everybody only reads, an empty list is the initial value. */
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

/** Whether a transaction names the version that it expects. */
export const doesCompare = (event: HistoryEvent): boolean => partsIn(event).includes('c');

/** The functions of the parts of a transaction. */
const partsIn = ({ f, value }: HistoryEvent): readonly Value[] =>
  f === 'txn' && isList(value) ? value.map((part) => (isList(part) ? (part[0] ?? null) : null)) : [];
