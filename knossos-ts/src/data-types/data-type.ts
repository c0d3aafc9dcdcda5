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
   * Returns the state after the operation, or a `Rejection` if the operation cannot happen in this state. Must not
   * modify `state`. Never called for a `fail`. For an `info` operation, which has no output, returns the state that
   * would result if the operation took effect.
   *
   * Operations with equal `f`, `key`, `input`, `type` and `output` must behave the same, because engines treat them
   * as interchangeable.
   */
  step(state: S, operation: Operation): S | Rejection;
  /** Returns a key that identifies the state. Different states must have different keys. */
  key(state: S): ValueKey;
  /**
   * Returns a function that normalizes the results that clients recorded. The returned function converts a result to
   * the form that `step` expects, or turns the operation into a `fail` if the result reports no effect. It throws if it
   * does not recognize the operation's `f` or result; the operations after that one are then not checked. Default:
   * results are used unchanged.
   */
  reader?(operations: readonly Operation[]): (operation: Operation) => Operation;
  /**
   * Splits each multi-step operation, such as a drain of a queue, into one operation per step. The steps must lie
   * within the duration of the original operation. Called after `reader`. Default: no operation is split.
   */
  unfolded?(operations: readonly Operation[]): readonly Operation[];
  /**
   * Whether the operation can never change the state. The answer may depend on the operation's function and result, but
   * not on the current state: a write of 5 is a mutation even if the value is 5 already. Default: false for all.
   */
  readOnly?(operation: Operation): boolean;
  /**
   * Whether the state after any mutation depends only on that operation. True for registers; false (the default) for
   * counters, sets, queues and anything else that accumulates.
   */
  readonly overwrites?: boolean;
  /**
   * Whether the state is a single value with the operations in `register-values.ts`. If so, the register engines and
   * the code that explains violations may inspect the values. To also prove violations by counting writes, define
   * `leaves`. Default: false.
   */
  readonly isRegister?: boolean;
  /**
   * Returns the state after an operation that is not read-only. This optional member applies only to data types with
   * `overwrites`. If `isRegister` is also set, it lets the checker prove a violation by counting writes.
   */
  leaves?(mutator: Operation): S;
  /**
   * Returns a key that identifies the operation's effect. Operations with the same key must behave the same in every
   * state. Their outcomes may differ: an `ok` and an `info` write of 5 can share a key. If this member is omitted or
   * returns undefined, operations are equivalent when `f`, `key`, `input`, `type` and `output` are equal.
   */
  effect?(operation: Operation): ValueKey | undefined;
  /** Whether the operation is legal in every state, like a plain write. Default: false for all. */
  total?(operation: Operation): boolean;
  /** Whether the operation is legal in every state and always produces the same state. Default: false for all. */
  blind?(operation: Operation): boolean;
  /** Returns the operations that can affect the verdict. `operations` contains no `fail`. Default: all. */
  relevant?(operations: readonly Operation[]): readonly Operation[];
  /**
   * Returns lookahead rules that prune the search, derived from the whole history. `operations` contains no `fail`. If
   * omitted or undefined, nothing is pruned.
   */
  outlook?(operations: readonly Operation[]): Lookahead<S> | undefined;
  /**
   * Returns an order of the operations that is likely to be legal. Engines try this order before they search.
   * `operations` contains no `fail`. If this member is omitted or returns undefined, there is no guess.
   */
  guess?(operations: readonly Operation[]): readonly Operation[] | undefined;
  /**
   * Verifies a whole order from `guess` in one call. This is faster for a data type whose `step` copies a large state.
   * Return true only if `step` accepts the operations in this order. Default: `step` is called for each operation.
   */
  accepts?(order: readonly Operation[]): boolean;
  /**
   * Returns the independent parts of the object that the operation touches, such as the keys of a map. Default: only
   * the operation's `key`.
   */
  partsOf?(operation: Operation): readonly Value[];
  /**
   * Returns a simpler data type that gives the same verdict for these operations, but better explanations. For example,
   * a map with a single key narrows to a register. If this member is omitted or returns undefined, the original data
   * type is used.
   */
  narrowed?(operations: readonly Operation[]): DataType<unknown> | undefined;
  /** Formats the state for display. */
  describe(state: S): string;
  /** How to describe operations in sentences. Default: their function names. */
  readonly words?: Words;
}

/**
 * Rules that prune the search by looking ahead at the whole history. Each rule must hold in every legal order. All
 * rules are optional.
 */
export interface Lookahead<S> {
  /** Whether the state may be part of a legal order. Return false only if it certainly is not. */
  isViable?(state: S): boolean;
  /**
   * Whether no operation can read this state. Return true only if every read-only operation is illegal in this state,
   * and stays illegal until the next `blind` operation. To use this rule, all mutators must be `total`.
   */
  isUnread?(state: S): boolean;
  /** Returns a simpler equivalent state, in which exactly the same remaining operations are legal. */
  simplest?(state: S): S;
  /**
   * Replaces `step` for an operation, and returns the simplified state directly. This avoids creating many states only
   * for `simplest` to discard them. Returns undefined to fall back to `step`.
   */
  after?(state: S, operation: Operation): S | undefined;
  /**
   * Returns the same key for interchangeable operations. Two operations are interchangeable if swapping them never
   * changes whether an order is legal. Returns undefined to fall back to `effect`.
   */
  alike?(operation: Operation): ValueKey | undefined;
}

/**
 * Phrases that describe operations in sentences. `on` is a location such as ` on key 17 at node n1`; the key or the
 * node may be left out.
 */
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

/** The input of an engine: the operations, split into atomic steps, and the simplest data type that can check them. */
export interface Steps {
  readonly dataType: DataType<unknown>;
  readonly operations: readonly Operation[];
}

export function inSteps(dataType: DataType<unknown>, history: readonly Operation[]): Steps {
  const operations = dataType.unfolded?.(history) ?? history;
  return { operations, dataType: dataType.narrowed?.(operations) ?? dataType };
}
