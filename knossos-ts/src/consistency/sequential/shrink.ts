/**
 * Builds a counterexample when an exhaustive search found no order but there is no cycle to report. Removes operations
 * as long as the rest still has no legal order. Whole groups of keys are removed first, then single operations that no
 * remaining operation observes. Neither kind of removal can make a legal history illegal.
 */
import { TimeUp, createWatch } from '../../check/watch.ts';
import { Rejection, type DataType } from '../../data-types/data-type.ts';
import { casRegister } from '../../data-types/register.ts';
import { observedValue, producedValue } from '../../data-types/register-values.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { sameValue, valueKey } from '../../history/value.ts';
import { computeClocks } from '../causal/clocks.ts';
import type { ModelCounterexample } from '../evidence/edges.ts';
import { buildIndex } from '../index/build-index.ts';
import type { HistoryIndex } from '../index/history-index.ts';
import { saturate } from './saturation.ts';
import { schedule } from './schedule.ts';

/**
 * Whether an operation can be removed: no remaining operation may observe it, and every remaining indeterminate
 * operation must still have an observer.
 */
function canRemove(rest: readonly Operation[], removed: Operation): boolean {
  const isObserved = (writer: Operation): boolean => {
    const produced = producedValue(writer);
    return rest.some((other) => {
      const seen = observedValue(other);
      return (
        produced !== undefined && seen !== undefined && sameValue(writer.key, other.key) && sameValue(produced, seen)
      );
    });
  };
  return !isObserved(removed) && rest.every((other) => other.type !== 'info' || isObserved(other));
}

/** Shrinks the history to a small counterexample. On timeout, returns the operations that remain at that point. */
export function shrinkToCounterexample(
  index: HistoryIndex,
  history: readonly Operation[],
  isLate: () => boolean,
): ModelCounterexample {
  const { initial } = index;
  const all = index.operations.toSorted((one, other) => one.called - other.called);
  const operations = shrinkOperations(shrinkKeys(all, initial, isLate), initial, isLate);
  const many = `${operations.length} operations by ${new Set(operations.map(({ process }) => process)).size} processes`;
  return {
    model: 'sequential',
    kind: 'no-order',
    sentence: `An exhaustive search found no order of these ${many} that respects the order within each process and explains every result.`,
    operations,
    cycle: [],
    verified:
      verifyNoOrder(operations, casRegister(initial), isLate) && operations.every((one) => history.includes(one)),
  };
}

/**
 * Removes whole keys, trying half of the keys at a time, then a quarter, and so on. This is safe because an operation
 * observes only its own key.
 */
function shrinkKeys(all: readonly Operation[], initial: Value, isLate: () => boolean): readonly Operation[] {
  let operations = all;
  let keys = [...new Set(all.map(({ key }) => valueKey(key)))];
  for (let size = keys.length >> 1; size > 0; size >>= 1) {
    for (let from = 0; from < keys.length && !isLate();) {
      const removed = new Set(keys.slice(from, from + size));
      const rest = operations.filter(({ key }) => !removed.has(valueKey(key)));
      if (isRefuted(rest, initial, isLate)) {
        operations = rest;
        keys = keys.filter((key) => !removed.has(key));
      } else from += size;
    }
  }
  return operations;
}

function shrinkOperations(all: readonly Operation[], initial: Value, isLate: () => boolean): readonly Operation[] {
  let operations = all;
  for (let changed = true; changed && !isLate();) {
    changed = false;
    for (const operation of operations) {
      if (isLate()) break;
      const rest = operations.filter((other) => other !== operation);
      if (!canRemove(rest, operation) || !isRefuted(rest, initial, isLate)) continue;
      operations = rest;
      changed = true;
    }
  }
  return operations;
}

/** Whether the operations provably have no sequential order. Returns false on timeout. */
function isRefuted(operations: readonly Operation[], initial: Value, isLate: () => boolean): boolean {
  const built = buildIndex(operations, initial);
  if (built.kind !== 'indexed') return false;
  try {
    const watch = createWatch(isLate);
    const clocked = computeClocks(built.index, undefined, watch);
    if (clocked.kind !== 'clocks') return false;
    const { successors, state } = saturate(built.index, clocked.clocks, watch);
    return state === 'cyclic' || schedule(built.index, successors, isLate).kind === 'none';
  } catch (error) {
    if (error instanceof TimeUp) return false;
    throw error;
  }
}

// Verifies that a set of operations has no sequential order. The search here is independent of the searches that
// find violations: it tries every interleaving, without any of their pruning.

/** The maximum number of states to visit. */
const maxStates = 100_000;

/**
 * Returns true if no order exists. Returns false if an order exists or the search reaches its state or time limit.
 * Indeterminate operations need not take effect.
 */
export function verifyNoOrder(
  operations: readonly Operation[],
  dataType: DataType<unknown>,
  isLate: () => boolean,
): boolean {
  const names = [...new Set(operations.map(({ process }) => process))];
  const sessions = names.map((name) => operations.filter(({ process }) => process === name));
  const keys = [...new Set(operations.map(({ key }) => valueKey(key)))];
  const seen = new Set<string>();
  const first = { next: sessions.map(() => 0), values: keys.map(() => dataType.init) };
  const open = [first];
  for (let state = open.pop(); state !== undefined; state = open.pop()) {
    const { next, values } = state;
    if (next.every((at, session) => sessions[session]!.every(({ type }, index) => index < at || type === 'info')))
      return false;
    const name = `${next.join()} ${valueKey(values.map((value) => dataType.key(value)))}`;
    if (seen.has(name)) continue;
    if (seen.size === maxStates || isLate()) return false;
    seen.add(name);
    sessions.forEach((session, number) => {
      const operation = session[next[number] as number];
      if (operation === undefined) return;
      const key = keys.indexOf(valueKey(operation.key));
      const after = dataType.step(values[key], operation);
      if (after instanceof Rejection) return;
      open.push({ next: next.with(number, (next[number] as number) + 1), values: values.with(key, after) });
    });
  }
  return true;
}
