/**
 * Finds cycles in a dependency graph. This module provides a linear-time acyclicity test, a filter that selects the
 * suspects (vertices that may lie on a cycle), and a search for a shortest cycle among the suspects.
 *
 * Real-time order is not stored as edges. A cycle that uses real time exists if and only if the other edges form a path
 * from a transaction A to a transaction B, and B returned before A was invoked.
 */
import { groupIndices } from '../../grouping.ts';
import { IntColumn } from '../../intake/columns.ts';
import { findComponents, type Successors } from './components.ts';
import { type DependencyGraph, missing, Dependency, never } from './dependency-graph.ts';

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
   * Whether to ignore cycles with two adjacent rw edges, which snapshot isolation allows (Cerone & Gotsman 2016). The
   * search then tracks two states per vertex: reached by an rw edge, and reached by any other edge.
   */
  readonly isSnapshot: boolean;
}

/**
 * Whether the graph has no cycle. The test is a single topological sort (Kahn 1962). To detect real-time cycles, the
 * sort tracks the latest invocation among the ancestors of each vertex. `within` restricts the test to a subset of the
 * vertices.
 */
export const isAcyclic = (graph: DependencyGraph, rules: Rules, within?: Selection): boolean =>
  new TopologicalSort(graph, rules, within).run();

class TopologicalSort {
  readonly #graph: DependencyGraph;
  readonly #kinds: number;
  readonly #isSnapshot: boolean;
  readonly #within: Selection | undefined;
  /** The number of states per vertex; see `Rules.isSnapshot`. */
  readonly #states: 1 | 2;
  /** For each state, the number of incoming edges from unprocessed states. */
  readonly #inDegree: Int32Array;

  constructor(graph: DependencyGraph, { kinds, isSnapshot }: Rules, within: Selection | undefined) {
    this.#graph = graph;
    this.#kinds = kinds;
    this.#isSnapshot = isSnapshot;
    this.#within = within;
    this.#states = isSnapshot ? 2 : 1;
    this.#inDegree = new Int32Array(graph.vertices * this.#states);
  }

  run(): boolean {
    const graph = this.#graph;
    const { until } = graph;
    const states = this.#states;
    const inDegree = this.#inDegree;
    const hasRealtime = (this.#kinds & Dependency.realtime) !== 0;
    const total = this.#count();
    const latest = new Int32Array(inDegree.length).fill(missing);
    const queue = new Int32Array(total);
    let end = 0;
    for (let index = 0; index < this.#size; index++) {
      const vertex = this.#vertexAt(index);
      if (!graph.isVertex(vertex)) continue;
      if (vertex < graph.size) latest[vertex * states] = vertex;
      for (let state = vertex * states; state < (vertex + 1) * states; state++)
        if (inDegree[state] === 0) queue[end++] = state;
    }
    for (let index = 0; index < end; index++) {
      const state = queue[index]!;
      const vertex = states === 1 ? state : state >> 1;
      const last = latest[state]!;
      if (hasRealtime && vertex < graph.size && until[vertex]! <= last) return false;
      const count = graph.edgesFrom(vertex, this.#kinds);
      for (let edge = 0; edge < count; edge++) {
        const target = this.#target(state, vertex, edge);
        if (target < 0) continue;
        if (latest[target]! < last) latest[target] = last;
        if (--inDegree[target]! === 0) queue[end++] = target;
      }
    }
    return end === total;
  }

  /** Counts the edges that lead to each state, and returns the number of states. */
  #count(): number {
    const graph = this.#graph;
    const states = this.#states;
    let total = 0;
    for (let index = 0; index < this.#size; index++) {
      const vertex = this.#vertexAt(index);
      if (!graph.isVertex(vertex)) continue;
      total += states;
      const count = graph.edgesFrom(vertex, this.#kinds);
      for (let state = vertex * states; state < (vertex + 1) * states; state++)
        for (let edge = 0; edge < count; edge++) {
          const target = this.#target(state, vertex, edge);
          if (target >= 0) this.#inDegree[target]!++;
        }
    }
    return total;
  }

  get #size(): number {
    return this.#within?.vertices.length ?? this.#graph.vertices;
  }

  #vertexAt(index: number): number {
    return this.#within === undefined ? index : this.#within.vertices[index]!;
  }

  /**
   * Returns the search state (see `Rules.isSnapshot`) that an edge leads to, or `missing` if the edge is excluded. If
   * an auxiliary vertex was reached by an rw edge, its successors also count as reached by an rw edge.
   */
  #target(state: number, vertex: number, edge: number): number {
    const { to, kind, size } = this.#graph;
    const target = to[edge]!;
    if (this.#within !== undefined && this.#within.isInside[target] === 0) return missing;
    if (!this.#isSnapshot) return target;
    const isRw = kind[edge] === Dependency.rw;
    const followsRw = (state & 1) === 1;
    if (isRw && followsRw) return missing;
    return 2 * target + (isRw || (vertex >= size && followsRw) ? 1 : 0);
  }
}

/**
 * Finds the suspects, which are the vertices that may lie on a cycle. Every member of a strongly connected component
 * with more than one vertex is a suspect. If `kinds` includes real time, every vertex on a path that leads backward in
 * time is a suspect too. `among` restricts the search to the given vertices, which must be in ascending order.
 */
export function findSuspects(graph: DependencyGraph, kinds: number, among?: ArrayLike<number>): Selection {
  const chosen = listVertices(graph, among);
  const successors = buildSubgraph(graph, kinds, chosen);
  const { of, sizes } = findComponents(chosen.length, successors);
  const isSuspect = new Uint8Array(sizes.length);
  for (let one = 0; one < sizes.length; one++) if (sizes[one]! > 1) isSuspect[one] = 1;
  if ((kinds & Dependency.realtime) !== 0) markBackwards(graph, chosen, successors, of, isSuspect);
  const isInside = new Uint8Array(graph.vertices);
  const vertices: number[] = [];
  for (let index = 0; index < chosen.length; index++) {
    if (isSuspect[of[index]!] === 0) continue;
    const vertex = chosen[index]!;
    isInside[vertex] = 1;
    vertices.push(vertex);
  }
  return { vertices, isInside };
}

/**
 * Lists the vertices to search. Uses a plain loop, because `filter` on a typed array is as slow as the whole search.
 */
function listVertices(graph: DependencyGraph, among: ArrayLike<number> | undefined): Int32Array {
  const vertices = new Int32Array(among?.length ?? graph.vertices);
  let count = 0;
  for (let index = 0; index < vertices.length; index++) {
    const vertex = among === undefined ? index : among[index]!;
    if (graph.isVertex(vertex)) vertices[count++] = vertex;
  }
  return vertices.subarray(0, count);
}

/** Builds adjacency lists in which vertices are numbered by their index in `chosen`. */
function buildSubgraph(graph: DependencyGraph, kinds: number, chosen: Int32Array): Successors {
  const indices = new Int32Array(graph.vertices).fill(missing);
  for (let index = 0; index < chosen.length; index++) indices[chosen[index]!] = index;
  const start = new Int32Array(chosen.length + 1);
  const to = new IntColumn(4 * chosen.length);
  for (let index = 0; index < chosen.length; index++) {
    const count = graph.edgesFrom(chosen[index]!, kinds);
    for (let edge = 0; edge < count; edge++) {
      const target = indices[graph.to[edge]!]!;
      if (target >= 0) to.push(target);
    }
    start[index + 1] = to.length;
  }
  return { start, to: to.all, edge: to.all };
}

/**
 * Marks each component that lies on a path backward in time, that is, a path from transaction A to transaction B where
 * B returned before A was invoked. Edges lead from higher to lower component numbers.
 */
function markBackwards(
  graph: DependencyGraph,
  chosen: Int32Array,
  { start, to }: Successors,
  of: Int32Array,
  isSuspect: Uint8Array,
): void {
  const count = isSuspect.length;
  const { first, members } = groupIndices(of, count);
  const latest = new Int32Array(count).fill(missing);
  const earliest = new Int32Array(count).fill(never);
  for (let one = count - 1; one >= 0; one--) {
    let last = latest[one]!;
    for (let index = first[one]!; index < first[one + 1]!; index++) {
      const vertex = chosen[members[index]!]!;
      if (vertex < graph.size && vertex > last) last = vertex;
    }
    latest[one] = last;
    for (let index = first[one]!; index < first[one + 1]!; index++)
      for (let edge = start[members[index]!]!; edge < start[members[index]! + 1]!; edge++) {
        const target = of[to[edge]!]!;
        if (latest[target]! < last) latest[target] = last;
      }
  }
  for (let one = 0; one < count; one++) {
    let minUntil = never;
    for (let index = first[one]!; index < first[one + 1]!; index++) {
      const member = members[index]!;
      const vertex = chosen[member]!;
      if (vertex < graph.size && graph.until[vertex]! < minUntil) minUntil = graph.until[vertex]!;
      for (let edge = start[member]!; edge < start[member + 1]!; edge++) {
        const reached = earliest[of[to[edge]!]!]!;
        if (reached < minUntil) minUntil = reached;
      }
    }
    earliest[one] = minUntil;
    if (minUntil <= latest[one]!) isSuspect[one] = 1;
  }
}

export interface Step {
  readonly from: number;
  readonly to: number;
  /** The kind of the edge, as a single `Dependency` bit. */
  readonly kind: number;
  /** The version that causes the dependency, or `missing`. */
  readonly version: number;
}

/** The default budget of a cycle search, in edges visited. */
const defaultBudget = 30_000_000;

export interface CycleBudget {
  /** The maximum number of edges to visit. Default: `defaultBudget`. */
  readonly edges?: number;
  /** Polled before the search from each vertex. */
  readonly isLate: () => boolean;
}

/**
 * Finds a shortest cycle by breadth-first search from each vertex that may lie on a cycle. No search goes deeper than
 * the shortest cycle found so far. Consecutive process edges count as one step. Returns undefined if there is no cycle,
 * or if none was found within the budget.
 */
export const findShortestCycle = (
  graph: DependencyGraph,
  rules: Rules,
  among: Selection,
  { edges = defaultBudget, isLate }: CycleBudget,
): readonly Step[] | undefined => new CycleSearch(graph, rules, among, edges).run(isLate);

class CycleSearch {
  readonly #graph: DependencyGraph;
  readonly #rules: Rules;
  readonly #among: Selection;
  /** For each state (see `Rules.isSnapshot`), the number of the last search that reached the state. */
  readonly #round: Int32Array;
  /** `#parent`, `#kind` and `#version` describe the edge by which the search reached each state. */
  readonly #parent: Int32Array;
  readonly #kind: Uint8Array;
  readonly #version: Int32Array;
  readonly #queue: Int32Array;
  /** For each transaction, the number of the last search that followed the transaction's process edges. */
  readonly #followed: Int32Array;
  #search = 0;
  #end = 0;
  #budget: number;
  #best: readonly Step[] | undefined;

  constructor(graph: DependencyGraph, rules: Rules, among: Selection, budget: number) {
    this.#budget = budget;
    const states = 2 * graph.vertices;
    this.#graph = graph;
    this.#rules = rules;
    this.#among = among;
    this.#round = new Int32Array(states);
    this.#parent = new Int32Array(states);
    this.#kind = new Uint8Array(states);
    this.#version = new Int32Array(states);
    this.#queue = new Int32Array(states);
    this.#followed = new Int32Array(graph.vertices);
  }

  /** Searches with increasing depth limits. Most cycles are short, so shallow searches usually suffice. */
  run(isLate: () => boolean): readonly Step[] | undefined {
    for (const maxDepth of [2, 4, Infinity])
      for (const vertex of this.#among.vertices) {
        if (this.#best?.length === 2 || this.#budget < 0 || isLate()) return this.#best;
        if (vertex < this.#graph.size) this.#searchFrom(vertex, maxDepth);
      }
    return this.#best;
  }

  #searchFrom(start: number, maxDepth: number): void {
    this.#search++;
    this.#round[2 * start] = this.#search;
    this.#queue[0] = 2 * start;
    this.#end = 1;
    let index = 0;
    for (let depth = 1; index < this.#end && depth < Math.min(maxDepth + 1, this.#best?.length ?? Infinity); depth++)
      for (const stop = this.#end; index < stop; index++) if (this.#expand(start, this.#queue[index]!)) return;
  }

  /** Visits the successors of a state. Returns true if a cycle was found. */
  #expand(start: number, state: number): boolean {
    const graph = this.#graph;
    const vertex = state >> 1;
    const count = graph.edgesFrom(vertex, this.#rules.kinds & ~Dependency.process);
    this.#budget -= count + 1;
    for (let edge = 0; edge < count; edge++)
      if (this.#visit(start, state, graph.to[edge]!, graph.kind[edge]!, graph.over[edge]!)) return true;
    if ((this.#rules.kinds & Dependency.process) === 0 || vertex >= graph.size) return false;
    const { next } = graph;
    for (let to = next[vertex]!; to >= 0; to = next[to]!) {
      if (this.#visit(start, state, to, Dependency.process, missing)) return true;
      if (this.#followed[to] === this.#search) return false;
      this.#followed[to] = this.#search;
      this.#budget--;
    }
    return false;
  }

  /** Follows one edge. Returns true if the edge closes a cycle, either directly or with a final real-time edge. */
  #visit(start: number, state: number, to: number, kind: number, version: number): boolean {
    const { kinds, isSnapshot } = this.#rules;
    const followsRw = (state & 1) === 1;
    const isRw = kind === Dependency.rw;
    if (this.#among.isInside[to] === 0 || (isSnapshot && followsRw && isRw)) return false;
    const target = 2 * to + (isSnapshot && (isRw || (kind === 0 && followsRw)) ? 1 : 0);
    const isClosed = target === 2 * start;
    const closesInRealTime =
      (kinds & Dependency.realtime) !== 0 && to < this.#graph.size && this.#graph.until[to]! <= start;
    if (isClosed || closesInRealTime) {
      const step = { from: state >> 1, to, kind, version };
      const back = { from: to, to: start, kind: Dependency.realtime, version: missing };
      const steps = withoutGroups([...this.#stepsTo(state), step, ...(isClosed ? [] : [back])], this.#graph.size);
      if (steps.length < (this.#best?.length ?? Infinity)) this.#best = steps;
      return true;
    }
    if (this.#round[target] === this.#search) return false;
    this.#round[target] = this.#search;
    this.#parent[target] = state;
    this.#kind[target] = kind;
    this.#version[target] = version;
    this.#queue[this.#end++] = target;
    return false;
  }

  /** Returns the path from the start of the current search to a state. */
  #stepsTo(last: number): Step[] {
    const steps: Step[] = [];
    for (let state = last; state !== this.#queue[0]; state = this.#parent[state]!) {
      const from = this.#parent[state]! >> 1;
      steps.push({ from, to: state >> 1, kind: this.#kind[state]!, version: this.#version[state]! });
    }
    return steps.toReversed();
  }
}

/** Removes the auxiliary group vertices from a path. An edge into a group and the edge out of it become one step. */
function withoutGroups(steps: readonly Step[], size: number): readonly Step[] {
  return steps.flatMap((step, index): readonly Step[] => {
    if (step.from >= size) return [];
    return step.to < size ? [step] : [{ ...step, to: steps[index + 1]!.to }];
  });
}
