/**
 * The rules that prune the search for a sequential order of registers, counters and sets. A data type's own lookahead
 * is not used, because it may rely on real time.
 */
import { findFirstIndex } from '../../binary-search.ts';
import { amountOf, countSeen, sum, type Count } from '../../data-types/counter.ts';
import type { DataType } from '../../data-types/data-type.ts';
import { observedValue, producedValue } from '../../data-types/register-values.ts';
import { membersSeen } from '../../data-types/set.ts';
import { groupBy } from '../../grouping.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { sameValue, valueKey } from '../../history/value.ts';

/** The rules for one key. */
export interface Pruning {
  /** Whether the operations are known to have no order, without a search. */
  readonly isRefuted?: boolean;
  /** Whether applying `update` to `state` makes the result of another pending operation impossible for good. */
  readonly isDeadEnd?: (state: unknown, update: Operation, isPending: (other: Operation) => boolean) => boolean;
  /** Whether an update that is no dead end can always come next, so that no alternative needs to be tried. */
  readonly isGreedy?: boolean;
}

/**
 * Whether any two updates either commute or overwrite each other. An indeterminate update can then wait until the
 * result of another operation requires it. `DataType.relevant` ignores real time for these data types.
 */
export const canDeferUpdates = ({ isRegister, name }: DataType<unknown>): boolean =>
  isRegister === true || name === 'counter' || name === 'set';

export function derivePruning({ isRegister, name, init }: DataType<unknown>, ofKey: readonly Operation[]): Pruning {
  if (isRegister === true) return pruneRegister(ofKey, init as Value);
  if (name === 'counter') return pruneCounter(ofKey, init as Count);
  return name === 'set' ? pruneSet(ofKey) : {};
}

const keyOf = (value: Value | undefined) => (value === undefined ? undefined : valueKey(value));

/** A value that still has to be observed may be overwritten only if it can be written again. */
function pruneRegister(operations: readonly Operation[], initial: Value): Pruning {
  const observers = groupBy(operations, (one) => (one.type === 'ok' ? keyOf(observedValue(one)) : undefined));
  const writers = groupBy(operations, (one) => keyOf(producedValue(one)));
  return {
    isRefuted: [...observers.keys()].some((value) => value !== valueKey(initial) && !writers.has(value)),
    isDeadEnd(state, update, isPending) {
      const value = valueKey(state as Value);
      if (writers.get(value)?.findLast(isPending) !== undefined) return false;
      return observers.get(value)?.some((one) => one !== update && isPending(one)) === true;
    },
  };
}

const added = (operation: Operation): Count => (operation.f === 'add' ? amountOf(operation) : 0);

/** A counter that only grows must not exceed a count that still has to be observed. */
function pruneCounter(operations: readonly Operation[], initial: Count): Pruning {
  if (operations.some((one) => added(one) < 0)) return {};
  const max = operations.map(added).reduce(sum, initial);
  const minByProcess = new Map<number, Count>();
  for (const operation of operations) {
    const min = sum(minByProcess.get(operation.process) ?? initial, added(operation));
    const seen = countSeen(operation) ?? min;
    if (operation.type === 'ok' && (seen < min || seen > max)) return { isRefuted: true };
    minByProcess.set(operation.process, seen);
  }
  const observers = operations
    .filter((one) => countSeen(one) !== undefined)
    .toSorted((one, other) => Number(countSeen(one)) - Number(countSeen(other)));
  return {
    isDeadEnd(state, update, isPending) {
      // This rule has already made sure that no observer of a lower count is pending.
      let at = findFirstIndex(observers.length, (index) => countSeen(observers[index]!)! >= (state as Count));
      while (at < observers.length && !isPending(observers[at]!)) at++;
      const lowest = observers[at];
      return lowest !== undefined && sum(state as Count, added(update)) > (countSeen(lowest) as Count);
    },
  };
}

/** A set that only grows must not gain an element that a pending read lacks. Gaining any other element is harmless. */
function pruneSet(operations: readonly Operation[]): Pruning {
  if (operations.some(({ f }) => f === 'remove')) return {};
  const reads = operations
    .filter(({ f }) => f === 'read')
    .toSorted((one, other) => membersSeen(one).length - membersSeen(other).length);
  return {
    isGreedy: operations.every(({ f, output }) => f === 'read' || output === null),
    isDeadEnd(_state, { input }, isPending) {
      const smallest = reads.find(isPending);
      return smallest !== undefined && !membersSeen(smallest).some((member) => sameValue(member, input));
    },
  };
}
