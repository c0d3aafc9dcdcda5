/**
 * Checks writes follow reads (Terry et al. 1994): a process that sees a write must also see everything that the writer
 * had read before writing. This applies transitively and across all keys.
 *
 * A register read reveals only one write, so for registers the guarantee only forbids reads from the future. It then
 * holds if and only if the causal order is acyclic, because every cycle in that order repeats one pattern: a write, its
 * observer, and a later write in the observer's session. List reads also reveal missing appends, which this file
 * checks.
 */
import { buildGraph } from '../index/graph.ts';
import type { HistoryIndex } from '../index/history-index.ts';
import { elementsIn, readerOfVersions } from '../causal/lists.ts';
import type { Edge } from '../evidence/edges.ts';
import { Explainer } from '../evidence/explainer.ts';
import { holds, type Outcome } from '../verdict.ts';
import { unwatched, type Watch } from '../../check/watch.ts';

/** The appends that must precede a given append, grouped by key. Appends with the same requirements share one map. */
type Required = ReadonlyMap<number, ReadonlySet<number>>;

const noneRequired: Required = new Map();

/** The work limit: the check gives up after it has copied this many entries of `Required` sets. */
const maxCopies = 20_000_000;

/**
 * Checks writes follow reads for lists. The causal order must be acyclic, and `order` must list the vertices in
 * topological order.
 */
export function checkWritesFollowReadsOfLists(
  index: HistoryIndex,
  order: Int32Array,
  watch: Watch = unwatched,
): Outcome {
  const walk = new Walk(index);
  for (const vertex of order) {
    watch();
    const cycle = walk.step(vertex);
    if (cycle !== undefined) return { valid: false, cycle };
    if (walk.copied > maxCopies) {
      const detail = 'tracking the dependencies between reads and later appends would need too much memory';
      return { valid: 'unknown', reason: 'memory', detail };
    }
  }
  return holds;
}

class Walk {
  copied = 0;
  readonly #index: HistoryIndex;
  /** For each session, the appends that must precede the session's next append. */
  readonly #ofSession: Required[] = [];
  /** The dependencies of each append and each list version. */
  readonly #ofVertex = new Map<number, Required>();

  constructor(index: HistoryIndex) {
    this.#index = index;
  }

  step(vertex: number): Edge[] | undefined {
    const { operations, versions, session, source, writes, before } = this.#index;
    if (vertex >= operations.length) {
      const version = vertex - operations.length;
      const element = versions.element[version] as number;
      const required = this.#ofVertex.get(element) ?? noneRequired;
      const cycle = this.#findMissingDependency(version, required.get(versions.key[version] as number));
      const parent = this.#ofVertex.get(before[vertex] as number) ?? noneRequired;
      this.#ofVertex.set(vertex, this.#merge(parent, required));
      return cycle;
    }
    const of = session[vertex] as number;
    const seen = this.#ofSession[of] ?? noneRequired;
    if (writes[vertex] === 1) this.#ofVertex.set(vertex, seen);
    const version = source[vertex] as number;
    if (version < operations.length) return undefined;
    const shown: Required = new Map([[this.#index.key[vertex] as number, elementsIn(this.#index, version)]]);
    const passed = this.#merge(seen, this.#ofVertex.get(version) ?? noneRequired);
    this.#ofSession[of] = this.#merge(passed, shown);
    return undefined;
  }

  #merge(one: Required, other: Required): Required {
    let joined: Map<number, ReadonlySet<number>> | undefined;
    for (const [key, appends] of other) {
      const had = (joined ?? one).get(key);
      if (had === appends || (had !== undefined && isSubset(appends, had))) continue;
      joined ??= new Map(one);
      const isLarger = had === undefined || isSubset(had, appends);
      joined.set(key, isLarger ? appends : new Set([...had, ...appends]));
      this.copied += isLarger ? joined.size : joined.size + had.size + appends.size;
    }
    return joined ?? one;
  }

  #findMissingDependency(version: number, required: ReadonlySet<number> | undefined): Edge[] | undefined {
    if (required === undefined) return undefined;
    const index = this.#index;
    const shown = elementsIn(index, index.versions.parent[version] as number);
    if (isSubset(required, shown)) return undefined;
    const missing = [...required].find((append) => !shown.has(append)) as number;
    const element = index.versions.element[version] as number;
    const read = readerOfVersions(index)[version] as number;
    const explainer = new Explainer(index, buildGraph(index), undefined, false);
    const path = findDependencyPath(index, explainer, missing, element);
    if (elementsIn(index, index.source[read] as number).has(missing)) {
      return [explainer.listOrder(element, missing, read), ...path];
    }
    return [explainer.notInList(read, missing), ...path, ...(explainer.path(element, read) ?? [])];
  }
}

/** Finds the shortest path between two appends that alternates between reads-from and session order. */
function findDependencyPath(index: HistoryIndex, explainer: Explainer, from: number, to: number): Edge[] {
  const { session, writes, operations } = index;
  const parents = new Map<number, { from: number; reader: number }>();
  const queue = [from];
  for (const append of queue) {
    for (const reader of firstReaders(index, append)) {
      for (let next = reader + 1; next < operations.length && session[next] === session[reader]; next++) {
        if (writes[next] !== 1 || parents.has(next)) continue;
        parents.set(next, { from: append, reader });
        if (next === to) return tracePath(parents, explainer, from, to);
        queue.push(next);
      }
    }
  }
  return [];
}

function tracePath(
  parents: ReadonlyMap<number, { from: number; reader: number }>,
  explainer: Explainer,
  from: number,
  to: number,
): Edge[] {
  const path: Edge[] = [];
  for (let at = to; at !== from || path.length === 0;) {
    const step = parents.get(at)!;
    path.unshift(...explainer.pathViaObserver(step.from, step.reader, at));
    at = step.from;
  }
  return path;
}

/** Returns each session's first read that contains the append. */
function firstReaders({ source, session, versions, operations }: HistoryIndex, append: number): number[] {
  const shows = new Uint8Array(versions.count);
  for (let version = 0; version < versions.count; version++) {
    const parent = (versions.parent[version] as number) - operations.length;
    if (versions.element[version] === append || (parent >= 0 && shows[parent] === 1)) shows[version] = 1;
  }
  const readers: number[] = [];
  for (let read = 0; read < source.length; read++) {
    const version = (source[read] as number) - operations.length;
    if (version < 0 || shows[version] === 0 || session[readers.at(-1) ?? -1] === session[read]) continue;
    readers.push(read);
  }
  return readers;
}

function isSubset(small: ReadonlySet<number>, large: ReadonlySet<number>): boolean {
  if (small.size > large.size) return false;
  for (const member of small) if (!large.has(member)) return false;
  return true;
}
