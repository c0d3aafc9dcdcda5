/** Turns a flaw of a list into a readable counterexample. */
import { bruteForceLimit, hasLegalOrder } from '../../explain/brute-force.ts';
import { ValueIndex } from '../../explain/value-index.ts';
import { forcedOrders } from '../../explain/forced-orders.ts';
import { analyzeExcerpt, isSelfContained, truncateProof, analyzeOrders } from '../../explain/orders.ts';
import type { Operation } from '../../history/operation.ts';
import type { Counterexample, ForcedOrder } from '../../verdict.ts';
import { accusedRead } from './accused-read.ts';
import type { ListHistory } from './list-append.ts';
import { ListKind } from './list-columns.ts';
import type { ListFlaw } from './list-flaw.ts';
import { readsFrom, sentenceOf } from './list-sentences.ts';
import { flawHolds } from './verify.ts';
import type { ListPlace, ListAccusation } from './accusation.ts';

/** `found`: nothing is impossible before the operation that completes it. */
export function explainFlaw(place: ListPlace, found: ListFlaw): Counterexample {
  const flaw = withLaterAppend(place, found);
  const accused = accusedRead(place.history, flaw);
  const accusation = accusationOf(place, flaw, accused);
  const numbers = numbersOf(place, flaw);
  const byNumber = new Map([...numbers].map((number) => [number, place.operation(number)]));
  const operations = [...byNumber.values()].toSorted((one, other) => one.called - other.called || one.id - other.id);
  const subject = byNumber.get(accused) as Operation;
  const proof = truncateProof(place.dataType, operations, subject);
  const isFew = operations.length <= bruteForceLimit;
  // If appends are left out, another read may look impossible among these operations.
  const {
    found: _,
    alternatives,
    ...story
  } = isFew && !isSelfContained(place.dataType, proof.known, subject)
    ? analyzeExcerpt(place.dataType, operations, operations, subject)
    : analyzeOrders(place.dataType, proof, subject);
  return {
    key: place.key,
    sentence: sentenceOf(accusation, place.key),
    operations,
    ...story,
    forced: forcedIn(operations),
    alternatives: alternatives ?? [],
    verified: flawHolds(place, accusation) && (!isFew || !hasLegalOrder(place.dataType, proof.known)),
  };
}

/** If an element was read before it was appended, the append is part of the explanation. */
function withLaterAppend({ history }: ListPlace, flaw: ListFlaw): ListFlaw {
  if (flaw.kind !== 'thin-air') return flaw;
  const { columns, members } = history;
  const code = columns.codes.codeOf(columns.lists[flaw.read]?.[flaw.at] ?? null);
  const isAppend = (operation: number): boolean => {
    const kind = columns.kind.cells[operation];
    return (kind === ListKind.append || kind === ListKind.info) && columns.element.cells[operation] === code;
  };
  const late = members.find(isAppend);
  return late === undefined ? flaw : { kind: 'order', late, early: flaw.read, longest: flaw.read };
}

function accusationOf({ operation, dataType: { words } }: ListPlace, flaw: ListFlaw, last: number): ListAccusation {
  const subject = operation(last);
  const plain = { flaw, accused: subject, other: undefined, longest: undefined, last: subject, words };
  if (flaw.kind === 'incompatible') {
    return { ...plain, other: operation(last === flaw.read ? flaw.longest : flaw.read) };
  }
  if (flaw.kind !== 'order') return plain;
  const [late, early] = [operation(flaw.late), operation(flaw.early)];
  const accused = late.type === 'ok' ? late : early;
  const longest = late.f === 'append' && early.f === 'append' ? operation(flaw.longest) : undefined;
  return { ...plain, accused, other: accused === late ? early : late, longest };
}

/**
 * The operations that show the flaw. If they are few enough to read, also the appends of everything that was read
 * there.
 */
function numbersOf({ history, initial }: ListPlace, flaw: ListFlaw): ReadonlySet<number> {
  const { columns } = history;
  const kinds = columns.kind.cells;
  const isRead = (operation: number): boolean => kinds[operation] === ListKind.read;
  const core =
    flaw.kind === 'order'
      ? [flaw.late, flaw.early, ...(isRead(flaw.late) || isRead(flaw.early) ? [] : [flaw.longest])]
      : flaw.kind === 'incompatible'
        ? [flaw.read, flaw.longest]
        : [flaw.read];
  const elements = new Set(core.flatMap((operation) => codesOf(history, operation).slice(initial.length)));
  const appends = [...history.members].filter(
    (operation) =>
      (kinds[operation] === ListKind.append || kinds[operation] === ListKind.info) &&
      elements.has(columns.element.cells[operation] as number),
  );
  const all = new Set([...core, ...appends]);
  if (all.size <= bruteForceLimit && mostAtOnce(history, appends) <= fewAtOnce) return all;
  const at = 'at' in flaw ? flaw.at : 0;
  const shown = new Set(core.flatMap((operation) => codesOf(history, operation).slice(at, at + 1)));
  const relevant = appends.filter((operation) => shown.has(columns.element.cells[operation] as number));
  return new Set([...core, ...('at' in flaw ? relevant : [])]);
}

/** Appends in progress together, such as those of unknown outcome, have more orders than anyone could read. */
const fewAtOnce = 5;

/** The largest number of these appends that were in progress together. */
function mostAtOnce({ columns, called, returned }: ListHistory, appends: readonly number[]): number {
  const isOpenAt = (append: number, position: number): boolean =>
    (called[append] as number) <= position &&
    (columns.kind.cells[append] === ListKind.info || (returned[append] as number) >= position);
  const openAt = (position: number): number => appends.filter((append) => isOpenAt(append, position)).length;
  return Math.max(0, ...appends.map((append) => openAt(called[append] as number)));
}

const codesOf = ({ columns }: ListHistory, operation: number): number[] =>
  (columns.lists[operation] ?? []).map((value) => columns.codes.codeOf(value));

function forcedIn(operations: readonly Operation[]): ForcedOrder[] {
  return [...forcedOrders(new ValueIndex(null, [], []), operations), ...readsFrom(operations)];
}
