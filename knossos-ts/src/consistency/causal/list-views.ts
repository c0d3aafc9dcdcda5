/**
 * Checks causal memory and PRAM for lists. Each process needs a view: an order of all appends and of that process's
 * reads. In a view, each read must come after exactly the appends that it returned, and those appends must be in list
 * order. These requirements translate directly into edges; for lists, no further edges have to be derived. The view
 * exists if and only if these edges, together with the model's base order (see view.ts), form no cycle.
 */
import type { Edge } from '../evidence/edges.ts';
import { DerivedEdges, buildGraph, topologicalSort } from '../index/graph.ts';
import { type HistoryIndex, countSessions } from '../index/history-index.ts';
import { shortestCycle } from '../evidence/shortest-cycle.ts';
import { Explainer } from '../evidence/explainer.ts';
import { holds, type Outcome } from '../verdict.ts';
import { unwatched, type Watch } from '../../check/watch.ts';
import { elementsIn } from './lists.ts';

/**
 * Checks PRAM if `isPram` is set, and causal memory otherwise. Under PRAM, the reads of other processes impose no order
 * on a process's view.
 */
export function checkViewsOfLists(index: HistoryIndex, isPram: boolean, watch: Watch = unwatched): Outcome {
  for (let session = 0; session < countSessions(index); session++) {
    watch();
    const early = findReadOfOwnFuture(index, session);
    if (early !== undefined) return { valid: false, cycle: early };
    const edges = deriveSessionEdges(index, session, watch);
    if (edges.count === 0) continue;
    const successors = buildGraph(index, edges, isPram ? session : undefined);
    if (topologicalSort(index.vertices, successors).acyclic) continue;
    const explainer = new Explainer(index, successors, edges, true);
    return { valid: false, cycle: shortestCycle(index, successors, edges, explainer) };
  }
  return holds;
}

/** Derives the edges that follow from the reads of one session. */
function deriveSessionEdges(index: HistoryIndex, session: number, watch: Watch): DerivedEdges {
  const { sessionStart, operations, key, versions, source } = index;
  const edges = new DerivedEdges();
  const last = new Map<number, number>();
  const shown = new Set<number>();
  const visited = new Set<number>();
  for (let read = sessionStart[session] as number; read < (sessionStart[session + 1] as number); read++) {
    if (operations[read]?.f !== 'read') continue;
    watch();
    for (let at = source[read] as number; at >= operations.length && !visited.has(at);) {
      visited.add(at);
      const element = versions.element[at - operations.length] as number;
      shown.add(element);
      const parent = versions.parent[at - operations.length] as number;
      if (parent >= operations.length) {
        edges.add(versions.element[parent - operations.length] as number, element, read, 'list-order');
      }
      at = parent;
    }
    const previous = last.get(key[read] as number);
    if (previous !== undefined) addDifferenceEdges(index, previous, read, edges);
    last.set(key[read] as number, read);
  }
  for (const [of, read] of last) {
    for (const append of index.writesOf[of] ?? []) {
      if (!shown.has(append)) edges.add(read, append, read, 'not-in-list');
    }
  }
  return edges;
}

/**
 * Compares two consecutive reads of a key. A read that lacks an element of the other read must precede that element's
 * append, so this adds an edge from the read to the append. If the second list extends the first, an edge to the first
 * new element is enough.
 */
function addDifferenceEdges(index: HistoryIndex, first: number, second: number, edges: DerivedEdges): void {
  const { source, versions, operations } = index;
  const older = source[first] as number;
  let next = -1;
  let at = source[second] as number;
  while (at >= operations.length && at !== older) {
    next = at;
    at = versions.parent[at - operations.length] as number;
  }
  if (at === older) {
    if (next >= 0) edges.add(first, versions.element[next - operations.length] as number, first, 'not-in-list');
    return;
  }
  const before = elementsIn(index, older);
  const after = elementsIn(index, source[second] as number);
  for (const append of after) if (!before.has(append)) edges.add(first, append, first, 'not-in-list');
  for (const append of before) if (!after.has(append)) edges.add(second, append, second, 'not-in-list');
}

export const explainerFor = (index: HistoryIndex, observer?: number): Explainer =>
  new Explainer(index, buildGraph(index, undefined, observer), undefined, false);

/** Finds a read that contains an element that the same process appended later. */
export function findReadOfOwnFuture(index: HistoryIndex, of: number): Edge[] | undefined {
  const { sessionStart, source, operations, versions, session } = index;
  const visited = new Set<number>();
  for (let read = sessionStart[of] as number; read < (sessionStart[of + 1] as number); read++) {
    for (let at = source[read] as number; at >= operations.length && !visited.has(at);) {
      visited.add(at);
      const element = versions.element[at - operations.length] as number;
      if (session[element] === of && element > read) {
        const explainer = explainerFor(index, of);
        return [...(explainer.path(element, read) ?? []), ...(explainer.path(read, element) ?? [])];
      }
      at = versions.parent[at - operations.length] as number;
    }
  }
  return undefined;
}
