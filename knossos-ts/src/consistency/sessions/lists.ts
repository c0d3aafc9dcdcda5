/**
 * Checks the four session guarantees (Terry et al. 1994) for append-only lists that are read as a whole. A list reveals
 * exactly which appends a read observed, so each guarantee can be checked read by read:
 * - Read your writes: the list contains the process's own earlier appends, in order. Each comes after the elements that
 *   the process had read before appending it.
 * - Monotonic reads: the list contains everything that the process has read before, in the same order.
 * - Monotonic writes: the list contains a prefix of each session's appends, in order.
 * - Writes follow reads: each append is preceded by everything that its session had read before it, transitively and
 *   across all keys.
 */
import { explainerFor, findReadOfOwnFuture } from '../causal/list-views.ts';
import type { HistoryIndex } from '../index/history-index.ts';
import { elementsIn, readerOfVersions } from '../causal/lists.ts';
import type { Edge } from '../evidence/edges.ts';
import { Explainer } from '../evidence/explainer.ts';
import { holds, type Outcome } from '../verdict.ts';
import { unwatched, type Watch } from '../../check/watch.ts';

const violation = (cycle: readonly Edge[]): Outcome => ({ valid: false, cycle });

/** Returns the appends of a version in list order. */
const listed = (index: HistoryIndex, version: number): number[] => [...elementsIn(index, version)].toReversed();

/** Whether `older` is a prefix of `version` or equal to it. */
function extendsVersion({ versions, operations }: HistoryIndex, version: number, older: number): boolean {
  if (older < operations.length) return true;
  const depth = versions.length[older - operations.length] as number;
  let at = version;
  while (at >= operations.length && (versions.length[at - operations.length] as number) > depth) {
    at = versions.parent[at - operations.length] as number;
  }
  return at === older;
}

export function checkMonotonicReadsOfLists(index: HistoryIndex, watch: Watch = unwatched): Outcome {
  const { sessionStart, source, key, operations } = index;
  for (let of = 0; of + 1 < sessionStart.length; of++) {
    const last = new Map<number, number>();
    for (let read = sessionStart[of] as number; read < (sessionStart[of + 1] as number); read++) {
      if (operations[read]?.f !== 'read') continue;
      watch();
      const previous = last.get(key[read] as number);
      last.set(key[read] as number, read);
      if (previous === undefined || extendsVersion(index, source[read] as number, source[previous] as number)) continue;
      const cycle = findMissingOrReordered(index, of, previous, read);
      if (cycle !== undefined) return violation(cycle);
    }
  }
  return holds;
}

function findMissingOrReordered(
  index: HistoryIndex,
  observer: number,
  previous: number,
  read: number,
): Edge[] | undefined {
  const older = listed(index, index.source[previous] as number);
  const positions = new Map(
    listed(index, index.source[read] as number).map((element, position) => [element, position]),
  );
  let last = -1;
  let before = -1;
  for (const element of older) {
    const position = positions.get(element);
    if (position === undefined) {
      const explainer = explainerFor(index, observer);
      return [explainer.notInList(read, element), ...explainer.pathViaObserver(element, previous, read)];
    }
    if (position < last) {
      const explainer = explainerFor(index, observer);
      return [explainer.listOrder(before, element, previous), explainer.listOrder(element, before, read)];
    }
    last = position;
    before = element;
  }
  return undefined;
}

/** Finds a read in which one of the process's own appends is missing or out of order. */
export function checkReadYourWritesOfLists(index: HistoryIndex, watch: Watch = unwatched): Outcome {
  const { sessionStart, key, operations, writes, source: from } = index;
  for (let of = 0; of + 1 < sessionStart.length; of++) {
    const early = findReadOfOwnFuture(index, of);
    if (early !== undefined) return violation(early);
    const appends = new Map<number, number[]>();
    /**
     * Maps each append by this process to the process's earlier reads of the same key. A read is omitted if its list is
     * a prefix of a later read's list.
     */
    const readBefore = new Map<number, readonly number[]>();
    const reads = new Map<number, readonly number[]>();
    for (let vertex = sessionStart[of] as number; vertex < (sessionStart[of + 1] as number); vertex++) {
      watch();
      const at = key[vertex] as number;
      if (writes[vertex] === 1) {
        readBefore.set(vertex, reads.get(at) ?? []);
        appends.set(at, [...(appends.get(at) ?? []), vertex]);
      } else if (operations[vertex]?.f === 'read') {
        const kept = (reads.get(at) ?? []).filter(
          (read) => !extendsVersion(index, from[vertex] as number, from[read] as number),
        );
        reads.set(at, [...kept, vertex]);
        const cycle = checkOwnAppends(index, of, vertex, appends.get(at) ?? [], readBefore);
        if (cycle !== undefined) return violation(cycle);
      }
    }
  }
  return holds;
}

function checkOwnAppends(
  index: HistoryIndex,
  observer: number,
  read: number,
  own: readonly number[],
  readBefore: ReadonlyMap<number, readonly number[]>,
): Edge[] | undefined {
  if (own.length === 0) return undefined;
  const positions = positionsIn(index, index.source[read] as number);
  for (const [number, append] of own.entries()) {
    const position = positions.get(append);
    const previous = own[number - 1];
    const explainer = (): Explainer => explainerFor(index, observer);
    if (position === undefined) return [explainer().notInList(read, append), ...(explainer().path(append, read) ?? [])];
    if (previous !== undefined && position < (positions.get(previous) ?? -1)) {
      return [explainer().listOrder(append, previous, read), ...(explainer().path(previous, append) ?? [])];
    }
    const shown = (readBefore.get(append) ?? []).flatMap((earlier) => [
      ...elementsIn(index, index.source[earlier] as number),
    ]);
    for (const element of shown) {
      if ((positions.get(element) ?? -1) <= position) continue;
      return [explainer().listOrder(append, element, read), ...(explainer().path(element, append) ?? [])];
    }
  }
  return undefined;
}

function positionsIn(index: HistoryIndex, version: number): Map<number, number> {
  const { operations, versions } = index;
  const positions = new Map<number, number>();
  for (let at = version; at >= operations.length; at = versions.parent[at - operations.length] as number) {
    positions.set(
      versions.element[at - operations.length] as number,
      versions.length[at - operations.length] as number,
    );
  }
  return positions;
}

/**
 * Checks monotonic writes: if a list contains an append, it must contain the same session's previous append to that key
 * at an earlier position.
 */
export function checkMonotonicWritesOfLists(index: HistoryIndex, watch: Watch = unwatched): Outcome {
  const { versions, session, operations } = index;
  const reader = readerOfVersions(index);
  const previousOnKey = previousOwn(index);
  for (let version = 0; version < versions.count; version++) {
    const element = versions.element[version] as number;
    const previous = previousOnKey[element] as number;
    if (previous < 0) continue;
    watch();
    const parent = versions.parent[version] as number;
    // Search from the end of the list, because the session's previous append is usually near the end.
    let at = parent;
    while (at >= operations.length && versions.element[at - operations.length] !== previous) {
      at = versions.parent[at - operations.length] as number;
    }
    if (at >= operations.length) continue;
    const read = reader[version] as number;
    const explainer = explainerFor(index, session[read]);
    if (elementsIn(index, index.source[read] as number).has(previous)) {
      return violation([explainer.listOrder(element, previous, read), ...(explainer.path(previous, element) ?? [])]);
    }
    const there = explainer.path(previous, element) ?? [];
    return violation([explainer.notInList(read, previous), ...there, ...(explainer.path(element, read) ?? [])]);
  }
  return holds;
}

/** For each append, finds the previous append to the same key in its session, or -1. */
function previousOwn({ sessionStart, writes, key }: HistoryIndex): Int32Array {
  const previous = new Int32Array(key.length).fill(-1);
  for (let of = 0; of + 1 < sessionStart.length; of++) {
    const last = new Map<number, number>();
    for (let vertex = sessionStart[of] as number; vertex < (sessionStart[of + 1] as number); vertex++) {
      if (writes[vertex] !== 1) continue;
      previous[vertex] = last.get(key[vertex] as number) ?? -1;
      last.set(key[vertex] as number, vertex);
    }
  }
  return previous;
}
