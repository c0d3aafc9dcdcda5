/**
 * A directed graph that maintains a topological order as edges are added (Pearce & Kelly 2007). Edges are numbered in
 * insertion order and removed in reverse order. Removing an edge leaves the topological order valid.
 */
import { Heap } from '../../../../heap.ts';

const none = -1;

export class PrecedenceGraph {
  readonly vertices: number;
  /** The source and target of each edge. */
  readonly from: number[] = [];
  readonly to: number[] = [];
  /** The index of each vertex in the topological order. Valid after `sortBy` has succeeded. */
  readonly position: Int32Array;
  /** The number of edges that searches have followed. */
  work = 0;
  /**
   * Adjacency lists, stored as linked lists. `firstOut` holds the first outgoing edge of each vertex, and `nextOut`
   * holds the link from each edge to the next.
   */
  readonly firstOut: Int32Array;
  readonly nextOut: number[] = [];
  readonly #firstIn: Int32Array;
  readonly #nextIn: number[] = [];
  /** For each vertex, the number of the last search that visited the vertex. */
  readonly #visited: Int32Array;
  /** For each vertex, the edge by which `path` last reached the vertex. */
  readonly #via: Int32Array;
  #search = 0;
  /** The vertices that the last forward search visited. */
  #reached: number[] = [];

  constructor(vertices: number) {
    this.vertices = vertices;
    this.position = new Int32Array(vertices);
    this.firstOut = new Int32Array(vertices).fill(none);
    this.#firstIn = new Int32Array(vertices).fill(none);
    this.#visited = new Int32Array(vertices);
    this.#via = new Int32Array(vertices);
  }

  get edges(): number {
    return this.from.length;
  }

  /** Adds an edge without updating the order. */
  add(from: number, to: number): void {
    this.nextOut.push(this.firstOut[from]!);
    this.#nextIn.push(this.#firstIn[to]!);
    this.firstOut[from] = this.#firstIn[to] = this.edges;
    this.from.push(from);
    this.to.push(to);
  }

  /** Keeps only the first `edges` edges. */
  truncate(edges: number): void {
    while (this.edges > edges) {
      this.firstOut[this.from.pop()!] = this.nextOut.pop()!;
      this.#firstIn[this.to.pop()!] = this.#nextIn.pop()!;
    }
  }

  /**
   * Returns the vertices in topological order, or undefined if there is a cycle. The order follows `time` where
   * possible. If a vertex has a successor with an earlier time, the vertex moves ahead of that successor.
   */
  sortBy(time: Float64Array): Int32Array | undefined {
    const successors = new Int32Array(this.vertices);
    for (const from of this.from) successors[from]!++;
    const ready = new Heap(time.map((one) => -one));
    for (let vertex = 0; vertex < this.vertices; vertex++) if (successors[vertex] === 0) ready.push(vertex);
    const order = new Int32Array(this.vertices);
    let left = this.vertices;
    for (let vertex = ready.pop(); vertex !== undefined; vertex = ready.pop()) {
      order[--left] = vertex;
      this.position[vertex] = left;
      for (let edge = this.#firstIn[vertex]!; edge !== none; edge = this.#nextIn[edge]!)
        if (--successors[this.from[edge]!]! === 0) ready.push(this.from[edge]!);
    }
    this.work += this.edges;
    return left === 0 ? order : undefined;
  }

  /**
   * Adds an edge and updates the order. If the edge would close a cycle, leaves the graph unchanged and returns the
   * other edges of that cycle. `path` documents the parameter `free` and the order of the returned edges.
   */
  insert(from: number, to: number, free: number): readonly number[] | undefined {
    const { position } = this;
    if (position[from]! > position[to]!) {
      const cycle = this.path(to, from, { free, edges: this.edges, last: position[from]! });
      if (cycle !== undefined) return cycle;
      const byPosition = (one: number, other: number): number => position[one]! - position[other]!;
      const moved = [
        ...this.#ancestors(from, position[to]!).toSorted(byPosition),
        ...this.#reached.toSorted(byPosition),
      ];
      const positions = Int32Array.from(moved, (vertex) => position[vertex]!).toSorted();
      for (let index = 0; index < moved.length; index++) position[moved[index]!] = positions[index]!;
      this.work += 8 * moved.length;
    }
    this.add(from, to);
    return undefined;
  }

  /**
   * Finds a path and returns its edges in reverse order. The search minimizes the number of edges, not counting those
   * numbered below `free`. The path may use only edges numbered below `edges`, and only vertices up to position `last`
   * in the topological order.
   */
  path(
    from: number,
    to: number,
    { free, edges, last = Infinity }: { readonly free: number; readonly edges: number; readonly last?: number },
  ): readonly number[] | undefined {
    const search = ++this.#search;
    const visited = this.#visited;
    const reached = (this.#reached = [from]);
    const costly: number[] = [];
    visited[from] = search;
    const visit = (edge: number): void => {
      const target = this.to[edge]!;
      if (visited[target] === search) return;
      visited[target] = search;
      this.#via[target] = edge;
      reached.push(target);
    };
    for (let index = 0; index < reached.length && visited[to] !== search; index++) {
      for (let edge = this.firstOut[reached[index]!]!; edge !== none; edge = this.nextOut[edge]!) {
        this.work++;
        if (edge >= edges || this.position[this.to[edge]!]! > last) continue;
        if (edge < free) visit(edge);
        else costly.push(edge);
      }
      if (index === reached.length - 1) for (const edge of costly.splice(0)) visit(edge);
    }
    if (visited[to] !== search) return undefined;
    const path: number[] = [];
    for (let vertex = to; vertex !== from; vertex = this.from[this.#via[vertex]!]!) path.push(this.#via[vertex]!);
    return path;
  }

  /** Returns the vertex and those of its ancestors whose position is at least `first`. */
  #ancestors(vertex: number, first: number): readonly number[] {
    const search = ++this.#search;
    const found = [vertex];
    for (let index = 0; index < found.length; index++)
      for (let edge = this.#firstIn[found[index]!]!; edge !== none; edge = this.#nextIn[edge]!) {
        const source = this.from[edge]!;
        this.work++;
        if (this.#visited[source] === search || this.position[source]! < first) continue;
        this.#visited[source] = search;
        found.push(source);
      }
    return found;
  }
}
