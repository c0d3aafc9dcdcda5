/**
 * Graphs over the vertices of a history index. They contain the edges of the causal order and the edges that a model's
 * check derives.
 */
import type { HistoryIndex } from './history-index.ts';

/** The rule that justifies a derived edge. See `EdgeRule` in `evidence/edges.ts` for the meaning of each rule. */
export type DerivedRule = 'seen-before-source' | 'read-before-overwrite' | 'list-order' | 'not-in-list';

/** Derived edges in the order in which they were found. An edge can depend only on earlier edges. */
export class DerivedEdges {
  from: Int32Array = new Int32Array(64);
  to: Int32Array = new Int32Array(64);
  /** The read that each edge was derived from. */
  read: Int32Array = new Int32Array(64);
  readonly rules: DerivedRule[] = [];
  count = 0;

  add(from: number, to: number, read: number, rule: DerivedRule): void {
    if (this.count === this.from.length) {
      this.from = doubleCapacity(this.from);
      this.to = doubleCapacity(this.to);
      this.read = doubleCapacity(this.read);
    }
    this.from[this.count] = from;
    this.to[this.count] = to;
    this.read[this.count] = read;
    this.rules.push(rule);
    this.count++;
  }
}

export function doubleCapacity(array: Int32Array): Int32Array {
  const larger = new Int32Array(array.length * 2);
  larger.set(array);
  return larger;
}

/** An edge list, stored as parallel arrays. */
export interface EdgeColumns {
  readonly from: Int32Array;
  readonly to: Int32Array;
  readonly count: number;
}

/** Adjacency lists in compressed sparse row form. */
export interface Successors {
  readonly start: Int32Array;
  readonly to: Int32Array;
  /** For each entry of `to`, the index of the derived edge, or -1 for an edge of the causal order. */
  readonly edge: Int32Array;
}

/**
 * Builds the graph of the causal order plus the derived edges. If `observer` is given, the reads-from edges of all
 * other sessions are omitted.
 */
export function buildGraph(index: HistoryIndex, derived?: EdgeColumns, observer?: number): Successors {
  const { vertices, before, session, operations } = index;
  const alsoBefore =
    observer === undefined
      ? index.alsoBefore
      : index.alsoBefore.map((source, vertex) =>
          vertex >= operations.length || session[vertex] === observer ? source : -1,
        );
  const start = new Int32Array(vertices + 1);
  const count = (from: number): void => {
    if (from >= 0) start[from + 1] = (start[from + 1] as number) + 1;
  };
  for (let vertex = 0; vertex < vertices; vertex++) {
    count(before[vertex] as number);
    count(alsoBefore[vertex] as number);
  }
  for (let edge = 0; edge < (derived?.count ?? 0); edge++) count(derived?.from[edge] as number);
  for (let vertex = 0; vertex < vertices; vertex++) start[vertex + 1] = (start[vertex + 1] as number) + start[vertex]!;
  const next = start.slice();
  const to = new Int32Array(start[vertices] as number);
  const edge = new Int32Array(start[vertices] as number).fill(-1);
  const put = (from: number, target: number, number: number): void => {
    if (from < 0) return;
    const slot = next[from] as number;
    next[from] = slot + 1;
    to[slot] = target;
    edge[slot] = number;
  };
  for (let vertex = 0; vertex < vertices; vertex++) {
    put(before[vertex] as number, vertex, -1);
    put(alsoBefore[vertex] as number, vertex, -1);
  }
  for (let number = 0; number < (derived?.count ?? 0); number++) {
    put(derived?.from[number] as number, derived?.to[number] as number, number);
  }
  return { start, to, edge };
}

export interface Topological {
  /** The sorted vertices. Vertices on a cycle or reachable from one are missing. */
  readonly order: Int32Array;
  readonly acyclic: boolean;
}

/** Sorts the vertices with Kahn's algorithm (1962), using a FIFO queue. */
export function topologicalSort(vertices: number, successors: Successors): Topological {
  const { start, to } = successors;
  const waiting = new Int32Array(vertices);
  for (const target of to) waiting[target] = (waiting[target] as number) + 1;
  const order = new Int32Array(vertices);
  let tail = 0;
  for (let vertex = 0; vertex < vertices; vertex++) if (waiting[vertex] === 0) order[tail++] = vertex;
  for (let head = 0; head < tail; head++) {
    const vertex = order[head] as number;
    const end = start[vertex + 1] as number;
    for (let slot = start[vertex] as number; slot < end; slot++) {
      const target = to[slot] as number;
      const left = (waiting[target] as number) - 1;
      waiting[target] = left;
      if (left === 0) order[tail++] = target;
    }
  }
  return { order: order.subarray(0, tail), acyclic: tail === vertices };
}
