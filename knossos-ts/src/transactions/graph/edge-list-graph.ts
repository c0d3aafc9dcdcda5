/** A dependency graph that stores its data dependencies as a list of edges. */
import { buildSuccessors, type Successors } from './components.ts';
import { Dependency, missing, never, type DependencyGraph } from './dependency-graph.ts';

/**
 * In this graph, the entries of `over` are indices into `causes`. The caller must fill `until` and `next`, which start
 * empty.
 */
export class EdgeListGraph<Cause> implements DependencyGraph {
  readonly size: number;
  readonly vertices: number;
  readonly until: Int32Array;
  readonly next: Int32Array;
  readonly to: number[] = [];
  readonly kind: number[] = [];
  readonly over: number[] = [];
  /** The cause of each data dependency. */
  readonly causes: Cause[] = [];
  readonly #edges = { from: [] as number[], to: [] as number[], kind: [] as number[] };
  #successors: Successors | undefined;
  readonly #isVertex: Uint8Array;

  /** `isVertex` has a 1 for each transaction that belongs to the graph. */
  constructor(isVertex: Uint8Array) {
    this.size = this.vertices = isVertex.length;
    this.#isVertex = isVertex;
    this.until = new Int32Array(this.size).fill(never);
    this.next = new Int32Array(this.size).fill(missing);
  }

  /** Adds an edge between two different transactions. All edges must be added before the first search. */
  add(from: number, to: number, kind: number, cause: Cause): void {
    this.#edges.from.push(from);
    this.#edges.to.push(to);
    this.#edges.kind.push(kind);
    this.causes.push(cause);
  }

  isVertex(vertex: number): boolean {
    return this.#isVertex[vertex] === 1;
  }

  edgesFrom(vertex: number, kinds: number): number {
    const { start, to, edge } = (this.#successors ??= buildSuccessors(this.size, this.#edges));
    let count = 0;
    for (let index = start[vertex]!; index < start[vertex + 1]!; index++) {
      const kind = this.#edges.kind[edge[index]!]!;
      if ((kinds & kind) !== 0) this.#set(count++, to[index]!, kind, edge[index]!);
    }
    if ((kinds & Dependency.process) !== 0 && this.next[vertex]! >= 0)
      this.#set(count++, this.next[vertex]!, Dependency.process, missing);
    return count;
  }

  #set(index: number, to: number, kind: number, over: number): void {
    this.to[index] = to;
    this.kind[index] = kind;
    this.over[index] = over;
  }
}
