/**
 * Finds the first operation whose result no legal order explains. The history up to that operation's return has a legal
 * order if the result is ignored, and none otherwise.
 */
import { inSteps, type DataType } from '../data-types/data-type.ts';
import { advanceInSlices, type Search } from '../search/resumable-search.ts';
import { searchFor } from '../search/search.ts';
import type { Operation } from '../history/operation.ts';
import { completed, pending, until } from '../history/prefix.ts';
import { findDirectViolation } from './direct/find-violation.ts';
import type { DirectViolation } from './direct/violation.ts';
import { firstViolated, type Violated } from '../history/first-violated.ts';

/** Known bounds on the position of a violation. */
export interface Bounds {
  /**
   * Upper bound: the operations that were called before this operation returned have no legal order. Default: the last
   * operation to return.
   */
  readonly to?: Operation | undefined;
  /** Lower bound: the operations that returned before this operation have a legal order. Default: unknown. */
  readonly from?: Operation | undefined;
  /** A violation that was found in the whole history without a search. If set, it replaces `from` and `to`. */
  readonly violation?: DirectViolation | undefined;
  /** A legal order that contains the operations that returned before `from`. */
  readonly order?: readonly Operation[] | undefined;
  /** The work of the search that found the violation. Refuting a prefix takes about as much. */
  readonly work?: number;
}

/** Returns the bounds from a search that found a violation at the return of `at`. */
export function boundsOf(search: Search, at: Operation): Bounds {
  const bounds = { from: search.reached?.next, to: at, work: search.work };
  try {
    return { ...bounds, order: search.order(search.work) };
  } catch {
    // The data type may throw while the order is replayed, which must not change the verdict.
    return bounds;
  }
}

/**
 * The work limit for one prefix, which is enough for a search that rarely backtracks. Twice `Bounds.work` is added. A
 * prefix that is still undecided at this limit counts as legal.
 */
const workPerPrefix = { atLeast: 100_000, perOperation: 60 };
/**
 * The work limit for a short first search of each prefix. That search runs before the check for direct violations,
 * because it is faster for most legal prefixes.
 */
const workAtFirst = { atLeast: 20_000, perOperation: 20 };
/** The work limit for all prefixes together, which amounts to a few seconds. */
const totalWork = 40_000_000;

interface Options {
  /**
   * Called whenever a prefix is found to have no legal order, with the last operation of that prefix. Longer prefixes
   * are reported first.
   */
  readonly onCloser: (last: Operation) => void;
  /** Tries to prove a violation in a prefix without a search. Returns the offending operation, or undefined. */
  readonly refute: (operations: readonly Operation[]) => Generator<void, Operation | undefined>;
}

/**
 * Returns the first impossible operation, or undefined if no operation has a result. `history` must have no legal
 * order. Pass it as recorded: operations such as drains must not be split into steps. Yields after each bounded unit of
 * work.
 */
export function* firstImpossible(
  dataType: DataType<unknown>,
  history: readonly Operation[],
  { from, to, violation, work }: Bounds,
  options: Partial<Options> = {},
): Generator<void, Operation | undefined> {
  const prefixes = new Prefixes(dataType, history, options, work);
  const last = prefixes.ends.length - 1;
  const known =
    violation === undefined ? prefixes.violated(from, to ?? prefixes.ends[last]) : prefixes.violatedBy(violation, last);
  return prefixes.ends[yield* firstViolated(known, (end) => prefixes.judge(end))];
}

/** Like `firstImpossible`, for a history that may be legal. Returns undefined if it is legal or undecided. */
export function* anyImpossible(
  dataType: DataType<unknown>,
  history: readonly Operation[],
): Generator<void, Operation | undefined> {
  const prefixes = new Prefixes(dataType, history, {});
  const found = yield* prefixes.judge(prefixes.ends.length - 1);
  return found && prefixes.ends[yield* firstViolated(found, (end) => prefixes.judge(end))];
}

/** The prefixes of a history, each of which ends with the return of an operation. */
class Prefixes {
  /** The completed operations, in order of return. */
  readonly ends: readonly Operation[];
  readonly #dataType: DataType<unknown>;
  readonly #history: readonly Operation[];
  readonly #options: Partial<Options>;
  readonly #indices: ReadonlyMap<number, number>;
  readonly #extraWork: number;
  #left = totalWork;

  constructor(dataType: DataType<unknown>, history: readonly Operation[], options: Partial<Options>, work = 0) {
    this.#extraWork = 2 * work;
    this.#dataType = dataType;
    this.#history = history;
    this.#options = options;
    this.ends = completed(history);
    this.#indices = new Map(this.ends.map(({ id }, index) => [id, index]));
  }

  /** Returns the operation's index in `ends`. A step such as 7.1 or 7.2 has the index of operation 7. */
  indexOf(operation: Operation | undefined): number | undefined {
    return operation && (this.#indices.get(operation.id) ?? this.#indices.get(Math.floor(operation.id)));
  }

  *judge(end: number): Generator<void, Violated | undefined> {
    const last = this.ends[end];
    if (last === undefined || this.#left <= 0) return undefined;
    const found = yield* this.#violationUntil(last, end);
    if (found !== undefined) this.#options.onCloser?.(this.ends[Math.min(found.to, end)] as Operation);
    return found;
  }

  *#violationUntil(last: Operation, end: number): Generator<void, Violated | undefined> {
    const known = until(last, this.#history);
    const refuted = yield* this.#options.refute?.(known) ?? [];
    if (refuted !== undefined) return this.violated(undefined, refuted);
    const { dataType, operations } = inSteps(this.#dataType, known);
    yield;
    const search = searchFor(dataType, operations);
    const limit = ({ atLeast, perOperation }: typeof workPerPrefix): number =>
      Math.max(atLeast, operations.length * perOperation);
    let result = yield* advanceInSlices(search, limit(workAtFirst));
    if (result === undefined) {
      const violation = findDirectViolation(this.#dataType, operations);
      if (violation !== undefined) return this.violatedBy(violation, end);
      yield;
      result = yield* advanceInSlices(search, limit(workPerPrefix) + this.#extraWork);
    }
    this.#left -= search.work;
    if (result?.legal !== false) return undefined;
    return this.violated(search.reached?.next, result.at);
  }

  /** Derives bounds from a direct violation in the prefix with index `end`. */
  violatedBy({ needsLaterResults: needsMore = false, subject, operations }: DirectViolation, end: number): Violated {
    if (!needsMore) return this.violated(undefined, subject);
    const next = this.indexOf(completed(operations).at(-1)) ?? end;
    return next < end ? { to: end, next } : { to: end };
  }

  /**
   * Returns bounds on the shortest prefix without a legal order. The operations that returned before `from` must have a
   * legal order, and the operations called before `to` returned must have none. The upper bound may lie beyond `to`,
   * because the violation may depend on results that arrived later. For example, a cas may be refused after its new
   * value has already been read.
   */
  violated(from: Operation | undefined, to: Operation | undefined): Violated {
    const low = this.indexOf(from) ?? 0;
    const known = this.indexOf(to) ?? 0;
    const last = this.ends[known];
    const isOpen = (one: Operation): boolean =>
      last !== undefined && one.called <= last.returned && revealsMore(this.#dataType, one);
    const high = this.ends.findLastIndex((one, index) => index <= known || isOpen(one));
    if (high > known) return { from: low, to: high, next: known };
    return from === undefined ? { to: high } : { from: low, to: high, next: low };
  }
}

/** Whether the operation's result rules out effects that were possible while it was pending. */
function revealsMore(dataType: DataType<unknown>, operation: Operation): boolean {
  const open = pending(operation);
  if (dataType.readOnly?.(operation) === true) return !dataType.readOnly(open);
  if (dataType.total?.(operation) === true && dataType.total(open)) return false;
  const effect = dataType.effect?.(operation);
  return effect === undefined || effect !== dataType.effect?.(open);
}
