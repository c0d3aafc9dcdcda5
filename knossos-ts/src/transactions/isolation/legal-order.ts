/**
 * Builds a legal serial order of the committed transactions of an acyclic history. Among the ready transactions it
 * picks the earliest invocation, which guarantees that the order respects real time.
 */
import { WriteHeap } from '../../consistency/sequential/write-heap.ts';
import type { DependencyGraph } from './dependency-graph.ts';
import { knownHistory } from './known-history.ts';
import type { ListHistory } from './list-history.ts';
import { versionsOfLists } from './list-versions.ts';
import { data } from './dependency-graph.ts';
import { VersionGraph } from './version-graph.ts';

export function legalOrderOf({ lists, positions }: ListHistory): readonly number[] {
  return orderOf(new VersionGraph(versionsOfLists(lists, knownHistory(lists.columns, positions)).versions));
}

/** Returns a topological order of the transactions in an acyclic graph. */
export function orderOf(graph: DependencyGraph): readonly number[] {
  const waits = new Int32Array(graph.vertices);
  for (let vertex = 0; vertex < graph.vertices; vertex++) {
    if (!graph.isVertex(vertex)) continue;
    const count = graph.edgesFrom(vertex, data);
    for (let edge = 0; edge < count; edge++) waits[graph.to[edge]!]!++;
  }
  // Group vertices go first, so that they never delay their members.
  const ready = new WriteHeap(Float64Array.from(waits, (_, vertex) => (vertex < graph.size ? vertex : -1)));
  for (let vertex = 0; vertex < graph.vertices; vertex++)
    if (graph.isVertex(vertex) && waits[vertex] === 0) ready.push(vertex);
  const order: number[] = [];
  for (let next = ready.pop(); next !== undefined; next = ready.pop()) {
    if (next < graph.size) order.push(next);
    const count = graph.edgesFrom(next, data);
    for (let edge = 0; edge < count; edge++) if (--waits[graph.to[edge]!]! === 0) ready.push(graph.to[edge]!);
  }
  return order;
}
