/**
 * Shrinks a history that has no legal order to a smaller history that also has none. A removal must never make a legal
 * history illegal, so only two kinds are tried: removing all operations that involve a certain value, and removing an
 * operation that changes nothing. Removing a single write would not be safe, because it would leave reads of a value
 * that was never written. Removals are tried in the order of delta debugging (Zeller & Hildebrandt 2002).
 */
import type { DataType } from '../data-types/data-type.ts';
import { seesAbsence, observedValue, producedValue } from '../data-types/register-values.ts';
import { advanceInSlices } from '../search/resumable-search.ts';
import { searchFor } from '../search/search.ts';
import { addToGroup } from '../grouping.ts';
import type { Operation } from '../history/operation.ts';
import { sameValue, valueKey, type ValueKey } from '../history/value.ts';

/** Work limits, in search units. */
export interface ShrinkBudget {
  /**
   * The work limit for checking one candidate history. A candidate that is still undecided at the limit counts as
   * legal.
   */
  readonly perCandidate: number;
  /** The limit for all candidates. Shrinking stops when it is reached. */
  readonly total: number;
}

/** The default limits, which allow a few seconds of shrinking in total. */
const defaultBudget: ShrinkBudget = { perCandidate: 1_000_000, total: 60_000_000 };

/**
 * The sizes, in operations, of the history suffixes that `keepLast` tries in turn. The cause of a violation is usually
 * near the end.
 */
const lastCalls = [50, 1_000, 20_000];

/**
 * Returns a smaller violated history that still contains `offending`. `history` must be violated, but legal if the
 * result of `offending` is ignored. Calls `onSmaller` with each smaller violated history. Yields after each bounded
 * unit of work.
 */
export function* shrink(
  dataType: DataType<unknown>,
  history: readonly Operation[],
  offending: Operation,
  onSmaller: (kept: readonly Operation[]) => void,
  budget: ShrinkBudget = defaultBudget,
): Generator<void, readonly Operation[]> {
  const oracle = new Oracle(dataType, offending, onSmaller, budget);
  const bound = history.filter(
    (operation) => operation.type !== 'fail' && (operation.type === 'ok' || !oracle.isReadOnly(operation)),
  );
  yield;
  const kept = yield* dropAll(oracle, dataType.relevant?.(bound) ?? bound);
  return dataType.relevant?.(kept) ?? kept;
}

/**
 * Tries each kind of removal once. One pass suffices, because an operation that is necessary stays necessary in a
 * smaller history.
 */
function* dropAll(oracle: Oracle, history: readonly Operation[]): Generator<void, readonly Operation[]> {
  let kept = history;
  if (oracle.isRegister) kept = yield* dropUnits(oracle, history, history.filter(seesAbsence), itself);
  if (oracle.isRegister && !kept.some(seesAbsence)) {
    kept = yield* keepLast(oracle, kept);
    yield;
    const values = new ValueBlocks(kept);
    kept = yield* dropUnits(oracle, kept, values.all, (some) => values.blockOf(some));
  }
  return yield* dropUnits(oracle, kept, kept.filter(oracle.isReadOnly), itself);
}

/**
 * Tries to remove all operations on values that neither the last few operations nor the offending operation use.
 * Returns `history` unchanged if that would remove the violation.
 */
function* keepLast(oracle: Oracle, history: readonly Operation[]): Generator<void, readonly Operation[]> {
  for (const calls of lastCalls) {
    if (calls * 2 > history.length) return history;
    const values = new ValueBlocks(history);
    const near = new ValueBlocks([...history.slice(-calls), oracle.offending]);
    const wanted = new Set(near.all);
    const block = values.blockOf(values.all.filter((value) => !wanted.has(value)));
    const candidate = history.filter((operation) => !block.has(operation));
    yield;
    if (!block.has(oracle.offending) && (yield* oracle.isIllegal(candidate))) return candidate;
  }
  return history;
}

const itself = (operations: readonly Operation[]): ReadonlySet<Operation> => new Set(operations);

/**
 * Removes as many units as possible, where a unit is an operation or a value. It first tries to remove half of the
 * units at a time, then a quarter, and so on down to single units.
 */
function* dropUnits<Unit>(
  oracle: Oracle,
  history: readonly Operation[],
  units: readonly Unit[],
  operationsOf: (units: readonly Unit[]) => ReadonlySet<Operation>,
): Generator<void, readonly Operation[]> {
  let kept = history;
  let left = units;
  for (let size = Math.ceil(units.length / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    const needed: Unit[] = [];
    for (let from = 0; from < left.length; from += size) {
      if (oracle.isSpent) return kept;
      const chunk = left.slice(from, from + size);
      const block = operationsOf(chunk);
      const candidate = kept.filter((operation) => !block.has(operation));
      oracle.charge(kept.length + block.size);
      const isOptional = candidate.length < kept.length && !block.has(oracle.offending);
      if (isOptional && (yield* oracle.isIllegal(candidate))) kept = candidate;
      else for (const unit of chunk) needed.push(unit);
    }
    left = needed;
  }
  return kept;
}

/** Decides whether a history is illegal, until its work limit is reached. */
class Oracle {
  readonly offending: Operation;
  readonly #dataType: DataType<unknown>;
  readonly #onSmaller: (kept: readonly Operation[]) => void;
  readonly #perCandidate: number;
  #left: number;

  constructor(
    dataType: DataType<unknown>,
    offending: Operation,
    onSmaller: (kept: readonly Operation[]) => void,
    budget: ShrinkBudget,
  ) {
    this.#perCandidate = budget.perCandidate;
    this.#left = budget.total;
    this.offending = offending;
    this.#dataType = dataType;
    this.#onSmaller = onSmaller;
  }

  get isSpent(): boolean {
    return this.#left <= 0;
  }

  readonly isReadOnly = (operation: Operation): boolean => this.#dataType.readOnly?.(operation) === true;

  get isRegister(): boolean {
    return this.#dataType.isRegister === true;
  }

  charge(work: number): void {
    this.#left -= work;
  }

  *isIllegal(history: readonly Operation[]): Generator<void, boolean> {
    const search = searchFor(this.#dataType, history);
    const result = yield* advanceInSlices(search, this.#perCandidate);
    this.charge(search.work);
    if (result?.legal !== false) return false;
    this.#onSmaller(history);
    return true;
  }
}

/**
 * Groups operations by value, so that they can be removed together. In a legal order, the operations on one value form
 * contiguous runs. Each run starts with a write of the value, and ends when the value is overwritten or replaced by a
 * cas. An order therefore stays legal after removing all operations on a value and on the values derived from it.
 */
export class ValueBlocks {
  readonly #touching = new Map<ValueKey, Operation[]>();
  /** For each value, the new values that cas operations replace it with. */
  readonly #derived = new Map<ValueKey, ValueKey[]>();

  constructor(history: readonly Operation[]) {
    for (const operation of history) {
      const observed = observedValue(operation);
      const produced = producedValue(operation);
      if (observed !== undefined) addToGroup(this.#touching, valueKey(observed), operation);
      if (produced !== undefined) addToGroup(this.#touching, valueKey(produced), operation);
      if (observed !== undefined && produced !== undefined && !sameValue(observed, produced)) {
        addToGroup(this.#derived, valueKey(observed), valueKey(produced));
      }
    }
  }

  /** All values, in order of first use. */
  get all(): ValueKey[] {
    return [...this.#touching.keys()];
  }

  blockOf(some: readonly ValueKey[]): ReadonlySet<Operation> {
    const values = new Set(some);
    // Iterating over a Set also visits the members added during the loop.
    for (const member of values) for (const next of this.#derived.get(member) ?? []) values.add(next);
    return new Set([...values].flatMap((member) => this.#touching.get(member) ?? []));
  }
}
