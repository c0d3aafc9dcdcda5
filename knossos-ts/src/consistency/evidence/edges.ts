/**
 * Counterexamples for the models weaker than linearizability. A counterexample is a cycle of operations, each of which
 * must precede the next. Every edge names the rule that justifies it and lists the edges that it depends on, so each
 * edge can be verified independently. `initial` stands for the write of the initial value, which precedes all
 * operations.
 */
import type { Evidence, ViolationKind } from '../../evidence.ts';
import type { ConsistencyModel } from '../models.ts';

export type EdgeRule =
  /** One process executed both operations in this order. */
  | 'session'
  /** `from` returned before `to` was invoked. */
  | 'real-time'
  /** `to` observed the value that `from` wrote. */
  | 'reads-from'
  /** `to` read a list that contains the element that `from` appended. */
  | 'in-list'
  /** The initial value precedes every write. */
  | 'initial'
  /**
   * `from` and `to` wrote the same key, and `from` precedes a read that returned the value of `to`. Therefore `from`
   * must be the older write.
   */
  | 'seen-before-source'
  /** `from` observed a value that `to` overwrote. */
  | 'read-before-overwrite'
  /** A read returned a list in which `from`'s element precedes `to`'s element. */
  | 'list-order'
  /** `from` read a list that lacks the element that `to` appended. */
  | 'not-in-list';

export interface Edge {
  /** The id of the operation that must come first. */
  readonly from: number | 'initial';
  /** The id of the operation that must come second. */
  readonly to: number | 'initial';
  readonly rule: EdgeRule;
  /** A human-readable reason, as a clause without a final period. */
  readonly why: string;
  /** For a derived edge, the id of the read from which it was derived. */
  readonly read?: number;
  /** The path that a derived edge depends on. See `EdgeRule`. */
  readonly because: readonly Edge[];
}

export interface ModelCounterexample extends Evidence<Edge> {
  readonly model: ConsistencyModel;
  readonly kind: ViolationKind;
}
