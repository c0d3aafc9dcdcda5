/**
 * The timing of transactions in a history, or in the prefix of a history that ends when a given transaction returns. A
 * transaction that is still pending at the end of the prefix may commit at any time with any result.
 */
import type { Operation } from '../../history/operation.ts';
import type { EventColumns } from '../../intake/event-columns.ts';
import { Dependency, missing, never } from '../graph/dependency-graph.ts';
import { Outcome, type TransactionColumns } from './transaction-columns.ts';
import type { TransactionReader } from './transaction-reader.ts';

/** The event positions of each transaction's invocation and return. `returned` is -1 for a pending transaction. */
export interface Positions {
  readonly called: Int32Array;
  readonly returned: Int32Array;
  /**
   * 1 for each transaction to check. Unchecked transactions must not share a key with checked ones. Default: all are
   * checked.
   */
  readonly isJudged?: Uint8Array;
  /**
   * Whether the `strong-` (real-time) levels also need process edges. They do if timestamps tie, because real time then
   * does not imply process order.
   */
  readonly addsProcessOrder?: boolean;
}

/**
 * Returns the event positions for deciding isolation levels. Events with equal timestamps are ordered by the tie rule
 * of the `EventColumns`, but the transactions of one process always stay in order.
 */
export const levelPositions = ({ called, returned, tied }: EventColumns): Positions => ({
  called,
  returned,
  addsProcessOrder: tied > 0,
});

/** Feeds operations to a reader as if their events were streamed. `operations` must be ordered by invocation. */
export function replay(operations: readonly Operation[], reader: TransactionReader): Positions {
  for (const operation of operations) reader.invoked(operation.f, operation.input, operation);
  const completed = [...operations.entries()].toSorted(([, one], [, other]) => one.returned - other.returned);
  for (const [transaction, { f, type, output }] of completed) reader.completed(transaction, f, type, output);
  return {
    called: Int32Array.from(operations, ({ called }) => called),
    returned: Int32Array.from(operations, ({ returned }) => (returned === Infinity ? missing : returned)),
  };
}

export interface KnownHistory {
  /** 1 for each transaction that was acknowledged within the prefix. */
  readonly isOk: Uint8Array;
  /**
   * For each transaction T, the number of transactions that were invoked before T returned, or `never` if T is pending.
   */
  readonly until: Int32Array;
  /**
   * The additional dependencies that the `strong-` (real-time) form of a level must respect, as a `Dependency` mask.
   */
  readonly strong: number;
}

/** Returns the prefix that ends with the return of transaction `last`, or by default the whole history. */
export function knownHistory(
  { size, outcome }: TransactionColumns,
  { called, returned, isJudged, addsProcessOrder = false }: Positions,
  last: number = missing,
): KnownHistory {
  const end = last < 0 ? never : returned[last]!;
  const isOk = new Uint8Array(size);
  const until = new Int32Array(size).fill(never);
  for (let one = 0; one < size; one++) {
    if (outcome.cells[one] !== Outcome.ok || isJudged?.[one] === 0) continue;
    const at = returned[one]!;
    if (at > end || (at === end && one > last)) continue;
    isOk[one] = 1;
    until[one] = countInvokedBy(called, at, one);
  }
  return { isOk, until, strong: Dependency.realtime | (addsProcessOrder ? Dependency.process : 0) };
}

/**
 * Counts the transactions invoked at or before `position`. The search starts at transaction `from`, which must have
 * been invoked by then.
 */
export function countInvokedBy(called: Int32Array, position: number, from: number): number {
  let step = 1;
  while (from + step < called.length && called[from + step]! <= position) step *= 2;
  let low = from + (step >> 1);
  let high = Math.min(from + step, called.length);
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (called[middle]! <= position) low = middle;
    else high = middle;
  }
  return low + 1;
}

/**
 * Returns, for each transaction, the next committed transaction of the same process. A pending transaction has no
 * successor.
 */
export function processSuccessors(
  { previous }: TransactionColumns,
  { isOk }: KnownHistory,
  happened: Uint8Array,
): Int32Array {
  const next = new Int32Array(happened.length).fill(missing);
  for (let one = 0; one < happened.length; one++) {
    if (happened[one] === 0) continue;
    let before = previous.cells[one]!;
    while (before >= 0 && isOk[before] === 0) before = previous.cells[before]!;
    if (before >= 0) next[before] = one;
  }
  return next;
}
