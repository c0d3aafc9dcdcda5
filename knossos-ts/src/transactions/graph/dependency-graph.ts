/** The dependency graph (Adya 1999) that all transaction checkers search for cycles. */

/** Edge kinds, as bits of a mask. */
export const Dependency = {
  /** The second transaction overwrote a version that the first wrote. */
  ww: 1,
  /** The second transaction read a version that the first wrote. */
  wr: 2,
  /** The first transaction read a version that the second overwrote. */
  rw: 4,
  /** The second transaction is the next one of the same process. */
  process: 8,
  /**
   * The first transaction returned before the second was invoked. These edges are not stored, but derived from
   * `DependencyGraph.until`.
   */
  realtime: 16,
} as const;

/** The mask of all data dependencies. */
export const dataDependencies: number = Dependency.ww | Dependency.wr | Dependency.rw;

/** The index of an absent transaction, micro-operation or version. */
export const missing = -1;

/** A position that is greater than any real position. Used, for example, as the return of a pending transaction. */
export const never = 0x7f_ff_ff_ff;

/** A graph whose first vertices are the transactions, numbered in invocation order. Edges are computed on demand. */
export interface DependencyGraph {
  /** Number of transactions. */
  readonly size: number;
  /** The number of vertices. Any auxiliary vertices follow the transactions. */
  readonly vertices: number;
  /**
   * For each transaction T, the number of transactions that were invoked before T returned, or `never`. T precedes all
   * later transactions in real time.
   */
  readonly until: Int32Array;
  /** For each transaction, the next committed transaction of its process, or `missing`. */
  readonly next: Int32Array;
  /** The target of each edge. `to`, `kind` and `over` are output buffers that `edgesFrom` fills. */
  readonly to: readonly number[];
  /** The `Dependency` of each edge, or 0 for an edge from an auxiliary vertex. */
  readonly kind: readonly number[];
  /** The version that causes each edge, or `missing`. */
  readonly over: readonly number[];
  isVertex(vertex: number): boolean;
  /** Fills `to`, `kind` and `over` with the vertex's outgoing edges of the given kinds. Returns the number of edges. */
  edgesFrom(vertex: number, kinds: number): number;
}
