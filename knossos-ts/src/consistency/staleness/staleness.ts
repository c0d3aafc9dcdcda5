/**
 * Measures the staleness of reads. A write w' is definitely newer than a write w if w' was invoked after w had taken
 * effect, that is, after w or a read of w completed. For a read of w:
 * - k is the number of definitely newer writes to the key that completed before the read started.
 * - t is the time from the first of those completions to the start of the read.
 *
 * Both are lower bounds on the true staleness, and both are 0 if the read is not provably stale.
 */
import { findFirstIndex } from '../../binary-search.ts';
import { observedValue, producedValue } from '../../data-types/register-values.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { operationsByKey } from '../../intake/operations-in.ts';
import { isList, valueKey, type ValueKey } from '../../history/value.ts';

type ReadVisitor = (operation: Operation, k: number, t: number) => void;

interface Write {
  readonly called: number;
  readonly returned: number;
  readonly completedAt: number;
  /** The history position by which the write had definitely taken effect. */
  effectiveBy: number;
  /** The index of this write among all writes to the same key, in invocation order. */
  rank: number;
}

/** The writes and reads of one key. */
interface Key {
  readonly writes: Write[];
  /** Whether the key has writes other than appends. */
  isWritten: boolean;
  /** Whether the key has appends. If it has other writes too, the source of a read is unknown. */
  isAppendedTo: boolean;
  readonly observations: Operation[];
  /** For each observation, the index of the write that it saw, or -1 for the initial value. */
  readonly seen: number[];
  readonly producers: Map<ValueKey, number>;
  /**
   * The writes of null, in invocation order. In each entry, `freshest` is the write index of the delete that returned
   * last among the entries up to this one.
   */
  readonly deletes: { readonly called: number; readonly freshest: number }[];
}

const several = -2;

const emptyList: unique symbol = Symbol('the empty list');

/**
 * Calls `visit` for each read and failed cas whose source is known, key by key. Fresh reads get 0 for k and t. Returns
 * the number of reads whose source is unknown. `operations` must be sorted by invocation, as `pairOperations` returns
 * them.
 */
function measureReads(operations: readonly Operation[], initial: Value, visit: ReadVisitor): number {
  let undecided = 0;
  for (const ofKey of operationsByKey(operations)) undecided += measureKey(ofKey, initial, visit);
  return undecided;
}

function measureKey(operations: readonly Operation[], initial: Value, visit: ReadVisitor): number {
  const key = collectWrites(operations);
  let undecided = 0;
  for (const operation of operations) {
    if (operation.type !== 'ok') continue;
    const seen = seenBy(operation, key);
    if (seen === undefined) continue;
    const isMixed = key.isWritten && key.isAppendedTo;
    const freshest = seen === valueKey(null) && !isMixed ? freshestDelete(key, operation, initial) : undefined;
    if (freshest !== undefined) {
      key.observations.push(operation);
      key.seen.push(freshest);
      continue;
    }
    const write = seen === emptyList ? -1 : (key.producers.get(seen) ?? (seen === valueKey(initial) ? -1 : several));
    if (isMixed || write === several || (write >= 0 && seen === valueKey(initial))) {
      undecided++;
      continue;
    }
    key.observations.push(operation);
    key.seen.push(write);
    const source = key.writes[write];
    // A write has taken effect by the time a read of its value returns. If that read returned before the write was even
    // invoked, use the write's invocation as that time instead. Otherwise the write would count as newer than itself.
    if (source !== undefined && operation.returned < source.effectiveBy)
      source.effectiveBy = Math.max(operation.returned, source.called);
  }
  measureObservations(key, visit);
  return undecided;
}

/**
 * For a read of null with several possible sources, returns the source that makes the read least stale. Of the deletes
 * invoked before the read returned, that is the one that returned last. If there is no such delete, returns -1 for the
 * initial value.
 */
function freshestDelete({ deletes }: Key, read: Operation, initial: Value): number | undefined {
  if (deletes.length + Number(initial === null) < 2) return undefined;
  const last = deletes[firstAfter(deletes, read.returned) - 1];
  return last === undefined ? (initial === null ? -1 : undefined) : last.freshest;
}

/**
 * Returns the value that a read or failed cas observed. For an append-only list this is the last element. For a
 * register that holds a list, it is the whole list. Returns undefined for a successful cas, which cannot be stale.
 */
function seenBy(operation: Operation, { isWritten }: Key): ValueKey | typeof emptyList | undefined {
  if (operation.f === 'read') {
    const { output } = operation;
    if (isWritten || !isList(output)) return valueKey(output);
    return output.length === 0 ? emptyList : valueKey(output.at(-1) as Value);
  }
  const seen = producedValue(operation) === undefined ? observedValue(operation) : undefined;
  return seen === undefined ? undefined : valueKey(seen);
}

function collectWrites(operations: readonly Operation[]): Key {
  const key: Key = {
    writes: [],
    isWritten: false,
    isAppendedTo: false,
    observations: [],
    seen: [],
    producers: new Map(),
    deletes: [],
  };
  for (const operation of operations) {
    if (operation.type === 'fail') continue;
    const produced = operation.f === 'append' ? operation.input : producedValue(operation);
    if (produced === undefined) continue;
    if (operation.f === 'append') key.isAppendedTo = true;
    else key.isWritten = true;
    const value = valueKey(produced);
    key.producers.set(value, key.producers.has(value) ? several : key.writes.length);
    const { called, returned, completedAt } = operation;
    if (produced === null && operation.f !== 'append') {
      const before = key.deletes.at(-1)?.freshest ?? -1;
      const isFreshest = returned >= (key.writes[before]?.returned ?? -1);
      key.deletes.push({ called, freshest: isFreshest ? key.writes.length : before });
    }
    key.writes.push({ called, returned, completedAt, effectiveBy: returned, rank: 0 });
  }
  return key;
}

/**
 * Computes the staleness measures k and t (see `StaleRead`) for every read of a key. As writes complete, they are added
 * to two Fenwick trees (Fenwick 1994), both indexed by invocation order. For each read, `counts` gives the number of
 * completed writes that were invoked after the read's source took effect. `earliest` gives the earliest completion time
 * among those writes.
 */
function measureObservations({ writes, observations, seen }: Key, visit: ReadVisitor): void {
  const byCall = writes.toSorted((one, other) => one.called - other.called);
  for (const [rank, write] of byCall.entries()) write.rank = rank;
  const byReturn = writes
    .filter(({ returned }) => returned !== Infinity)
    .toSorted((one, other) => one.returned - other.returned);
  const counts = new Int32Array(writes.length + 1);
  const earliest = new Float64Array(writes.length + 1).fill(Infinity);
  let taken = 0;
  // Observations are ordered by invocation, like the operations.
  for (const [index, operation] of observations.entries()) {
    const write = seen[index] as number;
    for (let next = byReturn[taken]; next !== undefined && next.returned < operation.called; next = byReturn[++taken]) {
      // The trees are indexed in reverse invocation order, so that the writes invoked after a given position form a
      // prefix.
      for (let at = writes.length - next.rank; at <= writes.length; at += at & -at) {
        counts[at] = (counts[at] as number) + 1;
        earliest[at] = Math.min(earliest[at] as number, next.completedAt);
      }
    }
    const effectiveBy = write < 0 ? -Infinity : (writes[write]?.effectiveBy ?? Infinity);
    let k = 0;
    let first = Infinity;
    for (let at = writes.length - firstAfter(byCall, effectiveBy); at > 0; at -= at & -at) {
      k += counts[at] as number;
      first = Math.min(first, earliest[at] as number);
    }
    visit(operation, k, k === 0 ? 0 : Math.max(operation.invokedAt - first, 0));
  }
}

/** Returns the index of the first write invoked after `position`. */
function firstAfter(byCall: readonly Pick<Write, 'called'>[], position: number): number {
  return findFirstIndex(byCall.length, (at) => (byCall[at]?.called ?? 0) > position);
}

export interface StaleRead {
  readonly operation: Operation;
  /** The number of definitely newer writes that completed before the read started. */
  readonly k: number;
  /** Nanoseconds from the earliest completion of a definitely newer write to the start of the read. */
  readonly t: number;
}

/**
 * Lists the reads and failed cas operations that are definitely stale, in invocation order. `operations` must be sorted
 * by invocation, as `pairOperations` returns them.
 */
export function staleReads(operations: readonly Operation[], initial: Value = null): readonly StaleRead[] {
  const found: StaleRead[] = [];
  measureReads(operations, initial, (operation, k, t) => {
    if (k > 0) found.push({ operation, k, t });
  });
  return found.toSorted((one, other) => one.operation.called - other.operation.called);
}

export interface Staleness {
  /** Statistics over all reads and failed cas operations. Fresh reads count as 0. */
  readonly reads: { readonly count: number; readonly stale: number; readonly k: Summary; readonly t: Summary };
  /** The read with the highest k, with ties broken by t. Undefined if no read was stale. */
  readonly worst: StaleRead | undefined;
  /** The number of reads whose source is ambiguous. They are excluded from `reads`. */
  readonly undecided: number;
}

/**
 * Summarizes the staleness of a history's reads. `operations` must be sorted by invocation, as `pairOperations` returns
 * them.
 */
export function stalenessOf(operations: readonly Operation[], initial: Value = null): Staleness {
  const tally = new Tally();
  const undecided = measureReads(operations, initial, (operation, k, t) => tally.add(operation, k, t));
  const { k, t, fresh, worst } = tally;
  const reads = { count: fresh + k.length, stale: k.length, k: summarize(k, fresh), t: summarize(t, fresh) };
  return { reads, worst, undecided };
}

/** Accumulates staleness statistics. Fresh reads are the vast majority, so they are counted instead of stored. */
class Tally {
  readonly k: number[] = [];
  readonly t: number[] = [];
  fresh = 0;
  worst: StaleRead | undefined;

  add(operation: Operation, k: number, t: number): void {
    if (k === 0) {
      this.fresh++;
      return;
    }
    this.k.push(k);
    this.t.push(t);
    const { worst } = this;
    if (worst === undefined || k > worst.k || (k === worst.k && t > worst.t)) this.worst = { operation, k, t };
  }
}

/** Quantiles of a sample, and a histogram with power-of-two buckets. */
export interface Summary {
  readonly p50: number;
  readonly p99: number;
  readonly max: number;
  /**
   * Each bucket counts the numbers that are greater than the previous bucket's `upTo` and at most its own `upTo`. The
   * bounds are 0, 1, 2, 4 and so on, until the maximum is covered.
   */
  readonly histogram: readonly { readonly upTo: number; readonly count: number }[];
}

/** Summarizes non-negative numbers, plus `zeros` additional zeros. Quantiles use the nearest-rank method. */
export function summarize(numbers: readonly number[], zeros: number = 0): Summary {
  const sorted = Float64Array.from(numbers);
  sorted.sort();
  const total = zeros + sorted.length;
  const quantile = (fraction: number): number => sorted[Math.max(Math.ceil(fraction * total) - 1, 0) - zeros] ?? 0;
  const max = sorted.at(-1) ?? 0;
  const histogram: { upTo: number; count: number }[] = [];
  let next = 0;
  for (let upTo = 0; zeros + next < total || upTo < Math.min(total, 1); upTo = upTo === 0 ? 1 : upTo * 2) {
    const before = upTo === 0 ? -zeros : next;
    while (next < sorted.length && (sorted[next] as number) <= upTo) next++;
    histogram.push({ upTo, count: next - before });
  }
  return { p50: quantile(0.5), p99: quantile(0.99), max, histogram };
}
