/**
 * A prefix of a sequential order, which grows one operation at a time and supports backtracking. A write may be added
 * only after all reads of its key's current value have been added. The state is therefore determined by the number of
 * operations taken from each session (Biswas & Enea 2019).
 *
 * An operation is ready once all of its predecessors are in the order. Three kinds of ready operation can be added
 * immediately:
 * - A read.
 * - A cas that is the last reader of the current value, because nothing else may replace that value.
 * - A write that is never read, because adding it early rules out no order.
 *
 * The only real choice is which observed write to add next. The heuristic picks the write that took effect earliest in
 * real time, which is rarely wrong for real stores.
 */
import type { Operation } from '../../history/operation.ts';
import { initially, type HistoryIndex } from '../index/history-index.ts';
import type { Successors } from '../index/graph.ts';
import { Heap } from '../../heap.ts';

/** An assumption that one operation precedes another. */
export interface Precedence {
  readonly from: number;
  readonly to: number;
}

export class PartialOrder {
  readonly index: HistoryIndex;
  /**
   * For each write, the history position by which it must have taken effect in real time. Writes with a lower rank are
   * tried first.
   */
  readonly rank: Float64Array;
  /** The order so far; only the first `count` entries are valid. */
  readonly trail: Int32Array;
  count = 0;
  /** For each key, the write that set its current value, or `initially`. */
  readonly current: Int32Array;
  /** The current assumptions, oldest first. */
  readonly assumed: Precedence[] = [];
  readonly #successors: Successors;
  /** For each vertex, the number of predecessors that are not in the order yet. */
  readonly #waiting: Int32Array;
  /** The index of each vertex in the order, or -1. */
  readonly #position: Int32Array;
  /** The value that each step replaced, kept so that the step can be undone. */
  readonly #replaced: Int32Array;
  /**
   * For each write, the number of its readers that are not in the order yet. The array ends with one extra entry per
   * key, which counts the readers of the initial value.
   */
  readonly #readers: Int32Array;
  readonly #observed: Uint8Array;
  readonly #heap: Heap;
  /**
   * The parked writes of each key. A write is parked if all its predecessors are in the order, but some reads of the
   * key's current value are not yet.
   */
  readonly #parked: number[][];
  readonly #ready: number[] = [];

  constructor(index: HistoryIndex, successors: Successors) {
    const { operations, keys, source, key } = index;
    this.index = index;
    this.#successors = successors;
    this.#waiting = new Int32Array(operations.length);
    for (const target of successors.to) this.#waiting[target] = (this.#waiting[target] as number) + 1;
    this.#position = new Int32Array(operations.length).fill(-1);
    this.trail = new Int32Array(operations.length);
    this.#replaced = new Int32Array(operations.length);
    this.current = new Int32Array(keys.length).fill(initially);
    this.#readers = new Int32Array(operations.length + keys.length);
    this.#observed = new Uint8Array(operations.length);
    for (let vertex = 0; vertex < operations.length; vertex++) {
      const from = source[vertex] as number;
      if (from >= initially) this.#changeReaders(from, key[vertex] as number, 1);
      if (from >= 0) this.#observed[from] = 1;
    }
    this.rank = ranks(index);
    this.#heap = new Heap(this.rank);
    this.#parked = keys.map(() => []);
    this.#gather();
  }

  isTaken(vertex: number): boolean {
    return (this.#position[vertex] as number) >= 0;
  }

  /** Extends the order as far as possible. Polls `isLate` periodically, and returns `late` once time has run out. */
  advance(isLate: () => boolean): 'done' | 'stuck' | 'late' {
    for (let steps = 1; ; steps++) {
      if (steps % 256 === 0 && isLate()) return 'late';
      const vertex = this.#nextForced() ?? this.#nextChoice();
      if (vertex === undefined) return this.count === this.trail.length ? 'done' : 'stuck';
      this.#take(vertex);
    }
  }

  /** Adds an assumption, and undoes the part of the order that contradicts it. */
  assume(precedence: Precedence): void {
    const { from, to } = precedence;
    if (this.isTaken(to) && (!this.isTaken(from) || this.#position[from]! > this.#position[to]!))
      this.#undoTo(this.#position[to]!);
    this.assumed.push(precedence);
    if (!this.isTaken(from)) this.#waiting[to] = (this.#waiting[to] as number) + 1;
    this.#gather();
  }

  /**
   * Removes all assumptions except the first `kept`. The order built so far stays unchanged, because it still satisfies
   * the remaining assumptions.
   */
  retract(kept: number): void {
    while (this.assumed.length > kept) {
      const { from, to } = this.assumed.pop() as Precedence;
      if (!this.isTaken(from)) this.#waiting[to] = (this.#waiting[to] as number) - 1;
    }
  }

  /** Returns the allowed write with the lowest rank. Parks writes that are no longer allowed. */
  #nextChoice(): number | undefined {
    for (let write = this.#heap.pop(); write !== undefined; write = this.#heap.pop()) {
      if (!this.#isReady(write)) continue;
      if (this.#isAllowed(write)) return write;
      this.#parked[this.index.key[write] as number]?.push(write);
    }
    return undefined;
  }

  /** Rebuilds the list of ready operations from scratch. */
  #gather(): void {
    this.#heap.clear();
    this.#ready.length = 0;
    for (const parked of this.#parked) parked.length = 0;
    for (let vertex = 0; vertex < this.#position.length; vertex++) if (this.#isReady(vertex)) this.#ready.push(vertex);
  }

  #isReady(vertex: number): boolean {
    return this.#waiting[vertex] === 0 && !this.isTaken(vertex);
  }

  /**
   * Returns the next operation that can be added without making a choice. Along the way, pushes the ready writes that
   * do require a choice onto the heap.
   */
  #nextForced(): number | undefined {
    const { writes, source } = this.index;
    for (let vertex = this.#ready.pop(); vertex !== undefined; vertex = this.#ready.pop()) {
      if (!this.#isReady(vertex)) continue;
      if (writes[vertex] === 0) return vertex;
      if (!this.#isAllowed(vertex)) this.#parked[this.index.key[vertex] as number]?.push(vertex);
      else if (this.#observed[vertex] === 0 || (source[vertex] as number) >= initially) return vertex;
      else this.#heap.push(vertex);
    }
    return undefined;
  }

  /**
   * Whether the write can be added to the order now. A cas must be the last remaining reader of the key's current
   * value. A plain write must wait until no readers of that value remain.
   */
  #isAllowed(write: number): boolean {
    const { source, key } = this.index;
    const of = key[write] as number;
    const current = this.current[of] as number;
    const left = this.#readers[current < 0 ? this.#position.length + of : current] as number;
    const own = source[write] as number;
    return own >= initially ? own === current && left === 1 : left === 0;
  }

  #take(vertex: number): void {
    const { source, key, writes } = this.index;
    const of = key[vertex] as number;
    const from = source[vertex] as number;
    this.#position[vertex] = this.count;
    this.trail[this.count] = vertex;
    this.#replaced[this.count] = this.current[of] as number;
    this.count++;
    if (from >= initially) this.#changeReaders(from, of, -1);
    if (writes[vertex] === 1) {
      this.current[of] = vertex;
      // Other writes to this key that are already in the heap may no longer be allowed. That is safe, because
      // `#nextChoice` rechecks each write that it pops.
      if (this.#observed[vertex] === 0) this.#unpark(of);
    } else if (from >= initially) this.#unpark(of);
    const { start, to } = this.#successors;
    for (let position = start[vertex] as number; position < (start[vertex + 1] as number); position++) {
      this.#changeWaiting(to[position] as number, -1);
    }
    for (const assumed of this.assumed) if (assumed.from === vertex) this.#changeWaiting(assumed.to, -1);
  }

  #changeWaiting(vertex: number, change: number): void {
    const left = (this.#waiting[vertex] as number) + change;
    this.#waiting[vertex] = left;
    if (left === 0) this.#ready.push(vertex);
  }

  /**
   * Requeues the parked writes of a key once the key's current value has at most one reader left. Waiting for zero
   * readers would be wrong, because the last reader may itself be a parked cas.
   */
  #unpark(of: number): void {
    const current = this.current[of] as number;
    if ((this.#readers[current < 0 ? this.#position.length + of : current] as number) > 1) return;
    const parked = this.#parked[of] ?? [];
    for (let write = parked.pop(); write !== undefined; write = parked.pop()) this.#ready.push(write);
  }

  #changeReaders(from: number, of: number, change: number): void {
    const at = from < 0 ? this.#position.length + of : from;
    this.#readers[at] = (this.#readers[at] as number) + change;
  }

  #undoTo(count: number): void {
    const { source, key, writes } = this.index;
    const { start, to } = this.#successors;
    while (this.count > count) {
      const vertex = this.trail[--this.count] as number;
      const of = key[vertex] as number;
      this.#position[vertex] = -1;
      if (writes[vertex] === 1) this.current[of] = this.#replaced[this.count] as number;
      const from = source[vertex] as number;
      if (from >= initially) this.#changeReaders(from, of, 1);
      for (let position = start[vertex] as number; position < (start[vertex + 1] as number); position++) {
        this.#changeWaiting(to[position] as number, 1);
      }
      for (const assumed of this.assumed) if (assumed.from === vertex) this.#changeWaiting(assumed.to, 1);
    }
  }
}

/** Computes the rank of each write: the earliest position at which the write or any of its readers returned. */
function ranks({ operations, source }: HistoryIndex): Float64Array {
  const rank = new Float64Array(operations.length).fill(Infinity);
  for (let vertex = 0; vertex < operations.length; vertex++) {
    const from = source[vertex] as number;
    const { returned } = operations[vertex] as Operation;
    if (returned < (rank[vertex] as number)) rank[vertex] = returned;
    if (from >= 0 && returned < (rank[from] as number)) rank[from] = returned;
  }
  return rank;
}
