/**
 * The result types of a check. When verdicts are merged, false takes precedence over unknown, and unknown over true.
 */
import type { Evidence, ViolationKind } from './evidence.ts';
import type { Value } from './history/operation.ts';
import type { Anomaly } from './transactions/anomalies.ts';
import type { IsolationLevel } from './transactions/levels.ts';

export type Verdict =
  /**
   * `witness`, if requested, lists operation ids in a legal order. An operation that is not listed did not take effect
   * in that order.
   */
  | { readonly valid: true; readonly witness?: readonly number[] }
  | { readonly valid: false; readonly counterexample: Counterexample }
  | { readonly valid: 'unknown'; readonly reason: UnknownReason; readonly detail: string };

export type UnknownReason = 'time' | 'memory' | 'aborted' | 'error';

export interface KeyVerdict {
  readonly key: Value;
  readonly operations: number;
  readonly verdict: Verdict;
  /**
   * Set if no operation on the key succeeded. The verdict is then true whatever the store did, so the summary does not
   * count the key as passed.
   */
  readonly untested?: true;
  /** The engine that decided the key, or was running when the check gave up. Absent if no engine had started. */
  readonly engine?: EngineName;
}

/**
 * The algorithm that checks a key. `search` handles every model. The other engines are faster, but need histories with
 * a particular structure.
 */
export type EngineName = 'chain-zone' | 'list-append' | 'search';

export interface Analysis {
  readonly verdict: Verdict;
  /** The verdict of each key, in the order of the keys' first invocations. */
  readonly keys: readonly KeyVerdict[];
  /** A one-line summary for display, which counts the keys by verdict. */
  readonly summary: string;
  /** The number of events that share a timestamp with another. They count as concurrent unless `ties` is `ordered`. */
  readonly tied: number;
  readonly milliseconds: number;
}

/** A small set of operations that has no legal order, with an explanation. */
export interface Counterexample extends Omit<Evidence<never>, 'cycle'> {
  readonly kind: ViolationKind;
  readonly key: Value;
  /**
   * The id of the offending operation, which is among `operations`. The history up to its return has a legal order only
   * if its result is ignored. It is normally the first impossible operation, but an earlier one may exist if the budget
   * ran out or `shortage` is set. In a long history of a custom data type, the violation may also depend on the result
   * of a concurrent operation, unless the check is `exhaustive`.
   */
  readonly impossible: number;
  /**
   * The longest legal order found, with the state after each step. The impossible operation cannot follow it. If the
   * operations depend on others that are not shown, this is an excerpt of a longer order.
   */
  readonly order: readonly OrderStep[];
  /** The operation that cannot follow `order`, and the reason. */
  readonly rejected: { readonly operation: number; readonly why: string };
  /** Pairs of operations that have only one possible order, each with its reason. */
  readonly forced: readonly ForcedOrder[];
  /** Other orders that a reader might try, and why each is illegal. */
  readonly alternatives: readonly { readonly title: string; readonly why: string }[];
  /**
   * The ids of operations whose observations the proof ignores, treating them as plain writes. The writers of the
   * values that they observed are therefore omitted from the counterexample. Absent if there are none.
   */
  readonly cut?: readonly number[];
  /**
   * A value that the offending operation observed before any write could have produced it. The operation would be legal
   * if the object had started with this value. If it did, pass the value to the check as `initial`.
   */
  readonly initial?: Value;
  /**
   * The id of an operation that is recorded as failed, although the offending operation observed the value that it
   * tried to write. If the failed operation merely got no response, it may have taken effect and should be recorded as
   * `info`.
   */
  readonly failed?: number;
  /**
   * For transactions, the anomaly and the weakest isolation level that it rules out. Absent if the written values were
   * not unique.
   */
  readonly anomaly?: { readonly name: Anomaly; readonly level: IsolationLevel };
  /** Set if the violation was proven by counting writes. `order` is then empty. */
  readonly shortage?: WriteShortage;
}

/**
 * Evidence that a register changed to some value more often than there were writes of that value. Operations are given
 * by id.
 */
export interface WriteShortage {
  readonly value: Value;
  /**
   * The disjoint intervals in which the register changed to `value`, in order. In each interval, `before` returned with
   * the register at a different value, and then `after` was called and observed `value`. Each interval therefore needs
   * its own write.
   */
  readonly changes: readonly { readonly before: number; readonly after: number }[];
  /** All operations that may have written the value in any of the intervals. There are fewer writers than intervals. */
  readonly writers: readonly number[];
}

export interface OrderStep {
  /** The id of the operation. */
  readonly operation: number;
  /** The state after the operation, formatted for display. */
  readonly state: string;
}

export interface ForcedOrder {
  readonly before: number;
  readonly after: number;
  readonly rule: 'real-time' | 'reads-from';
  readonly why: string;
}
