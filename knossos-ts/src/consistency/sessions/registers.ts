/**
 * Checks read your writes and monotonic reads (Terry et al. 1994) for registers. A violation is a cycle among the
 * writes to one key. A history shows only which write a read returned, not which writes the replica had applied. The
 * check therefore considers every order of a key's writes that respects all sessions. A guarantee is violated if none
 * of these orders explains the reads of some process.
 * - Read your writes: the values that a process has observed precede its later writes, and its writes precede the
 *   values that it observes later. A read violates this by returning a value that the process had already overwritten.
 * - Monotonic reads: the values that a process has observed precede the values that it observes later. A read violates
 *   this by returning a value that the process had already seen overwritten.
 *
 * For registers, monotonic writes and writes follow reads forbid only reads from the future. Nothing more can be
 * checked, because a read reveals one write and never the absence of another.
 */
import { buildGraph } from '../index/graph.ts';
import { initially, nothing, type HistoryIndex } from '../index/history-index.ts';
import { Explainer } from '../evidence/explainer.ts';
import { holds, type Outcome } from '../verdict.ts';

interface Stale {
  readonly read: number;
  /** A write that precedes the read and follows the read's source. */
  readonly newer: number;
  /**
   * If another process wrote the stale value: the newest write by that process that the reader had observed before
   * writing `newer`. Otherwise undefined.
   */
  readonly observed: number | undefined;
}

export function checkReadYourWrites(index: HistoryIndex): Outcome {
  const { sessionStart, key, source, session, writes } = index;
  for (let of = 0; of + 1 < sessionStart.length; of++) {
    /** The process's last write to each key. */
    const ownWrite = new Map<number, number>();
    /** For each key, the newest write that the process has observed from each other session. */
    const seen = new Map<number, Map<number, number>>();
    /** For each key, a copy of its entry in `seen`, taken at the process's last write to that key. */
    const covered = new Map<number, Map<number, number>>();
    for (let vertex = sessionStart[of] as number; vertex < (sessionStart[of + 1] as number); vertex++) {
      const at = key[vertex] as number;
      const from = source[vertex] as number;
      const own = ownWrite.get(at);
      if (from > vertex && session[from] === of) return readOfOwnFuture(index, vertex);
      if (own !== undefined && from !== nothing) {
        const isForeign = from !== initially && session[from] !== of;
        const observed = isForeign ? covered.get(at)?.get(session[from] as number) : undefined;
        const isOverwritten = isForeign ? from <= (observed ?? -1) : from < own;
        if (isOverwritten) return staleRead(index, of, { read: vertex, newer: own, observed });
      }
      if (from >= 0 && session[from] !== of) raise(seen, at, session[from] as number, from);
      if (writes[vertex] === 1) {
        ownWrite.set(at, vertex);
        const known = seen.get(at);
        if (known !== undefined) covered.set(at, new Map(known));
      }
    }
  }
  return holds;
}

export function checkMonotonicReads(index: HistoryIndex): Outcome {
  const { sessionStart, key, source, session } = index;
  for (let of = 0; of + 1 < sessionStart.length; of++) {
    /** For each key, the read in which the process first saw the value that it has seen most recently. */
    const last = new Map<number, number>();
    /** For each key, the newest write that the process has observed from each session. */
    const seen = new Map<number, Map<number, number>>();
    for (let vertex = sessionStart[of] as number; vertex < (sessionStart[of + 1] as number); vertex++) {
      const at = key[vertex] as number;
      const from = source[vertex] as number;
      const before = last.get(at);
      const previous = before === undefined ? initially : (source[before] as number);
      if (from === nothing || from === previous) continue;
      const newest = from === initially ? -1 : (seen.get(at)?.get(session[from] as number) ?? -1);
      if (from === initially || from <= newest)
        return nonMonotonicRead(index, from === newest ? previous : newest, vertex);
      last.set(at, vertex);
      raise(seen, at, session[from] as number, from);
    }
  }
  return holds;
}

/**
 * Builds the violation for a non-monotonic read. `newest` is a write that the process had already observed, and is
 * newer than the value that the read returned. If the read returned the initial value, every write is newer, and
 * `newest` is -1 to match any write.
 */
function nonMonotonicRead(index: HistoryIndex, newest: number, read: number): Outcome {
  const { source, key } = index;
  const from = source[read] as number;
  const observerOf = (write: number): number =>
    source.findLastIndex(
      (seen, vertex) =>
        vertex < read &&
        key[vertex] === key[read] &&
        (write === -1 ? seen >= 0 : seen === write) &&
        isSameSession(index, vertex, read),
    );
  const observer = observerOf(newest);
  const newer = source[observer] as number;
  const explainer = new Explainer(index, buildGraph(index, undefined, index.session[read]), undefined, false);
  const back = explainer.beforeSource(newer, from, read, 0, explainer.pathViaObserver(newer, observer, read));
  if (from === initially) return { valid: false, cycle: [explainer.fromInitial(newer), back] };
  if (isSameSession(index, from, newer) && from < newer) {
    return { valid: false, cycle: [...(explainer.path(from, newer) ?? []), back] };
  }
  const first = source.findIndex((seen, vertex) => seen === from && isSameSession(index, vertex, read));
  return {
    valid: false,
    cycle: [explainer.beforeSource(from, newer, observer, 0, explainer.pathViaObserver(from, first, observer)), back],
  };
}

const isSameSession = ({ session }: HistoryIndex, one: number, other: number): boolean =>
  session[one] === session[other];

function raise(table: Map<number, Map<number, number>>, key: number, session: number, vertex: number): void {
  let row = table.get(key);
  if (row === undefined) table.set(key, (row = new Map()));
  if (vertex > (row.get(session) ?? -1)) row.set(session, vertex);
}

function staleRead(index: HistoryIndex, process: number, { read, newer, observed }: Stale): Outcome {
  const explainer = new Explainer(index, buildGraph(index, undefined, process), undefined, false);
  const source = index.source[read] as number;
  const back = explainer.beforeSource(newer, source, read, 0);
  if (source === initially) return { valid: false, cycle: [explainer.fromInitial(newer), back] };
  if (observed === undefined) return { valid: false, cycle: [...(explainer.path(source, newer) ?? []), back] };
  // Use only operations on this key. A path via other keys might be shorter, but the guarantee applies per key.
  const observer = index.source.findIndex(
    (seen, vertex) => seen === observed && vertex <= newer && index.session[vertex] === process,
  );
  const known = source === observed ? [] : (explainer.path(source, observed) ?? []);
  return { valid: false, cycle: [...known, ...explainer.pathViaObserver(observed, observer, newer), back] };
}

/** Builds the violation for a process that observed a value before writing it. */
export function readOfOwnFuture(index: HistoryIndex, read: number): Outcome {
  const write = index.source[read] as number;
  const explainer = new Explainer(index, buildGraph(index, undefined, index.session[read]), undefined, false);
  return { valid: false, cycle: [...(explainer.path(write, read) ?? []), ...(explainer.path(read, write) ?? [])] };
}
