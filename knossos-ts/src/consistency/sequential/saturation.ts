/**
 * Saturation: repeatedly derives orderings that every sequential order must respect, until a fixed point is reached
 * (after Gibbons & Korach 1997 and Biswas & Enea 2019). For a read r of a write w1:
 * - If another write w2 to the key precedes r, then w2 precedes w1.
 * - If w1 precedes another write w3 to the key, then r precedes w3.
 * - A read of the initial value precedes every write to the key.
 *
 * A successful cas is a single vertex that both reads and writes. Sequential consistency cannot be checked key by key,
 * so all keys and sessions share one graph. A cycle proves a violation. An acyclic graph proves nothing, because the
 * problem is NP-complete, but it leaves few choices for the search.
 *
 * Each round computes vector clocks for the current graph in topological order. Then, for each read and each chain, it
 * applies the rules to two writes: the last write before the read, and the first write after the read's source. The
 * chains of the causal order stay valid as edges are added.
 */
import { isBefore, joinClocks, countUpTo, type ChainWrites, type Clocks } from '../causal/clocks.ts';
import { visitPrecedingWrites } from '../causal/registers.ts';
import { DerivedEdges, buildGraph, topologicalSort, type Successors } from '../index/graph.ts';
import { initially, nothing, type HistoryIndex } from '../index/history-index.ts';
import type { Watch } from '../../check/watch.ts';

export interface Saturated {
  readonly edges: DerivedEdges;
  readonly successors: Successors;
  /**
   * `cyclic` if the edges form a cycle, which proves a violation. `closed` if a fixed point was reached without a
   * cycle.
   */
  readonly state: 'cyclic' | 'closed';
  readonly rounds: number;
}

/** Saturates a register history. Its causal order must be acyclic. */
export function saturate(index: HistoryIndex, causal: Clocks, watch: Watch): Saturated {
  return new Saturation(index, causal, watch).run();
}

class Saturation {
  readonly #index: HistoryIndex;
  readonly #clocks: Clocks;
  readonly #watch: Watch;
  readonly #edges = new DerivedEdges();
  /** The edges that were already added. Used to deduplicate, because a later round may derive an edge again. */
  readonly #known = new Set<number>();
  /** Marks the vertices whose clock changed in this round. */
  readonly #changed: Uint8Array;
  /** Marks the keys that have a write whose clock changed in this round. */
  readonly #changedKeys: Uint8Array;
  /** For each vertex, the next write in its session, or -1. */
  readonly #nextOwn: Int32Array;
  /** The readers of each vertex, in compressed sparse row form. */
  readonly #readers: { readonly start: Int32Array; readonly list: Int32Array };

  constructor(index: HistoryIndex, causal: Clocks, watch: Watch) {
    this.#watch = watch;
    this.#index = index;
    this.#clocks = { ...causal, at: causal.at.slice() };
    this.#changed = new Uint8Array(index.vertices).fill(1);
    this.#changedKeys = new Uint8Array(index.keys.length).fill(1);
    this.#nextOwn = nextOwnWrite(index);
    this.#readers = readersOf(index);
    const { source, key, writesOf } = index;
    for (let read = 0; read < source.length; read++) {
      if (source[read] !== initially) continue;
      for (const write of firstOfSessions(index, writesOf[key[read] as number] ?? Int32Array.of())) {
        if (write !== read) this.#add(read, write, read, 'read-before-overwrite');
      }
    }
  }

  run(): Saturated {
    let firstNew = 0;
    for (let rounds = 1; ; rounds++) {
      const successors = buildGraph(this.#index, this.#edges);
      const { order, acyclic } = topologicalSort(this.#index.vertices, successors);
      const found = { edges: this.#edges, successors, rounds };
      if (!acyclic) return { ...found, state: 'cyclic' };
      const before = this.#edges.count;
      this.#propagate(order, successors, firstNew);
      this.#orderWritesBeforeSources();
      this.#orderReadsBeforeOverwrites();
      this.#changed.fill(0);
      this.#changedKeys.fill(0);
      firstNew = before;
      if (this.#edges.count === before) return { ...found, state: 'closed' };
    }
  }

  /** Propagates clocks from changed vertices and along the new edges, whose indices start at `firstNew`. */
  #propagate(order: Int32Array, { start, to, edge }: Successors, firstNew: number): void {
    const { at, stride, chains } = this.#clocks;
    const { key, writes } = this.#index;
    const isFirst = firstNew === 0;
    for (const vertex of order) {
      this.#watch();
      const end = start[vertex + 1] as number;
      const isNew = isFirst || this.#changed[vertex] === 1;
      for (let position = start[vertex] as number; position < end; position++) {
        if (!isNew && (edge[position] as number) < firstNew) continue;
        const target = to[position] as number;
        if (!joinClocks(at, stride, chains, target, vertex)) continue;
        this.#changed[target] = 1;
        if (writes[target] === 1) this.#changedKeys[key[target] as number] = 1;
      }
    }
  }

  /**
   * Applies the first rule: if a read observed write w, every other write to that key that precedes the read must also
   * precede w.
   */
  #orderWritesBeforeSources(): void {
    const { source } = this.#index;
    let read = 0;
    let own = 0;
    const visit = (write: number): void => {
      // `own` (the read's source) is never the initial value, because the loop below skips reads of the initial value.
      // Those reads need no new edge: they already have an edge to every write to their key, so a write that precedes
      // such a read already closes a cycle.
      if (!isBefore(this.#clocks, write, own)) this.#add(write, own, read, 'seen-before-source');
    };
    for (read = 0; read < source.length; read++) {
      this.#watch();
      own = source[read] as number;
      if (own === nothing || own === initially) continue;
      if (this.#changed[read] === 1 || this.#changed[own] === 1)
        visitPrecedingWrites(this.#index, this.#clocks, read, visit);
    }
  }

  /**
   * Applies the second rule: if a read observed write w, the read must precede every write to that key that follows w.
   * Only the earliest of those writes need an edge. The rest follow by transitivity.
   */
  #orderReadsBeforeOverwrites(): void {
    const { key, writesOf } = this.#index;
    const { start, list } = this.#readers;
    const first: number[] = [];
    for (const [of, writes] of writesOf.entries()) {
      if (this.#changedKeys[of] === 0) continue;
      for (const own of writes) {
        if (start[own] === start[own + 1]) continue;
        this.#watch();
        first.length = 0;
        for (const column of this.#clocks.writesOf[key[own] as number] ?? []) {
          const write = column.vertices[this.#firstAfter(column, own)];
          if (write !== undefined) this.#keepFirst(first, write);
        }
        for (let position = start[own] as number; position < (start[own + 1] as number); position++) {
          for (const write of first) this.#putBefore(list[position] as number, write, own);
        }
      }
    }
  }

  #keepFirst(first: number[], write: number): void {
    for (let position = 0; position < first.length; position++) {
      const other = first[position] as number;
      if (isBefore(this.#clocks, other, write)) return;
      if (!isBefore(this.#clocks, write, other)) continue;
      first[position] = first.at(-1) as number;
      first.pop();
      position--;
    }
    first.push(write);
  }

  #putBefore(read: number, write: number, own: number): void {
    if (read !== write) {
      const next = this.#nextOwn[read] as number;
      const isImplied = next >= 0 && next !== write && isBefore(this.#clocks, next, write);
      if (!isImplied) this.#add(read, write, read, 'read-before-overwrite');
      return;
    }
    // The reader is a cas, and is itself the first write after the write that it observed. A cas cannot precede itself,
    // so order it before the next write in each chain instead.
    for (const column of this.#clocks.writesOf[this.#index.key[own] as number] ?? []) {
      const position = this.#firstAfter(column, own);
      const later = column.vertices[column.vertices[position] === read ? position + 1 : position];
      if (later !== undefined && !isBefore(this.#clocks, read, later)) {
        this.#add(read, later, read, 'read-before-overwrite');
      }
    }
  }

  /** Returns the index of the first write in the chain that follows `own`. */
  #firstAfter(writes: ChainWrites, own: number): number {
    const { chain, position, at, stride } = this.#clocks;
    const column = chain[own] as number;
    const minPosition = position[own] as number;
    if (column === writes.chain) return countUpTo(writes, minPosition);
    let low = 0;
    let high = writes.vertices.length - 1;
    // Fast path: usually no write in the chain follows `own`, and checking the chain's last write is enough to tell.
    if ((at[(writes.vertices[high] as number) * stride + column] as number) < minPosition) return high + 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((at[(writes.vertices[middle] as number) * stride + column] as number) >= minPosition) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  #add(from: number, to: number, read: number, rule: 'seen-before-source' | 'read-before-overwrite'): void {
    const name = from * this.#index.vertices + to;
    if (this.#known.has(name)) return;
    this.#known.add(name);
    this.#edges.add(from, to, read, rule);
  }
}

function nextOwnWrite({ session, writes }: HistoryIndex): Int32Array {
  const next = new Int32Array(session.length).fill(-1);
  for (let vertex = session.length - 2; vertex >= 0; vertex--) {
    if (session[vertex + 1] !== session[vertex]) continue;
    next[vertex] = writes[vertex + 1] === 1 ? vertex + 1 : (next[vertex + 1] as number);
  }
  return next;
}

function readersOf({ source }: HistoryIndex): { start: Int32Array; list: Int32Array } {
  const start = new Int32Array(source.length + 2);
  for (const from of source) if (from >= 0) start[from + 2] = (start[from + 2] as number) + 1;
  for (let vertex = 2; vertex < start.length; vertex++) start[vertex] = (start[vertex] as number) + start[vertex - 1]!;
  const list = new Int32Array(start.at(-1) as number);
  for (let vertex = 0; vertex < source.length; vertex++) {
    const from = source[vertex] as number;
    if (from < 0) continue;
    list[start[from + 1] as number] = vertex;
    start[from + 1] = (start[from + 1] as number) + 1;
  }
  return { start, list };
}

/** Yields each session's first write to a key. The writes must be grouped by session. */
function* firstOfSessions({ session }: HistoryIndex, writes: Int32Array): Generator<number> {
  let last = -1;
  for (const write of writes) {
    if (session[write] === last) continue;
    last = session[write] as number;
    yield write;
  }
}
