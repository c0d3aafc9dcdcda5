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
 * effect. Only null may be written repeatedly; see `deletes/source-search.ts`.
 */
import type { Operation, Value } from '../../history/operation.ts';

/** A special value of `source`: the operation observed the initial value or the empty list. */
export const initially = -1;
/** A special value of `source`: the operation observes no value. */
export const nothing = -2;

/** The id of the write that a read saw. */
export type Source = number | 'initial';

/** Maps the id of a read with several possible sources to the one that it is assumed to have seen. */
export type Assumed = ReadonlyMap<number, Source>;

export interface HistoryIndex {
  readonly kind: 'register' | 'list';
  /** The operation at each vertex. */
  readonly operations: readonly Operation[];
  /** The total number of vertices: operations plus list versions. */
  readonly vertices: number;
  /** The session of each operation. Sessions are numbered by first appearance. */
  readonly session: Int32Array;
  /** The first vertex of each session. One extra entry at the end holds the total number of operations. */
  readonly sessionStart: Int32Array;
  readonly key: Int32Array;
  readonly keys: readonly Value[];
  /**
   * The source of each operation, that is, the origin of the value that the operation observed. A source is the vertex
   * of a write (for registers), the vertex of a version (for lists), `initially` or `nothing`.
   */
  readonly source: Int32Array;
  /** For each operation, 1 if it wrote a value and 0 otherwise. */
  readonly writes: Uint8Array;
  /**
   * The first direct causal predecessor of each vertex, or -1. For an operation, this is the previous operation in its
   * session. For a list version, it is the parent version.
   */
  readonly before: Int32Array;
  /**
   * The second direct causal predecessor of each vertex, or -1. For an operation, this is its source. For a list
   * version, it is the last append.
   */
  readonly alsoBefore: Int32Array;
  /** The vertices that write to each key, in ascending order. */
  readonly writesOf: readonly Int32Array[];
  /**
   * The list versions. Empty for registers. To index the arrays, subtract `operations.length` from a version's vertex
   * number.
   */
  readonly versions: Versions;
  /**
   * Failed cas operations that did not report the current value. They have no vertices, because their results cannot be
   * expressed as an order between writes.
   */
  readonly absences: readonly Absence[];
  readonly initial: Value;
  readonly assumed: Assumed;
  /**
   * Whether some read of null has several possible sources and none was assumed. Such a read is treated as observing
   * nothing. A partial index can therefore show that a model is violated, but not that it holds.
   */
  readonly isPartial: boolean;
}

export interface Versions {
  readonly count: number;
  /** For each list version, the vertex of the version without its last element, or `initially`. */
  readonly parent: Int32Array;
  /** For each list version, the vertex of the append that added its last element. */
  readonly element: Int32Array;
  readonly length: Int32Array;
  readonly key: Int32Array;
}

/** A failed cas that shows only that the key did not hold the expected value. */
export interface Absence {
  readonly operation: Operation;
  /** The vertex of the previous operation in the same session, or -1. */
  readonly after: number;
  /** The vertex of the next operation in the same session, or -1. */
  readonly until: number;
  readonly key: number;
  /** The expected value, which the key did not hold. Several operations may have written it. */
  readonly absent: Value;
}

/**
 * An operation whose result is impossible under every model and in every order. Such operations are detected while the
 * index is built.
 */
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
