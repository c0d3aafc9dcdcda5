/**
 * Decides sequential consistency for lists in linear time. List reads reveal the order of the appends to each key, so
 * no search is needed. The check builds a graph with four kinds of edge: session order, list order, from an append to
 * each read that contains it, and from a read to each append that it lacks. A topological order of the graph is a
 * witness, and a cycle is a counterexample. If two reads of a key returned lists of which neither is a prefix of the
 * other, those reads alone yield a cycle.
 */
import { circularCausality } from '../causal/registers.ts';
import { elementsIn, listOrders } from '../causal/lists.ts';
import { shortestCycle } from '../evidence/shortest-cycle.ts';
import type { Edge } from '../evidence/edges.ts';
import { Explainer } from '../evidence/explainer.ts';
import { buildGraph, topologicalSort, type DerivedEdges } from '../index/graph.ts';
import { initially, type HistoryIndex } from '../index/history-index.ts';
import type { Outcome } from '../verdict.ts';
import type { Watch } from '../../check/watch.ts';

/** An order of all operations, or the violation if there is none. */
export type ListDecision = { readonly order: Int32Array } | { readonly order: undefined; readonly outcome: Outcome };

export function checkListOrders(index: HistoryIndex, watch: Watch): ListDecision {
  const { vertices, operations } = index;
  const causal = buildGraph(index);
  if (!topologicalSort(vertices, causal).acyclic) return { order: undefined, outcome: circularCausality(index) };
  const forked = findDivergentReads(index);
  if (forked !== undefined)
    return { order: undefined, outcome: { valid: false, cycle: explainDivergence(index, ...forked) } };
  const edges = listOrders(index);
  addOverwrites(index, edges, watch);
  const successors = buildGraph(index, edges);
  const { order, acyclic } = topologicalSort(vertices, successors);
  if (acyclic) return { order: order.filter((vertex) => vertex < operations.length) };
  const explainer = new Explainer(index, successors, edges, true);
  return { order: undefined, outcome: { valid: false, cycle: shortestCycle(index, successors, edges, explainer) } };
}

/**
 * Adds an edge from each read to the append that extended the list that the read returned. A read of a key's longest
 * list has no such append, but must precede all appends that were never observed. For those, it is enough to add an
 * edge from each session's last read of the longest list to each session's first unobserved append.
 */
function addOverwrites(index: HistoryIndex, edges: DerivedEdges, watch: Watch): void {
  const { source, operations, key, session, versions } = index;
  const next = new Map<number, number>();
  const shown = new Uint8Array(operations.length);
  for (let version = 0; version < versions.count; version++) {
    const parent = versions.parent[version] as number;
    const element = versions.element[version] as number;
    shown[element] = 1;
    next.set(parent === initially ? -1 - (versions.key[version] as number) : parent, element);
  }
  const lastReaders = index.keys.map(() => new Map<number, number>());
  for (let read = 0; read < source.length; read++) {
    if (operations[read]?.f !== 'read') continue;
    watch();
    const of = key[read] as number;
    const from = source[read] as number;
    const after = next.get(from === initially ? -1 - of : from);
    if (after !== undefined) edges.add(read, after, read, 'not-in-list');
    else lastReaders[of]?.set(session[read] as number, read);
  }
  for (const [of, readers] of lastReaders.entries()) {
    const appends = firstAppendsPerSession(index, of, (append) => shown[append] === 0);
    for (const read of readers.values()) {
      watch();
      for (const append of appends) edges.add(read, append, read, 'not-in-list');
    }
  }
}

/** Returns each session's first append to the key that satisfies `matches`. */
function firstAppendsPerSession(
  { writesOf, session }: HistoryIndex,
  key: number,
  matches: (append: number) => boolean,
): number[] {
  const first = new Map<number, number>();
  for (const append of writesOf[key] ?? []) {
    const of = session[append] as number;
    if (matches(append) && !first.has(of)) first.set(of, append);
  }
  return [...first.values()];
}

/** Finds two reads whose lists diverge. */
function findDivergentReads({ versions, source, operations }: HistoryIndex): [number, number] | undefined {
  const child = new Map<number, number>();
  for (let version = 0; version < versions.count; version++) {
    const parent = versions.parent[version] as number;
    const name = parent === initially ? -1 - (versions.key[version] as number) : parent;
    const other = child.get(name);
    if (other === undefined) {
      child.set(name, version);
      continue;
    }
    return [
      readerFrom(versions, source, operations.length, other),
      readerFrom(versions, source, operations.length, version),
    ];
  }
  return undefined;
}

/** Returns the first read that returned this version or a longer list that starts with it. */
function readerFrom(
  { parent, length }: HistoryIndex['versions'],
  source: Int32Array,
  operations: number,
  version: number,
): number {
  return source.findIndex((read) => {
    let at = read - operations;
    while (at >= 0 && (length[at] as number) > (length[version] as number)) at = (parent[at] as number) - operations;
    return at === version;
  });
}

function explainDivergence(index: HistoryIndex, one: number, other: number): Edge[] {
  const explainer = new Explainer(index, buildGraph(index), undefined, false);
  const first = [...elementsIn(index, index.source[one] as number)].toReversed();
  const second = [...elementsIn(index, index.source[other] as number)].toReversed();
  const divergesAt = first.findIndex((element, position) => element !== second[position]);
  const left = first[divergesAt] as number;
  const right = second[divergesAt] as number;
  const shownIn = (append: number, read: number): Edge[] => explainer.path(append, read) ?? [];
  const isInFirst = first.includes(right);
  const isInSecond = second.includes(left);
  if (isInFirst && isInSecond) return [explainer.listOrder(left, right, one), explainer.listOrder(right, left, other)];
  if (isInSecond) {
    return [explainer.notInList(one, right), explainer.listOrder(right, left, other), ...shownIn(left, one)];
  }
  if (isInFirst) {
    return [explainer.notInList(other, left), explainer.listOrder(left, right, one), ...shownIn(right, other)];
  }
  return [
    explainer.notInList(one, right),
    ...shownIn(right, other),
    explainer.notInList(other, left),
    ...shownIn(left, one),
  ];
}
