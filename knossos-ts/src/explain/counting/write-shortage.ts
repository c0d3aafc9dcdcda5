/**
 * Refutes a register history by counting. Suppose that an operation leaves the register with a value other than v, and
 * a later operation observes v. A write of v then took effect between the call of the first and the return of the
 * second. Disjoint intervals of this kind need distinct writes, so a history is illegal if some of them together
 * overlap fewer writes than there are intervals (the necessary condition of Hall's marriage theorem).
 *
 * This decides a split brain with many indeterminate writes, for which the search would try every subset of the writes.
 * The intervals are chosen by dynamic programming, in O(n log n + nc) for c concurrent writes. The rule is incomplete:
 * it counts one value at a time, and assumes that every indeterminate cas can succeed.
 */
import { observedValue, producedValue } from '../../data-types/register-values.ts';
import { groupBy } from '../../grouping.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { completed } from '../../history/prefix.ts';
import { valueKey, type ValueKey } from '../../history/value.ts';

export interface Shortage {
  readonly value: Value;
  /** The disjoint intervals in which the register must have changed to the value, in time order. */
  readonly changes: readonly Change[];
  /**
   * All operations that may have caused one of the changes. There are fewer writers than changes, which proves the
   * violation.
   */
  readonly writers: readonly Operation[];
}

export interface Change {
  /** An operation after which the register held a different value. */
  readonly before: Operation;
  /** An operation that was called after `before` returned, and observed the value. */
  readonly after: Operation;
}

/** The number of operations or changes between two yields. */
const perPiece = 2_000;

/** Returns the shortage that ends first, or undefined if none is found. `history` must be sorted by invocation. */
export function* findShortage(history: readonly Operation[]): Generator<void, Shortage | undefined> {
  const changes = yield* findChanges(history);
  const writers = groupBy(history, (operation) => {
    if (operation.type === 'fail') return undefined;
    const written = keyOf(producedValue(operation));
    return written === keyOf(observedValue(operation)) ? undefined : written;
  });
  let first: Shortage | undefined;
  for (const [value, some] of changes) {
    const found = yield* selectChanges(some, writers.get(value) ?? []);
    if (found === undefined) continue;
    if (first === undefined || lastObserver(found).returned < lastObserver(first).returned) first = found;
  }
  return first;
}

/** Returns the operation that observed the last change. Its result makes the shortage of writes certain. */
export const lastObserver = ({ changes }: Shortage): Operation => (changes.at(-1) as Change).after;

const keyOf = (value: Value | undefined): ValueKey | undefined => (value === undefined ? undefined : valueKey(value));

/**
 * For each value, returns the intervals in which the register changed to that value. No interval contains another, so
 * sorting by start also sorts them by end.
 */
function* findChanges(history: readonly Operation[]): Generator<void, ReadonlyMap<ValueKey, readonly Change[]>> {
  const returns = completed(history);
  const changes = new Map<ValueKey, Change[]>();
  // Both variables refer to operations that have already returned. `latest` is the operation that was called last.
  // `other` is the last-called operation that left a different value in the register than `latest` did.
  let latest: Operation | undefined;
  let other: Operation | undefined;
  let latestValue: ValueKey | undefined;
  let next = 0;
  for (const [index, after] of history.entries()) {
    if (index % perPiece === 0) yield;
    while ((returns[next]?.returned ?? Infinity) < after.called) {
      const returned = returns[next++] as Operation;
      const left = keyOf(producedValue(returned)) ?? keyOf(observedValue(returned));
      if (left === undefined) continue;
      if (returned.called > (latest?.called ?? -Infinity)) {
        if (left !== latestValue) other = latest;
        latest = returned;
        latestValue = left;
      } else if (left !== latestValue && returned.called > (other?.called ?? -Infinity)) other = returned;
    }
    const value = after.type === 'ok' ? keyOf(observedValue(after)) : undefined;
    const before = value === latestValue ? other : latest;
    if (value === undefined || before === undefined) continue;
    const list = changes.get(value) ?? [];
    changes.set(value, list);
    while ((list.at(-1)?.after.returned ?? -Infinity) > after.returned) list.pop();
    if (list.at(-1)?.before !== before) list.push({ before, after });
  }
  return changes;
}

/** A linked list of disjoint changes, latest first. */
interface Chain {
  readonly change: Change;
  readonly previous: Chain | undefined;
  /** The number of changes in this chain, minus the number of acknowledged writes that overlap any of them. */
  readonly deficit: number;
}

/**
 * The number of recent chains to try extending, in addition to the best chain. A recent chain is worth trying because
 * the same writes may overlap both it and the next change.
 */
const recentChains = 4;

/** Selects disjoint changes to one value, such that there are more changes than writes that overlap them. */
function* selectChanges(
  changes: readonly Change[],
  writers: readonly Operation[],
): Generator<void, Shortage | undefined> {
  const chains: Chain[] = [];
  let overlapping: Operation[] = [];
  // The first `ended` chains end before the current change starts. `best` is the one with the largest deficit among
  // them.
  let best: Chain | undefined;
  let ended = 0;
  let called = 0;
  let indeterminate = 0;
  for (const change of changes) {
    if (chains.length % perPiece === 0) yield;
    const start = change.before.called;
    const end = change.after.returned;
    while ((writers[called]?.called ?? Infinity) <= end) {
      const writer = writers[called++] as Operation;
      if (writer.type === 'info') indeterminate++;
      else overlapping.push(writer);
    }
    overlapping = overlapping.filter(({ returned }) => returned >= start);
    while ((chains[ended]?.change.after.returned ?? Infinity) < start) {
      const chain = chains[ended++] as Chain;
      if (chain.deficit > (best?.deficit ?? 0)) best = chain;
    }
    const chain = [undefined, best, ...chains.slice(Math.max(0, ended - recentChains), ended)]
      .map((previous) => extend(previous, change, overlapping))
      .reduce((one, other) => (other.deficit > one.deficit ? other : one));
    if (chain.deficit > indeterminate) return toShortage(chain, writers);
    chains.push(chain);
  }
  return undefined;
}

/** Appends a change to a chain. Writes that were called before the previous change ended are not counted again. */
function extend(previous: Chain | undefined, change: Change, overlapping: readonly Operation[]): Chain {
  const countedUntil = previous?.change.after.returned ?? -Infinity;
  const added = overlapping.filter(({ called }) => called > countedUntil).length;
  return { change, previous, deficit: (previous?.deficit ?? 0) + 1 - added };
}

function toShortage(last: Chain, candidates: readonly Operation[]): Shortage {
  const changes: Change[] = [];
  for (let chain: Chain | undefined = last; chain !== undefined; chain = chain.previous) changes.push(chain.change);
  changes.reverse();
  let next = 0;
  const writers = candidates.filter(({ called, returned }) => {
    while ((changes[next]?.after.returned ?? Infinity) < called) next++;
    const change = changes[next];
    return change !== undefined && change.before.called <= returned;
  });
  return { value: observedValue(last.change.after) as Value, changes, writers };
}
