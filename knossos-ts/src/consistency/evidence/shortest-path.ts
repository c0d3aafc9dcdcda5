/**
 * Finds shortest paths in the graph of a history. Moving forward within a session counts as one step, however many
 * operations it passes, because the explanation needs only one statement for it: "process 3 executed them in this
 * order". A path therefore never has two session steps in a row. Each vertex is visited at most twice: once by a
 * session step, and once by any other edge.
 */
import type { HistoryIndex } from '../index/history-index.ts';
import type { Successors } from '../index/graph.ts';

export interface Step {
  readonly from: number;
  readonly to: number;
  /** The index of a derived edge, or -1 for an edge of the causal order. */
  readonly edge: number;
}

/**
 * Returns the shortest path, or undefined if there is none. If `from` equals `to`, returns the shortest cycle. Uses
 * only the derived edges with an index below `limit`.
 */
export function shortestPath(
  index: HistoryIndex,
  successors: Successors,
  from: number,
  to: number,
  limit: number = Infinity,
): Step[] | undefined {
  return new Search(index, successors, limit).run(from, to);
}

class Search {
  readonly #index: HistoryIndex;
  readonly #successors: Successors;
  readonly #limit: number;
  /**
   * For each search state, the previous state on the shortest path. A state is `2 * vertex`, plus 1 if the vertex was
   * reached by a session step.
   */
  readonly #previous: Int32Array;
  /** For each search state, the length of the shortest path found so far. */
  readonly #length: Int32Array;
  readonly #edge: Int32Array;
  #layer: number[] = [];
  #nextLayer: number[] = [];

  constructor(index: HistoryIndex, successors: Successors, limit: number) {
    this.#index = index;
    this.#successors = successors;
    this.#limit = limit;
    this.#previous = new Int32Array(index.vertices * 2).fill(-1);
    this.#length = new Int32Array(index.vertices * 2).fill(2 ** 30);
    this.#edge = new Int32Array(index.vertices * 2).fill(-1);
  }

  run(from: number, to: number): Step[] | undefined {
    this.#layer = [from * 2];
    for (let length = 0; this.#layer.length > 0; length++) {
      for (let head = 0; head < this.#layer.length; head++) {
        const state = this.#layer[head] as number;
        const vertex = state >> 1;
        if (this.#previous[state] !== -1) {
          if (vertex === to) return this.#pathTo(state, from);
          if ((this.#length[state] as number) < length) continue;
        }
        if ((state & 1) === 0) this.#visitSession(vertex, state, length + 1);
        this.#visitOtherEdges(vertex, state, length);
      }
      this.#layer = this.#nextLayer;
      this.#nextLayer = [];
    }
    return undefined;
  }

  #visitSession(vertex: number, state: number, length: number): void {
    const { session, operations } = this.#index;
    if (vertex >= operations.length) return;
    for (let next = vertex + 1; next < operations.length && session[next] === session[vertex]; next++) {
      if ((this.#length[next * 2 + 1] as number) <= length) return;
      this.#visit(next * 2 + 1, state, -1, length, this.#nextLayer);
    }
  }

  /** Follows all edges except session order. Edges that leave a list version add nothing to the path length. */
  #visitOtherEdges(vertex: number, state: number, length: number): void {
    const { start, to, edge } = this.#successors;
    const { before, operations } = this.#index;
    const isVersion = vertex >= operations.length;
    const layer = isVersion ? this.#layer : this.#nextLayer;
    for (let slot = start[vertex] as number; slot < (start[vertex + 1] as number); slot++) {
      const next = to[slot] as number;
      const number = edge[slot] as number;
      if (number >= this.#limit) continue;
      if (number < 0 && next < operations.length && next === vertex + 1 && before[next] === vertex) continue;
      this.#visit(next * 2, state, number, isVersion ? length : length + 1, layer);
    }
  }

  #visit(state: number, from: number, edge: number, length: number, layer: number[]): void {
    if ((this.#length[state] as number) <= length) return;
    this.#length[state] = length;
    this.#previous[state] = from;
    this.#edge[state] = edge;
    layer.push(state);
  }

  #pathTo(end: number, from: number): Step[] {
    const steps: Step[] = [];
    let state = end;
    do {
      const previous = this.#previous[state] as number;
      steps.push({ from: previous >> 1, to: state >> 1, edge: this.#edge[state] as number });
      state = previous;
    } while (state !== from * 2);
    return steps.toReversed();
  }
}
