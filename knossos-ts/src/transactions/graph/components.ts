/**
 * Finds strongly connected components in linear time (Tarjan 1972). The search is iterative, because a history can form
 * one long path.
 */
import { groupIndices } from '../../grouping.ts';

/** Adjacency lists in compressed sparse row form. `edge` maps each entry to its index in the edge columns. */
export interface Successors {
  readonly start: Int32Array;
  readonly to: Int32Array;
  readonly edge: Int32Array;
}

/** Builds the adjacency lists of the edges that `wanted` accepts. */
export function buildSuccessors(
  vertices: number,
  { from, to }: { readonly from: readonly number[]; readonly to: readonly number[] },
): Successors {
  const { first, members } = groupIndices(from, vertices);
  return { start: first, to: members.map((edge) => to[edge]!), edge: members };
}

/** Returns the component of each vertex and the size of each component. The graph must have no self-loops. */
export function findComponents(vertices: number, { start, to }: Successors): { of: Int32Array; sizes: Int32Array } {
  const of = new Int32Array(vertices).fill(-1);
  /** The visit number of each vertex, starting at 1. */
  const order = new Int32Array(vertices);
  const low = new Int32Array(vertices);
  const next = start.slice(0, vertices);
  /** `open` is the stack of visited vertices that have no component yet. `path` is the depth-first search stack. */
  const open = new Int32Array(vertices);
  const path = new Int32Array(vertices);
  const sizes = new Int32Array(vertices);
  let visited = 0;
  let opened = 0;
  let depth = 0;
  let components = 0;
  // Most edges lead to later vertices, so starting from the last vertex keeps the paths short.
  for (let root = vertices - 1; root >= 0; root--) {
    if (order[root] === 0) path[depth++] = root;
    while (depth > 0) {
      const vertex = path[depth - 1]!;
      if (order[vertex] === 0) {
        order[vertex] = low[vertex] = ++visited;
        open[opened++] = vertex;
      }
      if (next[vertex]! < start[vertex + 1]!) {
        const target = to[next[vertex]!++]!;
        if (order[target] === 0) path[depth++] = target;
        else if (of[target]! < 0) low[vertex] = Math.min(low[vertex]!, order[target]!);
        continue;
      }
      if (--depth > 0) low[path[depth - 1]!] = Math.min(low[path[depth - 1]!]!, low[vertex]!);
      if (low[vertex] !== order[vertex]) continue;
      while (of[vertex]! < 0) {
        of[open[--opened]!] = components;
        sizes[components]!++;
      }
      components++;
    }
  }
  return { of, sizes: sizes.subarray(0, components) };
}
