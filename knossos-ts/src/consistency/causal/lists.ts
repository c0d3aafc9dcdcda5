/**
 * Checks causal consistency (CC) and causal convergence (CCv) for append-only lists that are read as a whole. A list
 * read returns every append that it observed, in order, so the definitions (Perrin, Mostéfaoui & Jard 2016; Bouajjani
 * et al. 2017) can be checked directly. Let CO be the transitive closure of session order and reads-from, where a read
 * reads from every append in its list.
 * - CC: CO is acyclic, each read returns exactly the appends to its key that precede it, and no list orders two appends
 *   against CO.
 * - CCv: in addition, the union of CO and all list orders is acyclic.
 *
 * CO is the smallest causal order that explains the reads. A larger one would only add constraints.
 */
import { DerivedEdges, buildGraph, topologicalSort } from '../index/graph.ts';
import type { HistoryIndex } from '../index/history-index.ts';
import type { Edge } from '../evidence/edges.ts';
import { shortestCycle } from '../evidence/shortest-cycle.ts';
import { Explainer } from '../evidence/explainer.ts';
import { holds, type Outcome } from '../verdict.ts';
import { unwatched, type Watch } from '../../check/watch.ts';
import { isBefore, countUpTo, type Clocks } from './clocks.ts';
import type { CausalOutcomes } from './registers.ts';

export function checkCausalLists(index: HistoryIndex, clocks: Clocks, watch: Watch = unwatched): CausalOutcomes {
  const orders = listOrders(index);
  const cycle = findMissingAppend(index, clocks, watch) ?? findReversedAppends(index, clocks);
  if (cycle !== undefined) {
    const outcome = { valid: false, cycle } as const;
    return { causal: outcome, convergence: outcome, conflicts: orders };
  }
  return { causal: holds, convergence: checkConvergence(index, orders), conflicts: orders };
}

/** Returns one edge for each pair of adjacent list elements. */
export function listOrders(index: HistoryIndex): DerivedEdges {
  const { versions, operations } = index;
  const someReader = readerOfVersions(index);
  const orders = new DerivedEdges();
  for (let version = 0; version < versions.count; version++) {
    const parent = (versions.parent[version] as number) - operations.length;
    if (parent < 0) continue;
    const first = versions.element[parent] as number;
    orders.add(first, versions.element[version] as number, someReader[version] as number, 'list-order');
  }
  return orders;
}

/** For each list version, finds a read that returned that version or a longer list that starts with it. */
export function readerOfVersions({ source, versions, operations }: HistoryIndex): Int32Array {
  const reader = new Int32Array(versions.count).fill(-1);
  for (let vertex = 0; vertex < source.length; vertex++) {
    const version = (source[vertex] as number) - operations.length;
    if (version >= 0) reader[version] = vertex;
  }
  // A version has a higher number than its parent, so iterating backward visits children before their parents.
  for (let version = versions.count - 1; version >= 0; version--) {
    const parent = (versions.parent[version] as number) - operations.length;
    if (parent >= 0 && reader[parent] === -1) reader[parent] = reader[version] as number;
  }
  return reader;
}

/** Finds a read whose list lacks a causally preceding append. */
function findMissingAppend(index: HistoryIndex, clocks: Clocks, watch: Watch): Edge[] | undefined {
  const { source, key, operations, versions } = index;
  for (let read = 0; read < source.length; read++) {
    if (operations[read]?.f !== 'read') continue;
    watch();
    const version = (source[read] as number) - operations.length;
    const seen = version < 0 ? 0 : (versions.length[version] as number);
    let before = 0;
    for (const writes of clocks.writesOf[key[read] as number] ?? []) {
      before += countUpTo(writes, clocks.at[read * clocks.stride + writes.chain] as number);
    }
    if (before === seen) continue;
    const shown = elementsIn(index, source[read] as number);
    const explainer = new Explainer(index, buildGraph(index), undefined, false);
    const candidates = (index.writesOf[key[read] as number] ?? Int32Array.of())
      .filter((append) => !shown.has(append) && isBefore(clocks, append, read))
      .subarray(0, 20);
    const cycles = [...candidates].map((append) => [
      ...(explainer.path(append, read) ?? []),
      explainer.notInList(read, append),
    ]);
    return cycles.toSorted((one, other) => one.length - other.length)[0];
  }
  return undefined;
}

/** Returns the appends contained in a list version, last append first. */
export function elementsIn({ versions, operations }: HistoryIndex, version: number): Set<number> {
  const elements = new Set<number>();
  for (let at = version; at >= operations.length; at = versions.parent[at - operations.length] as number) {
    elements.add(versions.element[at - operations.length] as number);
  }
  return elements;
}

/** Finds a list in which two appends appear in the reverse of their causal order. */
function findReversedAppends(index: HistoryIndex, clocks: Clocks): Edge[] | undefined {
  const { versions, operations } = index;
  for (let version = 0; version < versions.count; version++) {
    const parent = versions.parent[version] as number;
    const element = versions.element[version] as number;
    if (parent < operations.length || !isBefore(clocks, element, parent)) continue;
    const explainer = new Explainer(index, buildGraph(index), undefined, false);
    const reader = readerOfVersions(index)[version] as number;
    const cycles = [...elementsIn(index, parent)]
      .filter((other) => isBefore(clocks, element, other))
      .map((other) => [explainer.listOrder(other, element, reader), ...(explainer.path(element, other) ?? [])]);
    return cycles.toSorted((one, other) => one.length - other.length)[0];
  }
  return undefined;
}

function checkConvergence(index: HistoryIndex, orders: DerivedEdges): Outcome {
  const successors = buildGraph(index, orders);
  if (topologicalSort(index.vertices, successors).acyclic) return holds;
  const explainer = new Explainer(index, successors, orders, false);
  return { valid: false, cycle: shortestCycle(index, successors, orders, explainer) };
}
