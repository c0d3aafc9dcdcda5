/**
 * Checks whether the history of one list is linearizable, provided that each element is appended once. The running time
 * is linear in the number of operations and the total length of the reads.
 *
 * The idea comes from Elle (Kingsbury & Alvaro 2020): the longest read reveals the order of all observed appends, and
 * every other read must be a prefix of it. This assigns each operation a level, which is its rank in any legal order.
 * The reads of the initial list are on the lowest level. Next comes the first append, then the reads that end with its
 * element, then the second append, and so on. Appends that no read observed are on the highest level, or are left out
 * if they are indeterminate. Sorting by level gives a legal order, unless an operation returned before an operation on
 * a lower level was called.
 */
import { IntTable, none } from '../../intake/int-table.ts';
import { ListKind, type ListColumns } from './list-columns.ts';

/** The operations of one list. `called` and `returned` are indexed by operation number. */
export interface ListHistory {
  readonly columns: ListColumns;
  readonly called: Int32Array;
  /** The position at which each operation returned. Meaningless for operations that did not return. */
  readonly returned: Int32Array;
  /** The numbers of the list's operations, in invocation order. */
  readonly members: Int32Array;
  /** The codes of the initial elements. */
  readonly initial: readonly number[];
}

export type ListFinding =
  | { readonly kind: 'legal'; readonly levels: Levels }
  | { readonly kind: 'violated'; readonly violation: ListViolation }
  /** An element was appended twice, or an operation is not supported. */
  | { readonly kind: 'undecided' };

/** The appends, in the order in which they must have taken effect. */
export interface Levels {
  /** For each element of the longest read, the operation that appended it, or -1 for an initial element. */
  readonly appends: Int32Array;
  /** The successful appends that no read observed, in invocation order. */
  readonly unseen: readonly number[];
}

/** The number of operations or elements between two yields. */
const perPiece = 2 ** 15;

export function* judgeList(history: ListHistory): Generator<void, ListFinding> {
  const { columns, members } = history;
  const kinds = columns.kind.cells;
  if (members.some((operation) => kinds[operation] === ListKind.foreign)) return { kind: 'undecided' };
  const longest = longestRead(history);
  const order = Int32Array.from(longest < 0 ? [] : (columns.lists[longest] as []), (value) =>
    columns.codes.codeOf(value),
  );
  const mismatch = yield* compare(history, order, longest);
  if (mismatch !== undefined) return { kind: 'violated', violation: mismatch };
  yield;
  const appends = appendsByElement(history);
  const placed = assignLevels(history, order, longest, appends);
  if ('kind' in placed) return { kind: 'violated', violation: placed };
  if (appends.isAmbiguous) return { kind: 'undecided' };
  yield;
  const violation = yield* sweep(history, placed, longest);
  return violation === undefined ? { kind: 'legal', levels: placed } : { kind: 'violated', violation };
}

function longestRead({ columns, members }: ListHistory): number {
  let longest = -1;
  for (const operation of members) {
    if (columns.kind.cells[operation] !== ListKind.read) continue;
    const length = columns.lists[operation]?.length ?? 0;
    if (longest < 0 || length > (columns.lists[longest]?.length ?? 0)) longest = operation;
  }
  return longest;
}

/** Checks that every read starts with the initial elements and is a prefix of the longest read. */
function* compare(
  { columns, members, initial }: ListHistory,
  order: Int32Array,
  longest: number,
): Generator<void, ListViolation | undefined> {
  let work = 0;
  for (const operation of members) {
    if (columns.kind.cells[operation] !== ListKind.read) continue;
    const list = columns.lists[operation] ?? [];
    for (let at = 0; at < Math.max(list.length, initial.length); at++) {
      const code = at < list.length ? columns.codes.codeOf(list[at] ?? null) : none;
      if (at < initial.length && code !== initial[at]) return { kind: 'lost-beginning', read: operation, at };
      if (code !== order[at]) return { kind: 'incompatible', read: operation, longest, at };
      if (++work % perPiece === 0) yield;
    }
  }
  return undefined;
}

interface Appends {
  readonly byElement: IntTable;
  /** Whether an element was appended twice, or an initial element was appended again. */
  readonly isAmbiguous: boolean;
}

function appendsByElement({ columns, members, initial }: ListHistory): Appends {
  const byElement = new IntTable(members.length);
  let isAmbiguous = false;
  const initialElements = new Set(initial);
  for (const operation of members) {
    if (
      (columns.kind.cells[operation] as number) >= ListKind.dropped ||
      columns.kind.cells[operation] === ListKind.read
    ) {
      continue;
    }
    const element = columns.element.cells[operation] as number;
    if (byElement.get(element) !== none || initialElements.has(element)) isAmbiguous = true;
    byElement.set(element, operation);
  }
  return { byElement, isAmbiguous };
}

/** Finds the append of each element of the longest read. */
function assignLevels(
  { columns, members, initial }: ListHistory,
  order: Int32Array,
  longest: number,
  { byElement, isAmbiguous }: Appends,
): Levels | ListViolation {
  const appends = new Int32Array(Math.max(order.length, initial.length)).fill(-1);
  const seen = new Set<number>();
  for (let at = initial.length; at < order.length; at++) {
    const append = byElement.get(order[at] as number);
    if (append === none) {
      const isRepeated = order.indexOf(order[at] as number) < at;
      return { kind: isRepeated ? 'duplicate' : 'thin-air', read: longest, at };
    }
    if (seen.has(append) && !isAmbiguous) return { kind: 'duplicate', read: longest, at };
    seen.add(append);
    appends[at] = append;
  }
  const isUnseen = (operation: number): boolean =>
    columns.kind.cells[operation] === ListKind.append && !seen.has(operation);
  return { appends, unseen: Array.from(members.filter(isUnseen)) };
}

/**
 * Checks that the levels agree with real time, from lowest to highest. Returns a violation if an operation returned
 * before an operation on a lower level was called.
 */
function* sweep(
  history: ListHistory,
  { appends, unseen }: Levels,
  longest: number,
): Generator<void, ListViolation | undefined> {
  const { columns, called, returned, initial } = history;
  const readers = readersByLength(history, appends.length);
  let late = -1;
  const lateCall = (): number => (late < 0 ? -1 : (called[late] as number));
  const isEarly = (operation: number): boolean =>
    columns.kind.cells[operation] !== ListKind.info && (returned[operation] as number) < lateCall();
  for (let length = initial.length; length <= appends.length; length++) {
    const append = length === initial.length ? -1 : (appends[length - 1] as number);
    if (append >= 0) {
      if (isEarly(append)) return { kind: 'order', late, early: append, longest };
      if ((called[append] as number) > lateCall()) late = append;
    }
    const { first, last } = readers;
    const early = first[length] as number;
    if (early >= 0 && isEarly(early)) return { kind: 'order', late, early, longest };
    const read = last[length] as number;
    if (read >= 0 && (called[read] as number) > lateCall()) late = read;
    if (length % perPiece === 0) yield;
  }
  const early = unseen.find(isEarly);
  return early === undefined ? undefined : { kind: 'order', late, early, longest };
}

/**
 * For each list length, finds two of the reads that returned a list of that length: the first to return and the last to
 * be called. Uses -1 if there is no such read.
 */
function readersByLength(
  { columns, members, called, returned }: ListHistory,
  maxLength: number,
): { readonly first: Int32Array; readonly last: Int32Array } {
  const first = new Int32Array(maxLength + 1).fill(-1);
  const last = new Int32Array(maxLength + 1).fill(-1);
  for (const operation of members) {
    if (columns.kind.cells[operation] !== ListKind.read) continue;
    const length = columns.lists[operation]?.length ?? 0;
    const one = first[length] as number;
    const other = last[length] as number;
    if (one < 0 || (returned[operation] as number) < (returned[one] as number)) first[length] = operation;
    if (other < 0 || (called[operation] as number) > (called[other] as number)) last[length] = operation;
  }
  return { first, last };
}

/** Builds a legal order by listing the operations from the lowest level to the highest. */
export function levelOrder({ columns, members, initial }: ListHistory, { appends, unseen }: Levels): number[] {
  const reads = Array.from({ length: appends.length + 1 }, (): number[] => []);
  for (const operation of members) {
    if (columns.kind.cells[operation] === ListKind.read) reads[columns.lists[operation]?.length ?? 0]?.push(operation);
  }
  const order = [...(reads[initial.length] ?? [])];
  for (let length = initial.length + 1; length <= appends.length; length++) {
    order.push(appends[length - 1] as number);
    for (const read of reads[length] ?? []) order.push(read);
  }
  return [...order, ...unseen];
}

/** A violation, in terms of operation numbers. explanation.ts turns it into a counterexample. */
export type ListViolation =
  /** The read contains an element, at index `at`, that was never appended. */
  | { readonly kind: 'thin-air'; readonly read: number; readonly at: number }
  /** The read does not start with the initial elements. */
  | { readonly kind: 'lost-beginning'; readonly read: number; readonly at: number }
  /** The read contains an element twice, although it was appended once. */
  | { readonly kind: 'duplicate'; readonly read: number; readonly at: number }
  /** Neither `read` nor `longest` is a prefix of the other: they differ at index `at`. */
  | { readonly kind: 'incompatible'; readonly read: number; readonly longest: number; readonly at: number }
  /**
   * `early` returned before `late` was called, but the read `longest` shows that `late` must have taken effect first.
   */
  | { readonly kind: 'order'; readonly late: number; readonly early: number; readonly longest: number };

/** Returns the offending read, which is the last to return among the reads involved in the violation. */
export function findOffendingRead({ columns, returned }: ListHistory, violation: ListViolation): number {
  if (violation.kind !== 'incompatible' && violation.kind !== 'order') return violation.read;
  const isRead = (operation: number): boolean => columns.kind.cells[operation] === ListKind.read;
  const shown =
    violation.kind === 'incompatible'
      ? [violation.read, violation.longest]
      : [violation.late, violation.early].filter(isRead);
  const isLater = (one: number, other: number): boolean =>
    (returned[one] as number) - (returned[other] as number) > 0 || (returned[one] === returned[other] && one > other);
  return shown.reduce((last, read) => (isLater(read, last) ? read : last), shown[0] ?? violation.longest);
}
