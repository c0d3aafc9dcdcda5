/**
 * Prunes the constraints of a polygraph, as Cobra (Tan et al., OSDI 2020) and PolySI (Huang et al., VLDB 2023) do. If
 * one order of two chains would close a cycle, the edges of the opposite order are added. This repeats until no more
 * edges can be added. Each round computes the transitive closure as a bit matrix. The cause of each added edge is
 * recorded so that cycles can be explained.
 */
import { findComponents, buildSuccessors } from '../../../graph/components.ts';
import { everyEdge, type Chain, type KeyChains, type Polygraph } from './polygraph.ts';

/** The reason why one chain must precede another. */
interface Cause {
  readonly first: Chain;
  readonly second: Chain;
  /**
   * The two ends of the path that would form a cycle if the chains were in the opposite order. Undefined if the first
   * chain starts with the initial value.
   */
  readonly path: readonly [from: number, to: number] | undefined;
  /** The number of edges that the graph had when the path was found. The path uses only those edges. */
  readonly edges: number;
}

/** The maximum number of starting edges to try when searching for a short cycle. */
const maxCycleStarts = 200;

/** The closure takes quadratic time, so the budget is polled after about this many of its rows. */
const verticesPerPoll = 256;

export class Pruning {
  /** The estimated time of each vertex, computed in the last round in which the graph was acyclic. */
  time: Float64Array | undefined;
  readonly #polygraph: Polygraph;
  /** The number of edges before pruning. */
  readonly #given: number;
  /** The cause of each added edge. */
  readonly #causes: Cause[] = [];
  /** The transitive closure. Row v has a bit for each vertex that is reachable from v. */
  #closure = new Int32Array(0);
  readonly #words: number;

  constructor(polygraph: Polygraph) {
    this.#polygraph = polygraph;
    this.#given = polygraph.graph.edges;
    this.#words = (polygraph.graph.vertices + 31) >> 5;
  }

  run(isExhausted: () => boolean): 'pruned' | 'impossible' | 'unknown' {
    const { graph, keys } = this.#polygraph;
    for (let edges = -1; edges < graph.edges;) {
      const order = graph.sortBy(new Float64Array(graph.vertices));
      if (order === undefined) return 'impossible';
      if (!this.#close(order, isExhausted)) return 'unknown';
      edges = graph.edges;
      for (const key of keys) if (!this.#pruneKey(key, edges, isExhausted)) return 'unknown';
    }
    return 'pruned';
  }

  /**
   * Computes the closure, and estimates the time of each vertex as its depth minus its height in the graph. Returns
   * false if the budget is exhausted.
   */
  #close(order: Int32Array, isExhausted: () => boolean): boolean {
    const { graph } = this.#polygraph;
    const { firstOut, nextOut, to } = graph;
    const words = this.#words;
    if (this.#closure.length === 0) this.#closure = new Int32Array(graph.vertices * words);
    const rows = this.#closure.fill(0);
    const depth = new Float64Array(graph.vertices);
    const height = new Float64Array(graph.vertices);
    for (const vertex of order.toReversed()) {
      if (vertex % verticesPerPoll === verticesPerPoll - 1 && isExhausted()) return false;
      for (let edge = firstOut[vertex]!; edge >= 0; edge = nextOut[edge]!) {
        const target = to[edge]!;
        height[vertex] = Math.max(height[vertex]!, height[target]! + 1);
        if (this.#leads(vertex, target)) continue;
        const row = vertex * words;
        const other = target * words;
        for (let word = 0; word < words; word++) rows[row + word]! |= rows[other + word]!;
        rows[row + (target >> 5)]! |= 1 << (target & 31);
        graph.work += words >> 3;
      }
    }
    for (const vertex of order)
      for (let edge = firstOut[vertex]!; edge >= 0; edge = nextOut[edge]!)
        depth[to[edge]!] = Math.max(depth[to[edge]!]!, depth[vertex]! + 1);
    this.time = depth.map((one, vertex) => one - height[vertex]!);
    return true;
  }

  readonly #leads = (from: number, to: number): boolean =>
    ((this.#closure[from * this.#words + (to >> 5)]! >>> (to & 31)) & 1) === 1;

  /**
   * Prunes one key. `edges` is the number of edges that the closure covers. Returns false if the budget is exhausted.
   */
  #pruneKey({ initial, chains }: KeyChains, edges: number, isExhausted: () => boolean): boolean {
    const { graph } = this.#polygraph;
    const sorted = chains.toSorted((one, other) => graph.position[one.start]! - graph.position[other.start]!);
    for (const first of [initial, ...sorted]) {
      if (isExhausted()) return false;
      graph.work += sorted.length;
      // The chains to which this loop has already added edges from `first`. A chain that follows one of them also
      // follows `first` by transitivity, and needs no edges of its own.
      const linked: Chain[] = [];
      for (const second of sorted) {
        if (second === first || everyEdge(first, second, this.#leads)) continue;
        const path = first === initial ? undefined : this.#pathBetween(first, second);
        if (first !== initial && path === undefined) continue;
        if (linked.some(({ commits }) => this.#leads(commits[0]!, second.start))) continue;
        linked.push(second);
        this.#link({ first, second, path, edges });
      }
    }
    return true;
  }

  /** Returns the ends of a path that would form a cycle if the second chain preceded the first. */
  #pathBetween(first: Chain, second: Chain): Cause['path'] {
    const last = second.commits[second.commits.length - 1]!;
    if (this.#leads(first.start, last)) return [first.start, last];
    const commit = first.commits[0]!;
    for (const reader of second.readers) if (this.#leads(commit, reader)) return [commit, reader];
    return undefined;
  }

  #link(cause: Cause): void {
    everyEdge(cause.first, cause.second, (from, to) => {
      if (this.#leads(from, to)) return true;
      this.#polygraph.graph.add(from, to);
      this.#causes.push(cause);
      return true;
    });
  }

  /** Returns the edges of a short cycle. Call this only after `run` has returned `impossible`. */
  cycle(): readonly number[] {
    const { graph, orderEdges } = this.#polygraph;
    const { of } = findComponents(graph.vertices, buildSuccessors(graph.vertices, graph));
    const inside = [...graph.from.keys()].filter(
      (edge) => edge >= orderEdges && of[graph.from[edge]!] === of[graph.to[edge]!],
    );
    const step = Math.ceil(inside.length / maxCycleStarts);
    const cycles = inside
      .filter((_, index) => index % step === 0)
      .map((edge) => [
        edge,
        ...graph.path(graph.to[edge]!, graph.from[edge]!, { free: orderEdges, edges: graph.edges })!,
      ]);
    const cost = (cycle: readonly number[]): number => cycle.filter((edge) => edge >= orderEdges).length;
    return cycles.toSorted((one, other) => cost(one) - cost(other))[0] ?? [];
  }

  /**
   * Returns the vertices that are needed to derive these edges. The result omits the writers that those vertices'
   * transactions read from, so the caller must add them.
   */
  premises(edges: Iterable<number>): ReadonlySet<number> {
    const { graph, orderEdges } = this.#polygraph;
    const vertices = new Set<number>();
    const needed = new Set(edges);
    for (const edge of needed) {
      // Process order and real time are transitive, so the intermediate transactions on such edges are not needed.
      if (edge < orderEdges) continue;
      vertices.add(graph.from[edge]!).add(graph.to[edge]!);
      if (edge < this.#given) continue;
      const { first, second, path, edges: known } = this.#causes[edge - this.#given]!;
      for (const vertex of [...first.commits, ...second.commits, ...(path ?? [])]) vertices.add(vertex);
      if (path !== undefined)
        for (const one of graph.path(...path, { free: orderEdges, edges: known })!) needed.add(one);
    }
    return vertices;
  }
}
