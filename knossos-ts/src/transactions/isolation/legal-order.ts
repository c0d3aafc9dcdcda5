/**
 * Builds a legal serial order of the committed transactions of an acyclic history. The topological sort always picks
 * the ready transaction that was invoked first, so the order respects real time.
 */
import { Heap } from '../../heap.ts';
import { type DependencyGraph, dataDependencies } from '../graph/dependency-graph.ts';
import { knownHistory } from './known-history.ts';
import type { ListHistory } from './lists/list-transactions.ts';
import { inferListVersions } from './lists/list-versions.ts';
import { VersionGraph } from './version-graph.ts';

export function legalListOrder({ lists, positions }: ListHistory): readonly number[] {
  return topologicalOrder(new VersionGraph(inferListVersions(lists, knownHistory(lists.columns, positions)).versions));
}

/** Returns a topological order of the transactions in an acyclic graph. */
export function topologicalOrder(graph: DependencyGraph): readonly number[] {
  const inDegree = new Int32Array(graph.vertices);
  for (let vertex = 0; vertex < graph.vertices; vertex++) {
    if (!graph.isVertex(vertex)) continue;
    const count = graph.edgesFrom(vertex, dataDependencies);
    for (let edge = 0; edge < count; edge++) inDegree[graph.to[edge]!]!++;
  }
  // Auxiliary group vertices get the highest priority, so that they never delay the transactions in their group.
  const ready = new Heap(Float64Array.from(inDegree, (_, vertex) => (vertex < graph.size ? vertex : -1)));
  for (let vertex = 0; vertex < graph.vertices; vertex++)
    if (graph.isVertex(vertex) && inDegree[vertex] === 0) ready.push(vertex);
  const order: number[] = [];
  for (let next = ready.pop(); next !== undefined; next = ready.pop()) {
    if (next < graph.size) order.push(next);
    const count = graph.edgesFrom(next, dataDependencies);
    for (let edge = 0; edge < count; edge++) if (--inDegree[graph.to[edge]!]! === 0) ready.push(graph.to[edge]!);
  }
  return order;
}
