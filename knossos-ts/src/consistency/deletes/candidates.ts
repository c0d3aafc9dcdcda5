/**
 * Lists the possible sources of each read of null (a delete or the initial state), most plausible first. The order
 * affects only the speed of the search. The ranking assumes that the store applies writes in real-time order, and
 * serves reads from replicas that may lag.
 */
import type { Watch } from '../../check/watch.ts';
import { observedValue, producedValue } from '../../data-types/register-values.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { operationsByKey } from '../../intake/operations-in.ts';
import { valueKey } from '../../history/value.ts';
import type { Source } from '../index/history-index.ts';
import type { Candidate } from './choices.ts';

/**
 * The range of history positions in which a key may have been null because of `source`, which is a delete or the
 * initial state.
 */
interface Window {
  readonly source: Source;
  readonly called: number;
  readonly returned: number;
  readonly overwritten: number;
}

/** A read of null that has more than one possible source. */
interface OpenRead {
  readonly windows: readonly Window[];
  /** The estimated range of history positions in which the state that the read saw was the current state. */
  from: number;
  to: number;
}

/** How many of a process's later reads are used to estimate the lag of its replica. */
const lookahead = 16;

export class Candidates {
  readonly #reads = new Map<number, OpenRead>();
  readonly #watch: Watch;

  /** `history` must be sorted by invocation. @throws TimeUp */
  constructor(history: readonly Operation[], initial: Value, watch: Watch) {
    this.#watch = watch;
    const possible = history.filter(({ type }) => type !== 'fail');
    const outdatedAt = new Map<number, number>();
    for (const operations of operationsByKey(possible)) this.#addKey(operations, initial, outdatedAt);
    const following = new Map<number, number[]>();
    for (const { id, process } of possible.toReversed()) {
      const later = following.get(process) ?? [];
      const read = this.#reads.get(id);
      const outdated = outdatedAt.get(id);
      if (outdated !== undefined) following.set(process, [outdated, ...later.slice(0, lookahead - 1)]);
      if (read === undefined) continue;
      read.to = Math.min(read.to, ...later);
      read.from = Math.min(read.from, read.to);
    }
  }

  /**
   * Records the key's reads of null that have several possible sources. For each other read, stores in `outdatedAt` the
   * position by which the observed value had been overwritten.
   */
  #addKey(operations: readonly Operation[], initial: Value, outdatedAt: Map<number, number>): void {
    const writes = operations.filter((one) => producedValue(one) !== undefined);
    const deletes = writes.filter((one) => producedValue(one) === null && observedValue(one) === undefined);
    const overwrites = writes.filter((one) => producedValue(one) !== null);
    const toWindow = (source: Source, called: number, returned: number): Window => ({
      source,
      called,
      returned,
      overwritten: this.#firstReturn(overwrites, returned),
    });
    const windows = deletes.map(({ id, called, returned }) => toWindow(id, called, returned));
    if (initial === null) windows.push(toWindow('initial', -1, -1));
    const outdated = new Map(
      overwrites.map((one) => [valueKey(producedValue(one) ?? null), this.#firstReturn(writes, one.returned)]),
    );
    for (const operation of operations) {
      const { id, called, returned } = operation;
      const seen = observedValue(operation);
      if (seen === null && windows.length > 1) this.#reads.set(id, { windows, from: called, to: returned });
      else if (seen !== undefined)
        outdatedAt.set(id, (seen === null ? windows[0]?.overwritten : outdated.get(valueKey(seen))) ?? Infinity);
    }
  }

  /** Returns the earliest return position among the writes that were invoked after `position`. */
  #firstReturn(writes: readonly Operation[], position: number): number {
    this.#watch();
    let first = Infinity;
    for (const { called, returned } of writes) {
      if (called > first) break;
      if (called > position) first = Math.min(first, returned);
    }
    return first;
  }

  /** Returns the most plausible source of every read. @throws TimeUp */
  guess(): Map<number, Source> {
    return new Map(Array.from(this.#reads.keys(), (id) => [id, (this.of(id)[0] as Candidate).source]));
  }

  /** @throws TimeUp */
  of(id: number): readonly Candidate[] {
    this.#watch();
    const read = this.#reads.get(id) as OpenRead;
    return read.windows
      .map((window) => ({ source: window.source, cost: costOf(window, read) }))
      .toSorted((one, other) => one.cost - other.cost);
  }
}

/** The penalty for a delete that was invoked after the read. It exceeds the staleness of any read. */
const future = 2 ** 32;

/**
 * Rates a possible source of a read; a lower cost is more plausible. If the source's window overlaps the read, the cost
 * is below 1, and is lowest for the delete that returned most recently. If the window ended before the read, the cost
 * is the gap in history positions. A delete that was invoked after the read costs the most.
 */
function costOf({ called, returned, overwritten }: Window, { from, to }: OpenRead): number {
  if (called > to) return future + called - to;
  if (overwritten < from) return from - overwritten;
  if (returned === Infinity) return 0.75 + Math.max(from - called, 0) / future;
  return returned < to ? Math.min(to - returned, future / 4) / future : 0.5;
}
