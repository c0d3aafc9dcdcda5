/**
 * Finds a short cycle to report. Searches from a limited number of start vertices and keeps the shortest cycle found.
 */
import type { HistoryIndex } from '../index/history-index.ts';
import { type DerivedEdges, type Successors, topologicalSort } from '../index/graph.ts';
import type { Edge } from './edges.ts';
import { shortestPath, type Step } from './shortest-path.ts';
import type { Explainer } from './explainer.ts';

/** The maximum number of cycles to compare. Each search visits the whole graph in the worst case. */
const maxTries = 24;

/** Returns the edges of a short cycle. Throws if the graph is acyclic. */
export function shortestCycle(
  index: HistoryIndex,
  successors: Successors,
  derived: DerivedEdges | undefined,
  explainer: Explainer,
): Edge[] {
  const core = findCyclicCore(index.vertices, successors);
  let best: Step[] | undefined;
  let found = 0;
  for (const vertex of candidates(core, derived)) {
    const steps = shortestPath(index, successors, vertex, vertex);
    if (steps === undefined) continue;
    if (best === undefined || steps.length < best.length) best = steps;
    if (++found === maxTries || best.length === 2) break;
  }
  if (best === undefined) throw new Error('No order was found, although the graph has no cycle');
  // Rotate the cycle so that it starts at an operation rather than at a list version, because the explanation skips
  // list versions.
  const start = best.findIndex(({ from }) => from < index.operations.length);
  return explainer.edgesFor([...best.slice(start), ...best.slice(0, start)]);
}

/**
 * Yields the vertices from which to search for a cycle. Vertices with an outgoing derived edge come first, because
 * every cycle contains a derived edge unless the causal order itself is cyclic.
 */
function* candidates(core: Uint8Array, derived: DerivedEdges | undefined): Generator<number> {
  const tried = new Set<number>();
  for (let edge = 0; edge < (derived?.count ?? 0); edge++) {
    const from = derived?.from[edge] as number;
    if (core[from] === 0 || core[derived?.to[edge] as number] === 0 || tried.has(from)) continue;
    tried.add(from);
    yield from;
  }
  for (let vertex = 0; vertex < core.length; vertex++) if (core[vertex] === 1 && !tried.has(vertex)) yield vertex;
}

/**
 * Marks the vertices that may lie on a cycle. These are the vertices that remain after repeatedly removing all vertices
 * without predecessors, and then all vertices without successors.
 */
export function findCyclicCore(vertices: number, successors: Successors): Uint8Array {
  const core = new Uint8Array(vertices).fill(1);
  for (const vertex of topologicalSort(vertices, successors).order) core[vertex] = 0;
  removeSinks(core, successors.start, successors.to);
  return core;
}

/** Repeatedly removes vertices without successors. */
function removeSinks(core: Uint8Array, start: Int32Array, to: Int32Array): void {
  const sources: number[][] = [];
  const outgoing = new Int32Array(core.length);
  const free: number[] = [];
  for (let vertex = 0; vertex < core.length; vertex++) {
    if (core[vertex] === 0) continue;
    for (let slot = start[vertex] as number; slot < (start[vertex + 1] as number); slot++) {
      const target = to[slot] as number;
      if (core[target] === 0) continue;
      outgoing[vertex] = (outgoing[vertex] as number) + 1;
      (sources[target] ??= []).push(vertex);
    }
    if (outgoing[vertex] === 0) free.push(vertex);
  }
  for (let vertex = free.pop(); vertex !== undefined; vertex = free.pop()) {
    core[vertex] = 0;
    for (const source of sources[vertex] ?? []) {
      const left = (outgoing[source] as number) - 1;
      outgoing[source] = left;
      if (left === 0) free.push(source);
    }
  }
}
