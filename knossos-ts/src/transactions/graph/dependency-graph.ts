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
  /** The first transaction returned before the second was invoked. These edges are implicit in `until`. */
  realtime: 16,
} as const;

/** The mask of all data dependencies. */
export const dataDependencies: number = Dependency.ww | Dependency.wr | Dependency.rw;

/** Stands for an absent transaction, part or version. */
export const missing = -1;

/** A position after all others, such as the return of a transaction that never returned. */
export const never = 0x7f_ff_ff_ff;

/** A graph whose first vertices are the transactions, numbered by invocation. Edges are listed on demand. */
export interface DependencyGraph {
  /** Number of transactions. */
  readonly size: number;
  /** The number of vertices. Any auxiliary vertices follow the transactions. */
  readonly vertices: number;
  /** For each transaction, the number of transactions invoked by the time it returned, or `never`. */
  readonly until: Int32Array;
  /** For each transaction, the next committed transaction of its process, or `missing`. */
  readonly next: Int32Array;
  /**
   * Output buffers that `edgesFrom` fills. For each edge they hold its target, its `Dependency` (0 for an edge from an
   * auxiliary vertex), and the version that gives rise to it or `missing`.
   */
  readonly to: readonly number[];
  readonly kind: readonly number[];
  readonly over: readonly number[];
  isVertex(vertex: number): boolean;
  /** Fills `to`, `kind` and `over` with the edges of the given kinds, and returns their number. */
  edgesFrom(vertex: number, kinds: number): number;
}
