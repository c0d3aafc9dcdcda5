import { IntColumn } from '../../intake/columns.ts';
import { componentsOf, type Successors } from '../components.ts';
import { type DependencyGraph, missing, Dependency, never } from './dependency-graph.ts';
import type { Selection } from './topological-pass.ts';

/**
 * Finds the vertices that may lie on a cycle: the members of nontrivial strongly connected components and, with real
 * time, every component on a path that leads backward in time. `among` restricts the search to some vertices, in
 * ascending order.
 */
export function suspects(graph: DependencyGraph, kinds: number, among?: ArrayLike<number>): Selection {
  const chosen = verticesOf(graph, among);
  const successors = successorsIn(graph, kinds, chosen);
  const { of, sizes } = componentsOf(chosen.length, successors);
  const isSuspect = new Uint8Array(sizes.length);
  for (let one = 0; one < sizes.length; one++) if (sizes[one]! > 1) isSuspect[one] = 1;
  if ((kinds & Dependency.realtime) !== 0) markBackwards(graph, chosen, successors, of, isSuspect);
  const isInside = new Uint8Array(graph.vertices);
  const vertices: number[] = [];
  for (let place = 0; place < chosen.length; place++) {
    if (isSuspect[of[place]!] === 0) continue;
    const vertex = chosen[place]!;
    isInside[vertex] = 1;
    vertices.push(vertex);
  }
  return { vertices, isInside };
}

/**
 * Lists the vertices to search. It uses a plain loop, because `filter` on a typed array costs as much as the search.
 */
function verticesOf(graph: DependencyGraph, among: ArrayLike<number> | undefined): Int32Array {
  const vertices = new Int32Array(among?.length ?? graph.vertices);
  let count = 0;
  for (let place = 0; place < vertices.length; place++) {
    const vertex = among === undefined ? place : among[place]!;
    if (graph.isVertex(vertex)) vertices[count++] = vertex;
  }
  return vertices.subarray(0, count);
}

/** Builds adjacency lists in which vertices are numbered by their index in `chosen`. */
function successorsIn(graph: DependencyGraph, kinds: number, chosen: Int32Array): Successors {
  const places = new Int32Array(graph.vertices).fill(missing);
  for (let place = 0; place < chosen.length; place++) places[chosen[place]!] = place;
  const start = new Int32Array(chosen.length + 1);
  const to = new IntColumn(4 * chosen.length);
  for (let place = 0; place < chosen.length; place++) {
    const count = graph.edgesFrom(chosen[place]!, kinds);
    for (let edge = 0; edge < count; edge++) {
      const target = places[graph.to[edge]!]!;
      if (target >= 0) to.push(target);
    }
    start[place + 1] = to.length;
  }
  return { start, to: to.all, edge: to.all };
}

/**
 * Marks each component that lies on a path from some transaction to another that returned before the first was invoked.
 * Edges lead from higher to lower component numbers.
 */
function markBackwards(
  graph: DependencyGraph,
  chosen: Int32Array,
  { start, to }: Successors,
  of: Int32Array,
  isSuspect: Uint8Array,
): void {
  const count = isSuspect.length;
  const { first, members } = byComponent(of, count);
  const latest = new Int32Array(count).fill(missing);
  const earliest = new Int32Array(count).fill(never);
  for (let one = count - 1; one >= 0; one--) {
    let last = latest[one]!;
    for (let place = first[one]!; place < first[one + 1]!; place++) {
      const vertex = chosen[members[place]!]!;
      if (vertex < graph.size && vertex > last) last = vertex;
    }
    latest[one] = last;
    for (let place = first[one]!; place < first[one + 1]!; place++)
      for (let edge = start[members[place]!]!; edge < start[members[place]! + 1]!; edge++) {
        const target = of[to[edge]!]!;
        if (latest[target]! < last) latest[target] = last;
      }
  }
  for (let one = 0; one < count; one++) {
    let least = never;
    for (let place = first[one]!; place < first[one + 1]!; place++) {
      const member = members[place]!;
      const vertex = chosen[member]!;
      if (vertex < graph.size && graph.until[vertex]! < least) least = graph.until[vertex]!;
      for (let edge = start[member]!; edge < start[member + 1]!; edge++) {
        const reached = earliest[of[to[edge]!]!]!;
        if (reached < least) least = reached;
      }
    }
    earliest[one] = least;
    if (least <= latest[one]!) isSuspect[one] = 1;
  }
}

/** The vertices of component c are `members` from `first[c]` to `first[c + 1]`. */
function byComponent(of: Int32Array, count: number): { readonly first: Int32Array; readonly members: Int32Array } {
  const first = new Int32Array(count + 1);
  for (const component of of) first[component + 1]!++;
  for (let one = 0; one < count; one++) first[one + 1]! += first[one]!;
  const place = first.slice();
  const members = new Int32Array(of.length);
  for (let vertex = 0; vertex < of.length; vertex++) members[place[of[vertex]!]!++] = vertex;
  return { first, members };
}
