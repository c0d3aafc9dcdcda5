/**
 * Finds cycles in a dependency graph: a linear test for acyclicity, a filter for the vertices that may lie on a cycle,
 * and a search for a shortest cycle among them.
 *
 * Real time needs no edges. A cycle through real time exists if and only if other edges lead from some transaction to
 * one that returned before the first was invoked.
 */
import type { DependencyGraph } from './dependency-graph.ts';
import { missing } from './dependency-graph.ts';
import { Dependency } from './dependency-graph.ts';

/** A subset of the vertices, in ascending order. */
export interface Selection {
  readonly vertices: readonly number[];
  /** 1 for each vertex in the subset. */
  readonly isInside: Uint8Array;
}

export interface Rules {
  /** A mask of the `Dependency` kinds to follow. */
  readonly kinds: number;
  /**
   * Whether to allow cycles with two adjacent rw edges, as snapshot isolation does (Cerone & Gotsman 2016). Each vertex
   * then has two states, depending on whether it was reached by an rw edge.
   */
  readonly isSnapshot: boolean;
}

/**
 * Tests for cycles with one topological sort (Kahn 1962), which propagates the latest invocation among the ancestors of
 * each vertex. `within` restricts the test to some vertices.
 */
export const isAcyclic = (graph: DependencyGraph, rules: Rules, within?: Selection): boolean =>
  new Pass(graph, rules, within).run();

class Pass {
  readonly #graph: DependencyGraph;
  readonly #kinds: number;
  readonly #isSnapshot: boolean;
  readonly #within: Selection | undefined;
  /** States per vertex. */
  readonly #states: 1 | 2;
  /** For each state, the number of incoming edges from unprocessed states. */
  readonly #waits: Int32Array;

  constructor(graph: DependencyGraph, { kinds, isSnapshot }: Rules, within: Selection | undefined) {
    this.#graph = graph;
    this.#kinds = kinds;
    this.#isSnapshot = isSnapshot;
    this.#within = within;
    this.#states = isSnapshot ? 2 : 1;
    this.#waits = new Int32Array(graph.vertices * this.#states);
  }

  run(): boolean {
    const graph = this.#graph;
    const { until } = graph;
    const states = this.#states;
    const waits = this.#waits;
    const hasRealtime = (this.#kinds & Dependency.realtime) !== 0;
    const total = this.#count();
    const latest = new Int32Array(waits.length).fill(missing);
    const queue = new Int32Array(total);
    let end = 0;
    for (let place = 0; place < this.#size; place++) {
      const vertex = this.#vertexAt(place);
      if (!graph.isVertex(vertex)) continue;
      if (vertex < graph.size) latest[vertex * states] = vertex;
      for (let state = vertex * states; state < (vertex + 1) * states; state++)
        if (waits[state] === 0) queue[end++] = state;
    }
    for (let place = 0; place < end; place++) {
      const state = queue[place]!;
      const vertex = states === 1 ? state : state >> 1;
      const last = latest[state]!;
      if (hasRealtime && vertex < graph.size && until[vertex]! <= last) return false;
      const count = graph.edgesFrom(vertex, this.#kinds);
      for (let edge = 0; edge < count; edge++) {
        const target = this.#target(state, vertex, edge);
        if (target < 0) continue;
        if (latest[target]! < last) latest[target] = last;
        if (--waits[target]! === 0) queue[end++] = target;
      }
    }
    return end === total;
  }

  /** Counts the edges that lead to each state, and returns the number of states. */
  #count(): number {
    const graph = this.#graph;
    const states = this.#states;
    let total = 0;
    for (let place = 0; place < this.#size; place++) {
      const vertex = this.#vertexAt(place);
      if (!graph.isVertex(vertex)) continue;
      total += states;
      const count = graph.edgesFrom(vertex, this.#kinds);
      for (let state = vertex * states; state < (vertex + 1) * states; state++)
        for (let edge = 0; edge < count; edge++) {
          const target = this.#target(state, vertex, edge);
          if (target >= 0) this.#waits[target]!++;
        }
    }
    return total;
  }

  get #size(): number {
    return this.#within?.vertices.length ?? this.#graph.vertices;
  }

  #vertexAt(place: number): number {
    return this.#within === undefined ? place : this.#within.vertices[place]!;
  }

  /** Returns the state that an edge leads to, or `missing` if the edge is excluded. A group passes its rw state on. */
  #target(state: number, vertex: number, edge: number): number {
    const { to, kind, size } = this.#graph;
    const target = to[edge]!;
    if (this.#within !== undefined && this.#within.isInside[target] === 0) return missing;
    if (!this.#isSnapshot) return target;
    const isMissed = kind[edge] === Dependency.rw;
    const wasMissed = (state & 1) === 1;
    if (isMissed && wasMissed) return missing;
    return 2 * target + (isMissed || (vertex >= size && wasMissed) ? 1 : 0);
  }
}
