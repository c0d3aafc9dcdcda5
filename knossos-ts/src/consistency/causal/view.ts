/**
 * Checks whether one process has a legal view of a register history, as causal memory (CM; Bouajjani et al. 2017,
 * "HB_o" in section 5) and PRAM require. The check starts from a base order and extends it with this rule: if the
 * process reads w1, and a write w2 to the same key precedes that read, then w2 precedes w1. The process has a legal
 * view if and only if the resulting order is acyclic and no write precedes a read of the initial value. The two models
 * differ only in the base order. CM uses the causal order. PRAM uses all session orders plus the reads-from edges of
 * this process.
 *
 * No edges from a read to a later overwrite are needed. The reads of one process are totally ordered, so any write that
 * is not forced to precede a read can be placed after that read.
 *
 * Clocks are stored only for the operations of this process. There are few edges, because most writes that precede a
 * read already precede the read's source. When an edge gives an earlier read a new predecessor, that read's clock is
 * updated and the read is checked again, until a fixed point is reached. The edges that follow from the causal order
 * alone are the conflict edges of causal convergence. If those have already been computed, the check starts from them
 * instead of deriving them again.
 */
import { findFirstIndex } from '../../binary-search.ts';
import { unwatched, type Watch } from '../../check/watch.ts';
import { addToGroup } from '../../grouping.ts';
import { DerivedEdges, type EdgeColumns } from '../index/graph.ts';
import { initially, nothing, type HistoryIndex } from '../index/history-index.ts';
import { countUpTo, type ChainWrites } from './clocks.ts';

/** Results of the causal consistency check that a view can reuse. */
export interface CausalFindings {
  /**
   * The conflict edges, sorted by the read from which they were derived. If a read observed w1, and another write w2
   * precedes that read, an edge leads from w2 to w1.
   */
  readonly conflicts: DerivedEdges;
  /**
   * The position of each write in an order that respects the base order and the conflict edges. Absent if there is no
   * such order.
   */
  readonly rank?: Int32Array;
}

export class View {
  /** The derived edges. Each edge follows from the base order and from earlier edges in this list. */
  readonly edges: DerivedEdges = new DerivedEdges();
  /** Set if a write precedes a read of the initial value, which makes the view illegal. */
  initialRead: { readonly read: number; readonly write: number } | undefined;
  readonly #index: HistoryIndex;
  readonly #base: BaseOrder;
  readonly #rows: Int32Array;
  readonly #columns: number;
  readonly #first: number;
  readonly #end: number;
  readonly #watch: Watch;
  readonly #known = new Set<number>();
  #contradicts = false;

  constructor(index: HistoryIndex, base: BaseOrder, session: number, watch: Watch = unwatched) {
    this.#watch = watch;
    this.#index = index;
    this.#base = base;
    this.#rows = base.rows(session);
    this.#columns = base.columns();
    this.#first = index.sessionStart[session] as number;
    this.#end = index.sessionStart[session + 1] as number;
  }

  /**
   * Returns true if the process has a legal view. Otherwise `edges` contains a cycle or `initialRead` is set. `known`
   * holds the results of the causal consistency check; pass it only if the base order is the causal order. Cycle
   * detection is skipped if all edges respect `known.rank`.
   */
  isLegal(known?: CausalFindings): boolean {
    if (known === undefined) this.#scanAll();
    else this.#adopt(known.conflicts);
    const rank = known?.rank;
    while (!this.#isViolated && this.#propagate());
    if (this.#isViolated) return false;
    const { count, from, to } = this.edges;
    const isAgainst = (edge: number): boolean =>
      rank === undefined || (rank[from[edge] as number] as number) > (rank[to[edge] as number] as number);
    for (let edge = 0; edge < count; edge++)
      if (isAgainst(edge)) return !formsCycle(this.edges, this.#base, this.#watch);
    return true;
  }

  get #isViolated(): boolean {
    return this.#contradicts || this.initialRead !== undefined;
  }

  /**
   * Copies the conflict edges that were derived from this session's reads. The edges are sorted by read, so this
   * session's edges are contiguous.
   */
  #adopt({ read, count, from, to }: DerivedEdges): void {
    let edge = findFirstIndex(count, (at) => (read[at] as number) >= this.#first);
    for (; edge < count && (read[edge] as number) < this.#end; edge++) {
      const name = (from[edge] as number) * this.#index.vertices + (to[edge] as number);
      if (this.#known.has(name)) continue;
      this.#known.add(name);
      this.edges.add(from[edge] as number, to[edge] as number, read[edge] as number, 'seen-before-source');
    }
  }

  /**
   * Derives the edges for every read in the session. If the session has read the key before, the writes that precede
   * the earlier read are already ordered before the write that it observed. One edge from that write to the write that
   * the current read observed therefore covers them all.
   */
  #scanAll(): void {
    const { source, key } = this.#index;
    const earlier = new Map<number, number>();
    for (let read = this.#first; read < this.#end && !this.#isViolated; read++) {
      this.#watch();
      const own = source[read] as number;
      if (own === nothing) continue;
      const of = key[read] as number;
      const before = earlier.get(of);
      earlier.set(of, read);
      this.#scan(read, before ?? nothing);
      const seen = before === undefined ? nothing : (source[before] as number);
      if (seen >= 0 && seen !== own) this.#add(seen, read);
    }
  }

  /** Derives the edges of one read. Skips writes that already precede `before`, the previous read of the same key. */
  #scan(read: number, before: number): void {
    const rows = this.#rows;
    const own = this.#index.source[read] as number;
    const of = this.#index.key[read] as number;
    const columns = this.#base.columnsOf(of);
    const row = (read - this.#first) * this.#columns;
    const rowBefore = (before - this.#first) * this.#columns;
    // Never skip the chain (column) that contains `before`. If `before` is a cas, it also wrote a value. That write
    // precedes this read, and the scan of `before` did not cover it.
    const columnBefore = before < 0 ? nothing : this.#base.columnOf(before);
    for (let number = 0; number < columns.length; number++) {
      const column = columns[number] as number;
      const limit = rows[row + column] as number;
      if (limit === 0) continue;
      if (before >= 0 && column !== columnBefore && limit === rows[rowBefore + column]) continue;
      if (own >= 0 && limit <= this.#base.before(own, column)) continue;
      this.#see(read, this.#base.writesOf(of)[number] as ChainWrites, limit);
    }
  }

  #see(read: number, writes: ChainWrites, limit: number): void {
    let last = countUpTo(writes, limit) - 1;
    if (last >= 0 && writes.vertices[last] === read) last--;
    if (last >= 0) this.#add(writes.vertices[last] as number, read);
  }

  /** Given that `write` precedes `read`, orders `write` before the write that `read` observed. */
  #add(write: number, read: number): void {
    const own = this.#index.source[read] as number;
    if (write === own) return;
    if (own === initially) {
      this.initialRead ??= { read, write };
      return;
    }
    const contradicts = this.#base.reaches(own, write);
    if (!contradicts && this.#base.reaches(write, own)) return;
    const name = write * this.#index.vertices + own;
    if (this.#known.has(name)) return;
    this.#known.add(name);
    this.edges.add(write, own, read, 'seen-before-source');
    if (contradicts) this.#contradicts = true;
  }

  /**
   * Updates the clocks for each edge: every operation that follows `edge.to` must also follow `edge.from`. Then rescans
   * the reads whose clock changed. Returns false if no clock changed.
   */
  #propagate(): boolean {
    const columns = this.#columns;
    const { position } = this.#base;
    const changed = new Set<number>();
    for (let edge = 0; edge < this.edges.count; edge++) {
      this.#watch();
      const from = this.edges.from[edge] as number;
      const end = this.#firstWith(this.#base.columnOf(from), position[from] as number);
      const to = this.edges.to[edge] as number;
      for (let at = this.#firstWith(this.#base.columnOf(to), position[to] as number); at < end; at++) {
        // Clocks only grow along a session. If this clock already includes `from`, so do the clocks of all later
        // operations.
        if (!this.#base.join(this.#rows, at * columns, from)) break;
        changed.add(at);
      }
    }
    for (const at of changed) {
      this.#watch();
      if (this.#index.source[this.#first + at] !== nothing) this.#scan(this.#first + at, nothing);
    }
    return changed.size > 0;
  }

  /**
   * Finds the session's first operation whose clock includes the write at `position` in `column`, and returns its
   * offset in the session. Binary search works because clocks only grow along a session.
   */
  #firstWith(column: number, position: number): number {
    let low = 0;
    let high = this.#end - this.#first;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#rows[middle * this.#columns + column] as number) >= position) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}

/**
 * The order that every view must respect, before any edges are derived from the session's reads. It is stored as a
 * table of vector clocks. Each row is the clock of an operation, and each column stands for a chain of totally ordered
 * writes.
 */
export interface BaseOrder {
  /**
   * Returns the clocks of the session's operations, one row each. A clock covers the operation itself and all its
   * predecessors. The caller may modify the rows, which stay valid until the next call.
   */
  rows(session: number): Int32Array;
  /**
   * Returns the number of columns per row. This method and all members below refer to the session that was last passed
   * to `rows`.
   */
  columns(): number;
  columnOf(write: number): number;
  /** The 1-based position of each write in its column. */
  readonly position: Int32Array;
  writesOf(key: number): readonly ChainWrites[];
  /** The columns that contain writes to the key. */
  columnsOf(key: number): Int32Array;
  /** Merges the clock of a write into a row. Returns true if the row changed. */
  join(rows: Int32Array, at: number, write: number): boolean;
  /** Returns the number of writes in `column` that precede or equal `write`, as recorded in the clock of `write`. */
  before(write: number, column: number): number;
  /** Whether writes in other columns may precede `write`. A result of false guarantees that none does. */
  hasForeignPredecessors(write: number): boolean;
  /** Whether `write` precedes or equals `other`. */
  reaches(write: number, other: number): boolean;
}

// Checks whether the derived `edges` form a cycle when combined with the order `base`. To keep the graph small, it
// contains only the writes that these edges start or end at. `base` divides the writes into totally ordered chains (its
// columns). Each write therefore needs only one incoming link per chain, from the last write in that chain that
// precedes it.

function formsCycle(edges: EdgeColumns, base: BaseOrder, watch: Watch): boolean {
  const ends = new EndpointGraph(base);
  for (let edge = 0; edge < edges.count; edge++) {
    ends.add(edges.from[edge] as number);
    ends.add(edges.to[edge] as number);
  }
  ends.order(watch);
  for (let edge = 0; edge < edges.count; edge++) ends.link(edges.from[edge] as number, edges.to[edge] as number);
  return ends.hasCycle();
}

class EndpointGraph {
  readonly #base: BaseOrder;
  readonly #number = new Map<number, number>();
  readonly #writes: number[] = [];
  readonly #columns = new Map<number, number[]>();
  readonly #next: number[][] = [];
  readonly #incoming: number[] = [];

  constructor(base: BaseOrder) {
    this.#base = base;
  }

  add(write: number): void {
    if (this.#number.has(write)) return;
    this.#number.set(write, this.#writes.push(write) - 1);
    this.#next.push([]);
    this.#incoming.push(0);
    addToGroup(this.#columns, this.#base.columnOf(write), write);
  }

  /** Adds the links of the base order: each write in this graph gets a link from its direct predecessors. */
  order(watch: Watch): void {
    const { position } = this.#base;
    for (const members of this.#columns.values()) {
      members.sort((one, other) => (position[one] as number) - (position[other] as number));
      for (let at = 1; at < members.length; at++) this.link(members[at - 1] as number, members[at] as number);
    }
    for (const write of this.#writes) {
      watch();
      if (!this.#base.hasForeignPredecessors(write)) continue;
      const own = this.#base.columnOf(write);
      for (const [column, members] of this.#columns) {
        if (column === own) continue;
        const last = this.#lastBefore(members, write);
        if (last !== undefined) this.link(last, write);
      }
    }
  }

  #lastBefore(members: readonly number[], write: number): number | undefined {
    return members[findFirstIndex(members.length, (at) => !this.#base.reaches(members[at] as number, write)) - 1];
  }

  link(from: number, to: number): void {
    const target = this.#number.get(to) as number;
    this.#next[this.#number.get(from) as number]?.push(target);
    this.#incoming[target] = (this.#incoming[target] as number) + 1;
  }

  /** Detects a cycle with Kahn's algorithm. */
  hasCycle(): boolean {
    const free = this.#incoming.flatMap((count, number) => (count === 0 ? [number] : []));
    let left = this.#incoming.length;
    for (let number = free.pop(); number !== undefined; number = free.pop()) {
      left--;
      for (const target of this.#next[number] ?? []) {
        const count = (this.#incoming[target] as number) - 1;
        this.#incoming[target] = count;
        if (count === 0) free.push(target);
      }
    }
    return left > 0;
  }
}
