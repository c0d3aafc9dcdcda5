/**
 * Vector clocks over the causal order (session order and reads-from). With these clocks, a single comparison decides
 * whether a write precedes an operation.
 *
 * Textbook vector clocks have one entry per session, but every indeterminate operation ends its session, so a long run
 * has thousands of sessions. Here each entry belongs to a *chain*, a sequence of causally ordered writes. A write can
 * extend any chain whose last write causally precedes it, so several sessions can share a chain (a greedy path cover).
 * A write that ends its session and is never read precedes no operation, so it needs no chain.
 */
import { groupBy } from '../../grouping.ts';
import { nothing, countSessions, type HistoryIndex } from '../index/history-index.ts';
import { buildGraph, topologicalSort } from '../index/graph.ts';
import { unwatched, type Watch } from '../../check/watch.ts';

export interface Clocks {
  /** The vertices, sorted so that each vertex comes after its causal predecessors. */
  readonly order: Int32Array;
  readonly chains: number;
  /** The number of entries that each vertex has in `at`. At least `chains`. */
  readonly stride: number;
  /** `at[v * stride + c]` is the number of writes in chain c that precede or equal vertex v. */
  readonly at: Uint16Array;
  /** The chain of each vertex, or -1 if the vertex is in no chain. */
  readonly chain: Int32Array;
  /** The 1-based position of each vertex in its chain, or 0 if the vertex is in no chain. */
  readonly position: Int32Array;
  /** The writes to each key, grouped by chain and in chain order. */
  readonly writesOf: readonly (readonly ChainWrites[])[];
  /** For each key, the ids of the chains that write to it, matching `writesOf`. */
  readonly chainsOf: readonly Int32Array[];
}

/** The maximum length of a chain, because clocks have 16-bit entries. Longer chains are split. */
const maxChainLength = 2 ** 16 - 1;

export interface ChainWrites {
  readonly chain: number;
  readonly vertices: Int32Array;
  /** The positions of the vertices in the chain, ascending. */
  readonly positions: Int32Array;
}

export type ClocksResult =
  | { readonly kind: 'clocks'; readonly clocks: Clocks }
  /** The causal order has a cycle. */
  | { readonly kind: 'cycle' }
  | { readonly kind: 'memory' };

/** Whether `write` precedes or equals `other` according to the clocks. */
export const isBefore = ({ at, stride, chain, position }: Clocks, write: number, other: number): boolean => {
  const column = chain[write] as number;
  return column >= 0 && (at[other * stride + column] as number) >= (position[write] as number);
};

/** Counts the writes whose position in the chain is at most `limit`. */
export function countUpTo({ positions }: ChainWrites, limit: number): number {
  let low = 0;
  let high = positions.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((positions[middle] as number) <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Computes the clock of every vertex. `bytes` limits the size of the clock table. */
export function computeClocks(index: HistoryIndex, bytes: number = 2 ** 30, watch: Watch = unwatched): ClocksResult {
  const { order, acyclic } = topologicalSort(index.vertices, buildGraph(index));
  return acyclic ? new ClockBuilder(index, order, bytes).run(watch) : { kind: 'cycle' };
}

class ClockBuilder {
  readonly #index: HistoryIndex;
  readonly #order: Int32Array;
  readonly #bytes: number;
  readonly #chain: Int32Array;
  readonly #position: Int32Array;
  /** The length of each chain. */
  readonly #lengths: number[] = [];
  /** The chain of each session's latest write. */
  readonly #latest: Int32Array;
  #stride: number;
  readonly #fits: boolean;
  #at: Uint16Array = new Uint16Array(0);

  constructor(index: HistoryIndex, order: Int32Array, bytes: number) {
    this.#index = index;
    this.#order = order;
    this.#bytes = bytes;
    this.#chain = new Int32Array(index.vertices).fill(-1);
    this.#position = new Int32Array(index.vertices);
    this.#latest = new Int32Array(index.sessionStart.length).fill(-1);
    // Estimate the number of chains. A session starts a new chain if its first operation is a blind write, that is, a
    // write that observes no value.
    const initialChains = index.sessionStart.reduce(
      (count, first) => count + (index.writes[first] === 1 && index.source[first] === nothing ? 1 : 0),
      0,
    );
    this.#stride = Math.max(Math.min(countSessions(index), initialChains + 32), 16);
    const entries = index.vertices * this.#stride;
    this.#fits = entries * this.#at.BYTES_PER_ELEMENT <= bytes;
    if (this.#fits) this.#at = new Uint16Array(entries);
  }

  run(watch: Watch): ClocksResult {
    if (!this.#fits) return { kind: 'memory' };
    const needed = neededWrites(this.#index);
    for (const vertex of this.#order) {
      watch();
      this.#copy(vertex, this.#index.before[vertex] as number);
      this.#join(vertex, this.#index.alsoBefore[vertex] as number);
      if (needed[vertex] === 1 && !this.#append(vertex)) return { kind: 'memory' };
    }
    const clocks = {
      order: this.#order,
      chains: this.#lengths.length,
      stride: this.#stride,
      at: this.#at,
      chain: this.#chain,
      position: this.#position,
    };
    const writesOf = this.#writesOf();
    return { kind: 'clocks', clocks: { ...clocks, writesOf, chainsOf: writesOf.map(chainsIn) } };
  }

  /** Initializes the vertex's clock with a copy of the predecessor's clock. */
  #copy(vertex: number, predecessor: number): void {
    if (predecessor < 0) return;
    const from = predecessor * this.#stride;
    this.#at.copyWithin(vertex * this.#stride, from, from + this.#lengths.length);
  }

  /**
   * Merges the predecessor's clock into the vertex's clock. The merge is skipped if the vertex's clock already includes
   * the predecessor. That is the common case, because most reads return a write that their session has already seen.
   */
  #join(vertex: number, predecessor: number): void {
    if (predecessor < 0) return;
    const column = this.#chain[predecessor] as number;
    if (column >= 0 && (this.#at[vertex * this.#stride + column] as number) >= (this.#position[predecessor] as number))
      return;
    joinClocks(this.#at, this.#stride, this.#lengths.length, vertex, predecessor);
  }

  /** Appends the vertex to a chain. Returns false if the clock table would exceed its memory limit. */
  #append(vertex: number): boolean {
    let chain = this.#chainFor(vertex);
    if (chain < 0) {
      chain = this.#lengths.push(0) - 1;
      if (chain === this.#stride && !this.#widen()) return false;
    }
    const position = (this.#lengths[chain] as number) + 1;
    this.#lengths[chain] = position;
    this.#chain[vertex] = chain;
    this.#position[vertex] = position;
    this.#latest[this.#index.session[vertex] as number] = chain;
    this.#at[vertex * this.#stride + chain] = position;
    return true;
  }

  /**
   * Returns a chain whose last write precedes the vertex, or -1 if there is none. Prefers the chain that the vertex's
   * session used last.
   */
  #chainFor(vertex: number): number {
    const row = vertex * this.#stride;
    const own = this.#latest[this.#index.session[vertex] as number] as number;
    const isOpen = (chain: number): boolean =>
      this.#at[row + chain] === this.#lengths[chain] && (this.#lengths[chain] as number) < maxChainLength;
    if (own >= 0 && isOpen(own)) return own;
    for (let chain = 0; chain < this.#lengths.length; chain++) if (isOpen(chain)) return chain;
    return -1;
  }

  #widen(): boolean {
    const stride = Math.ceil(this.#stride * 1.5);
    const { vertices } = this.#index;
    if (vertices * stride * this.#at.BYTES_PER_ELEMENT > this.#bytes) return false;
    const at = new Uint16Array(vertices * stride);
    for (let vertex = 0; vertex < vertices; vertex++) {
      at.set(this.#at.subarray(vertex * this.#stride, (vertex + 1) * this.#stride), vertex * stride);
    }
    this.#at = at;
    this.#stride = stride;
    return true;
  }

  #writesOf(): ChainWrites[][] {
    return this.#index.writesOf.map((writes) => {
      const chained = writes.filter((vertex) => (this.#chain[vertex] as number) >= 0);
      const byChain = groupBy(chained, (vertex) => this.#chain[vertex]);
      return [...byChain].map(([chain, members]) => {
        const vertices = Int32Array.from(
          members.toSorted((one, other) => this.#position[one]! - this.#position[other]!),
        );
        return { chain, vertices, positions: vertices.map((vertex) => this.#position[vertex] as number) };
      });
    });
  }
}

export const chainsIn = (columns: readonly ChainWrites[]): Int32Array => Int32Array.from(columns, ({ chain }) => chain);

/**
 * Sets the clock of `vertex` to the element-wise maximum of the clocks of `vertex` and `predecessor`. Returns true if
 * the clock changed.
 */
export function joinClocks(
  at: Uint16Array,
  stride: number,
  chains: number,
  vertex: number,
  predecessor: number,
): boolean {
  const to = vertex * stride;
  const from = predecessor * stride;
  let changed = false;
  for (let chain = 0; chain < chains; chain++) {
    const value = at[from + chain] as number;
    if (value > (at[to + chain] as number)) {
      at[to + chain] = value;
      changed = true;
    }
  }
  return changed;
}

/**
 * Marks the writes that must belong to a chain: writes that were read, writes that are not last in their session, and
 * cas operations.
 */
function neededWrites({ writes, source, session, operations, versions }: HistoryIndex): Uint8Array {
  const needed = new Uint8Array(source.length + versions.count);
  for (let vertex = 0; vertex < source.length; vertex++) {
    const observed = source[vertex] as number;
    if (observed >= 0 && observed < source.length) needed[observed] = 1;
    const ends = vertex + 1 === source.length || session[vertex + 1] !== session[vertex];
    if (writes[vertex] === 1 && (!ends || operations[vertex]?.f === 'cas')) needed[vertex] = 1;
  }
  for (const element of versions.element) needed[element] = 1;
  return needed;
}
