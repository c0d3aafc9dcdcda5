/** Turns a list violation into a readable counterexample. */
import { bruteForceLimit, hasLegalOrder } from '../../explain/brute-force.ts';
import { forcedOrders } from '../../explain/forced-orders.ts';
import { analyzeExcerpt, isSelfContained, truncateProof, analyzeOrders } from '../../explain/orders.ts';
import { describeGap, nameWithProcess } from '../../explain/phrases.ts';
import { ValueIndex } from '../../explain/value-index.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { isList, sameValue, showKey, showValue } from '../../history/value.ts';
import { capitalize, count, pluralize, instant, lookEqual } from '../../wording.ts';
import type { Counterexample, ForcedOrder } from '../../verdict.ts';
import type { ListSlice, ResolvedViolation } from './list-slice.ts';
import { findOffendingRead, type ListHistory, type ListViolation } from './list-append.ts';
import { ListKind } from './list-columns.ts';
import { verifyListViolation } from './verify.ts';
import type { ViolationKind } from '../../evidence.ts';

/** Builds the counterexample for `found`, which must be the earliest violation in the history. */
export function explainListViolation(slice: ListSlice, found: ListViolation): Counterexample {
  const violation = withLaterAppend(slice, found);
  const offender = findOffendingRead(slice.history, violation);
  const resolved = resolveViolation(slice, violation, offender);
  const numbers = selectOperations(slice, violation);
  const byNumber = new Map([...numbers].map((number) => [number, slice.operation(number)]));
  const operations = [...byNumber.values()].toSorted((one, other) => one.called - other.called || one.id - other.id);
  const subject = byNumber.get(offender) as Operation;
  const proof = truncateProof(slice.dataType, operations, subject);
  const isFew = operations.length <= bruteForceLimit;
  // If the selected operations omit some appends, a valid read may look impossible because its elements have no append.
  // `analyzeExcerpt` handles that case.
  const {
    found: _,
    alternatives,
    ...analysis
  } = isFew && !isSelfContained(slice.dataType, proof.known, subject)
    ? analyzeExcerpt(slice.dataType, operations, operations, subject)
    : analyzeOrders(slice.dataType, proof, subject);
  return {
    key: slice.key,
    kind: classify(resolved),
    sentence: describeListViolation(resolved, slice.key),
    operations,
    ...analysis,
    forced: forcedIn(operations),
    alternatives: alternatives ?? [],
    verified: verifyListViolation(slice, resolved) && (!isFew || !hasLegalOrder(slice.dataType, proof.known)),
  };
}

/**
 * A `thin-air` violation reports an element that was never appended. If the element was in fact appended after the
 * read, this function converts the violation to an `order` violation, so that the explanation includes the append.
 */
function withLaterAppend({ history }: ListSlice, violation: ListViolation): ListViolation {
  if (violation.kind !== 'thin-air') return violation;
  const { columns, members } = history;
  const code = columns.codes.codeOf(columns.lists[violation.read]?.[violation.at] ?? null);
  const isAppend = (operation: number): boolean => {
    const kind = columns.kind.cells[operation];
    return (kind === ListKind.append || kind === ListKind.info) && columns.element.cells[operation] === code;
  };
  const late = members.find(isAppend);
  return late === undefined ? violation : { kind: 'order', late, early: violation.read, longest: violation.read };
}

function resolveViolation(
  { operation, dataType: { words } }: ListSlice,
  violation: ListViolation,
  last: number,
): ResolvedViolation {
  const subject = operation(last);
  const plain = { violation, offender: subject, other: undefined, longest: undefined, last: subject, words };
  if (violation.kind === 'incompatible') {
    return { ...plain, other: operation(last === violation.read ? violation.longest : violation.read) };
  }
  if (violation.kind !== 'order') return plain;
  const late = operation(violation.late);
  const early = operation(violation.early);
  const offender = late.type === 'ok' ? late : early;
  const longest = late.f === 'append' && early.f === 'append' ? operation(violation.longest) : undefined;
  return { ...plain, offender, other: offender === late ? early : late, longest };
}

/**
 * Selects the operations to show: the operations involved in the violation, plus the appends of all elements that they
 * read. If that would be too many operations, includes only the appends of the offending elements.
 */
function selectOperations({ history, initial }: ListSlice, violation: ListViolation): ReadonlySet<number> {
  const { columns } = history;
  const kinds = columns.kind.cells;
  const isRead = (operation: number): boolean => kinds[operation] === ListKind.read;
  const core =
    violation.kind === 'order'
      ? [
          violation.late,
          violation.early,
          ...(isRead(violation.late) || isRead(violation.early) ? [] : [violation.longest]),
        ]
      : violation.kind === 'incompatible'
        ? [violation.read, violation.longest]
        : [violation.read];
  const elements = new Set(core.flatMap((operation) => codesOf(history, operation).slice(initial.length)));
  const appends = [...history.members].filter(
    (operation) =>
      (kinds[operation] === ListKind.append || kinds[operation] === ListKind.info) &&
      elements.has(columns.element.cells[operation] as number),
  );
  const all = new Set([...core, ...appends]);
  if (all.size <= bruteForceLimit && peakConcurrency(history, appends) <= maxConcurrentAppends) return all;
  const at = 'at' in violation ? violation.at : 0;
  const shown = new Set(core.flatMap((operation) => codesOf(history, operation).slice(at, at + 1)));
  const relevant = appends.filter((operation) => shown.has(columns.element.cells[operation] as number));
  return new Set([...core, ...('at' in violation ? relevant : [])]);
}

/**
 * The maximum number of concurrent appends to show. Larger groups, which are typical of indeterminate appends, have too
 * many possible orders to list.
 */
const maxConcurrentAppends = 5;

/** Returns the largest number of these appends that were pending at the same time. */
function peakConcurrency({ columns, called, returned }: ListHistory, appends: readonly number[]): number {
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

function classify({ violation: { kind }, offender, other }: ResolvedViolation): ViolationKind {
  if (kind === 'thin-air') return 'garbage-read';
  if (kind === 'duplicate') return kind;
  if (kind === 'lost-beginning') return 'stale-read';
  if (kind === 'incompatible' || other === undefined) return 'reordered';
  const [early, late] = other.returned < offender.called ? [other, offender] : [offender, other];
  return late === offender && late.f === 'read' ? 'stale-read' : early.f === 'read' ? 'future-read' : 'reordered';
}

// Describes list violations. Lists can be long, so only the relevant element is shown.

/** Longer lists are described by their length. */
const maxShownElements = 8;

function describeListViolation(resolved: ResolvedViolation, key: Value): string {
  const { violation, offender, other } = resolved;
  const from = key === null ? '' : ` from key ${showKey(key)}`;
  const who = `Process ${offender.process} read ${formatList(offender)}${from}${offender.node === undefined ? '' : ` at node ${offender.node}`}`;
  switch (violation.kind) {
    case 'thin-air':
      return `${who}, which contains ${elementAt(offender, violation.at)}, but no append of ${elementAt(offender, violation.at)} took effect.`;
    case 'lost-beginning':
      return `${who}, which does not start with the list's initial elements.`;
    case 'duplicate':
      return `${who}, which contains ${elementAt(offender, violation.at)} twice, although it was appended only once.`;
    case 'incompatible': {
      const rival = other as Operation;
      return `${who} and process ${rival.process} read ${formatList(rival)}, but neither is a prefix of the other: element ${count(violation.at + 1)} is ${elementAt(offender, violation.at)} in the first and ${elementAt(rival, violation.at)} in the second.`;
    }
    case 'order':
    default:
      return outOfOrder(resolved, key, who);
  }
}

function outOfOrder({ offender, other, longest, words }: ResolvedViolation, key: Value, who: string): string {
  const rival = other as Operation;
  const named = key === null ? '' : ` on key ${showKey(key)}`;
  if (offender.f === 'read' && rival.returned < offender.called) {
    const observer = rival.process === offender.process ? 'it' : `process ${rival.process}`;
    const owner = rival.process === offender.process ? 'its own' : `process ${rival.process}'s`;
    const earlier =
      rival.f === 'read'
        ? `${observer} had read ${formatList(rival)}`
        : `${owner} append of ${showValue(rival.input)} was acknowledged`;
    return `${who}, ${describeGap(rival.completedAt, offender.invokedAt, 'after')} ${earlier}.`;
  }
  const [early, late] = rival.returned < offender.called ? [rival, offender] : [offender, rival];
  if (early.f === 'read') {
    const gap = describeGap(early.completedAt, late.invokedAt, 'before');
    return `${capitalize(describeRead(early))}${named}, ${gap} ${nameWithProcess(late, words)} started.`;
  }
  const order = longest === undefined ? 'the list' : `the list that process ${longest.process} read`;
  return `${capitalize(nameWithProcess(early, words))}${named} completed ${describeGap(early.completedAt, late.invokedAt, 'before')} ${nameWithProcess(late, words)} started, but does not precede it in ${order}.`;
}

const describeRead = (read: Operation): string => `process ${read.process} read ${formatList(read)}`;

/** Yields the orderings that reads-from implies: each append precedes the reads that contain its element. */
function* readsFrom(operations: readonly Operation[]): Generator<ForcedOrder> {
  const appends = operations.filter(({ f }) => f === 'append');
  for (const read of operations.filter(({ f, type }) => f === 'read' && type === 'ok')) {
    for (const append of appends) {
      if (!isList(read.output) || !read.output.some((element) => sameValue(element, append.input))) continue;
      const shown = showValue(append.input);
      const why = lookEqual(read.completedAt, append.invokedAt)
        ? `The read of ${formatList(read)} returned ${shown}, and only one append adds that element.`
        : `The read of ${formatList(read)} returned ${shown} at ${instant(read.completedAt)}, and only the append invoked at ${instant(append.invokedAt)} adds that element.`;
      yield { before: append.id, after: read.id, rule: 'reads-from', why };
    }
  }
}

function formatList({ output }: Operation): string {
  if (!isList(output) || output.length <= maxShownElements) return showValue(output ?? []);
  return `a list of ${pluralize(output.length, 'element')} ending in ${showValue(output.at(-1) ?? null)}`;
}

const elementAt = ({ output }: Operation, at: number): string =>
  isList(output) && at < output.length ? showValue(output[at] ?? null) : 'missing';
