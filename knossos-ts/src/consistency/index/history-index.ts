/**
 * A numeric representation of a whole history, built once and shared by all weak models. Vertices 0 to
 * `operations.length - 1` are the operations that can affect a verdict. They are numbered session by session, so a
 * vertex's predecessor in its session is the previous number. The remaining vertices are list versions, one for each
 * distinct prefix of a list that was read. With them, a read that observed forty appends needs one edge instead of
 * forty.
 *
 * The index omits `fail` operations, which did not take effect, indeterminate reads, which carry no information, and
 * indeterminate writes that were never observed. Omitting those writes is sound because each value is written once (as
 * Bouajjani et al. 2017 assume): an observed value identifies its writer, and an unobserved writer need not have taken
 * effect.
 */
import type { Operation, Value } from '../../history/operation.ts';

/** The source of an operation that observed the initial value or the empty list. */
export const initially = -1;
/** The source of an operation that observes nothing. */
export const nothing = -2;

export interface HistoryIndex {
  readonly kind: 'register' | 'list';
  /** Indexed by vertex. */
  readonly operations: readonly Operation[];
  /** The number of operations and versions. */
  readonly vertices: number;
  /** The session of each operation. Sessions are numbered by first appearance. */
  readonly session: Int32Array;
  /** The first vertex of each session. One extra entry at the end holds the total number of operations. */
  readonly sessionStart: Int32Array;
  readonly key: Int32Array;
  readonly keys: readonly Value[];
  /**
   * For each operation, its source, which is where the value that it observed came from. This is the vertex of a write
   * (for registers), the vertex of a version (for lists), `initially` or `nothing`.
   */
  readonly source: Int32Array;
  /** 1 for an operation that wrote a value. */
  readonly writes: Uint8Array;
  /** The direct predecessors of each vertex in the causal order, of which there are at most two. -1 means none. */
  readonly before: Int32Array;
  readonly alsoBefore: Int32Array;
  /** The vertices that write to each key, in ascending order. */
  readonly writesOf: readonly Int32Array[];
  /**
   * The versions of lists; empty for registers. `length` and `element` are indexed by vertex minus the number of
   * operations.
   */
  readonly versions: Versions;
  /**
   * Failed cas operations that did not report the current value. They cannot be expressed as an order between writes,
   * so they are not vertices.
   */
  readonly absences: readonly Absence[];
  readonly initial: Value;
}

export interface Versions {
  readonly count: number;
  /** The vertex of the previous version, or `initially`. */
  readonly parent: Int32Array;
  /** The vertex of the last append. */
  readonly element: Int32Array;
  readonly length: Int32Array;
  readonly key: Int32Array;
}

/** A failed cas that shows only that the key did not hold the expected value. */
export interface Absence {
  readonly operation: Operation;
  /** The previous vertex in its session, or -1. */
  readonly after: number;
  /** The next vertex in its session, or -1. */
  readonly until: number;
  readonly key: number;
  /** The expected value, which the key did not hold. Several operations may have written it. */
  readonly absent: Value;
}

/** An operation that no model allows in any order, found while the index is built. */
export interface Impossible {
  readonly rule: 'thin-air' | 'contradiction' | 'duplicate';
  readonly operation: Operation;
  /** Other operations that the sentence mentions. */
  readonly others: readonly Operation[];
  readonly sentence: string;
}

export type Indexed =
  | { readonly kind: 'indexed'; readonly index: HistoryIndex }
  | { readonly kind: 'impossible'; readonly impossible: Impossible }
  /** An observed value has several possible writers, so reads-from is unknown. */
  | { readonly kind: 'ambiguous'; readonly detail: string };

export const isList = (index: HistoryIndex): boolean => index.kind === 'list';

export function countSessions(index: HistoryIndex): number {
  return index.sessionStart.length - 1;
}
