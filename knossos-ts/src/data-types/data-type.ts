/**
 * The sequential specification of an object: a state, and the operations that are legal in it. An engine searches for
 * an order of a concurrent history that satisfies this specification. To check an object that is not in the catalogue,
 * write a data type. `init`, `step`, `key` and `describe` are enough; the other members mostly make checks faster.
 */
import type { Operation, Value } from '../history/operation.ts';
import type { ValueKey } from '../history/value.ts';

export interface DataType<S> {
  readonly name: string;
  readonly init: S;
  /**
   * Returns the state after the operation, or the reason why it cannot happen in this state. Must not change `state`.
   * Never called for a `fail`. An `info` operation has no output to compare; `step` returns the effect that it would
   * have. Operations with equal `f`, `key`, `input`, `type` and `output` must behave the same, because engines call
   * `step` once for all of them.
   */
  step(state: S, operation: Operation): S | Rejection;
  /** Returns a key for the state. Different states must have different keys. */
  key(state: S): ValueKey;
  /**
   * Returns a function that normalizes results as clients record them. It replaces an operation's result with the form
   * that `step` expects, or turns the operation into a `fail` if the result reports no effect. It throws if it does not
   * recognize the function or the result; later operations are then not checked. Default: results are used unchanged.
   */
  reader?(operations: readonly Operation[]): (operation: Operation) => Operation;
  /**
   * Replaces each operation that takes several steps, such as a drain of a queue, by one operation per step, all within
   * its duration. Called after `reader`. Default: each operation is one step.
   */
  unfolded?(operations: readonly Operation[]): readonly Operation[];
  /**
   * True if the operation can never change the state. This may depend on its function and result, but not on the
   * current state: a write of 5 is a mutation even if the value is 5 already. Default: false for all.
   */
  readOnly?(operation: Operation): boolean;
  /**
   * Whether the state after any mutation depends only on that operation. True for registers; false (the default) for
   * counters, sets, queues and anything else that accumulates.
   */
  readonly overwrites?: boolean;
  /**
   * Whether the state is a single value with the operations in `register-values.ts`. This lets register engines and
   * explanations of violations inspect values. Default: false.
   */
  readonly isRegister?: boolean;
  /** Returns the state after this mutator, for data types with `overwrites`. The search also works without it. */
  leaves?(mutator: Operation): S;
  /**
   * Returns a key that is equal for operations with the same effect in every state, regardless of outcome, such as an
   * `ok` and an `info` write of 5. If omitted or undefined, operations are equivalent when `f`, `key`, `input`, `type`
   * and `output` are equal.
   */
  effect?(operation: Operation): ValueKey | undefined;
  /** Whether the operation is legal in every state, like a plain write. Default: false for all. */
  total?(operation: Operation): boolean;
  /** Whether the operation is total and the resulting state depends on nothing else. Default: false for all. */
  blind?(operation: Operation): boolean;
  /** Returns the operations that can affect the verdict. `operations` contains no `fail`. Default: all. */
  relevant?(operations: readonly Operation[]): readonly Operation[];
  /**
   * Returns lookahead rules that prune the search, derived from the whole history. `operations` contains no `fail`. If
   * omitted or undefined, nothing is pruned.
   */
  outlook?(operations: readonly Operation[]): Lookahead<S> | undefined;
  /**
   * Returns an order of the operations that is likely to be legal, which engines try before they search. `operations`
   * contains no `fail`. If omitted or undefined, there is no guess.
   */
  guess?(operations: readonly Operation[]): readonly Operation[] | undefined;
  /**
   * Returns the independent parts of the object that the operation touches, such as the keys of a map. Default: only
   * the operation's `key`.
   */
  partsOf?(operation: Operation): readonly Value[];
  /**
   * Returns a simpler data type that gives the same verdict for these operations with better explanations, such as a
   * register for a map with a single key. If omitted or undefined, this data type is used.
   */
  narrowed?(operations: readonly Operation[]): DataType<unknown> | undefined;
  /** Formats the state for display. */
  describe(state: S): string;
  /** How to describe operations in sentences. Default: their function names. */
  readonly words?: Words;
}

/**
 * Lookahead rules for pruning the search: facts about the states in all legal orders of a history. Every rule is
 * optional.
 */
export interface Lookahead<S> {
  /** Returns false only for a state that occurs in no legal order. */
  isViable?(state: S): boolean;
  /**
   * Returns true only if no read-only operation is legal in this state or in any later state before a blind operation.
   * Requires all mutators to be total.
   */
  isUnread?(state: S): boolean;
  /** Returns a simpler equivalent state, in which exactly the same remaining operations are legal. */
  simplest?(state: S): S;
  /**
   * Returns the state after an operation, for cases in which `step` would create many more states than `simplest`
   * keeps. Returns undefined to fall back to `step`.
   */
  after?(state: S, operation: Operation): S | undefined;
  /**
   * Returns a key that is equal for interchangeable operations: swapping two of them never changes whether an order is
   * legal. Returns undefined to fall back to `effect`.
   */
  alike?(operation: Operation): ValueKey | undefined;
}

/** How to describe operations in sentences. `on` is ` on key 17 at node n1`, or the part of it that applies. */
export interface Words {
  /** The name of the state: `value`, `queue`. */
  readonly state: string;
  /** A noun phrase that can follow "the" or "process 7's", such as `enqueue of 5`. */
  noun(operation: Operation): string;
  /** A past-tense phrase that can follow "process 7", such as `dequeued 5${on}`. */
  deed(operation: Operation, on: string): string;
  /** A participle phrase that can follow "process 7 cannot have". Default: the same as `deed`. */
  perfect?(operation: Operation, on: string): string;
}

/** Thrown by a data type when the next state would exceed its memory limit. */
export class TooLarge extends Error {}

/** Why an operation cannot happen. The text is created on demand, because a search rejects millions of operations. */
export class Rejection {
  readonly #why: () => string;

  constructor(why: () => string) {
    this.#why = why;
  }

  get reason(): string {
    return this.#why();
  }
}

/** Operations in the form that engines judge: each is a single step, for the simplest data type that fits. */
export interface Steps {
  readonly dataType: DataType<unknown>;
  readonly operations: readonly Operation[];
}

export function inSteps(dataType: DataType<unknown>, history: readonly Operation[]): Steps {
  const operations = dataType.unfolded?.(history) ?? history;
  return { operations, dataType: dataType.narrowed?.(operations) ?? dataType };
}
