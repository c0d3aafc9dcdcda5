/**
 * Checks whether the history of one register is linearizable, in O(n log n), if each value is written once. Based on
 * Gibbons & Korach, "Testing shared memories" (1997), for reads and writes; the closest published work for cas is Fan &
 * Golab, "Linearizability of registers with read-modify-write" (2018).
 *
 * Because values are unique, each observed value identifies its writer. A blind write (a write that does not depend on
 * the previous value) starts a cas chain: the write, the reads of its value, the cas that replaces the value, the reads
 * of the new value, and so on. These operations form a block, and no other operation can be linearized between them.
 * That leaves only the order of the blocks: block A must precede block B if an operation of A returned before an
 * operation of B was called. The history is linearizable if these constraints have no cycle.
 *
 * It is enough to check pairs of blocks, because every longer cycle contains a conflicting pair. Let f be a block's
 * earliest return and s its latest call, so that A must precede B if and only if f(A) < s(B). In any cycle, let A be
 * the block with the smallest f, P its predecessor, and Q the predecessor of P. Then f(A) <= f(Q) < s(P), so A must
 * also precede P, and these two blocks already conflict.
 *
 * If some values are not unique, the engine ignores the operations on those values and on all values derived from them.
 * Removing these operations cannot make a legal history illegal, so a violation among the remaining operations is real.
 * However, finding no violation then proves nothing. The engine also ignores any operation that only shows that the
 * register did not hold some value, such as a failed cas that does not report the current value. The greedy search
 * then looks for an order of all operations.
 */
import { bytesOf, cellsOf, floatsOf, nextCapacity, larger } from '../../intake/columns.ts';
import { absent, before, never, type RegisterLog } from '../register-log/register-log.ts';

/** The number of items between two yields, about a millisecond of work. */
const perPiece = 2 ** 16;

/**
 * The result of checking one register. `isComplete` means that no operation was ignored. A result without a violation
 * proves linearizability only if `isComplete` is true.
 */
export interface ChainFinding {
  readonly violation: RegisterViolation | undefined;
  readonly isComplete: boolean;
}

export class ChainZone {
  readonly log: RegisterLog;
  /** The operation that writes each value. */
  producer: Int32Array = new Int32Array(0);
  /** For each value, the cas that replaced it. */
  nextCas: Int32Array = new Int32Array(0);
  /** For each value, the position of the latest call among its reads. */
  readsCalled: Int32Array = new Int32Array(0);
  /** For each value, the position of the earliest return among its reads. */
  readsReturned: Int32Array = new Int32Array(0);
  /** For each operation, 1 if it took effect: it completed, or its value was observed. */
  effective: Uint8Array = new Uint8Array(0);
  readonly zones: Zones = new Zones();
  /** The operations and values that are ignored because values are not unique. */
  ambiguity: Ambiguity | undefined;
  /**
   * The number of effective operations in the blocks checked so far. If an effective operation belongs to no block at
   * the end, some cas operations form a cycle.
   */
  #covered = 0;
  #effectiveCount = 0;
  #violation: RegisterViolation | undefined;

  constructor(log: RegisterLog) {
    this.log = log;
  }

  /** Checks the log. Yields periodically. */
  *judge(): Generator<void, ChainFinding> {
    const { log } = this;
    this.#reset();
    if (log.contradiction !== absent) return { violation: { kind: 'contradiction' }, isComplete: true };
    const isUnique = this.#assign();
    yield;
    this.ambiguity = isUnique ? undefined : findAmbiguous(log);
    if (!isUnique) {
      // `findAmbiguous` gave new numbers to the duplicate values that were never observed, so rebuild the per-value
      // arrays.
      this.#resetValues();
      this.#assignUnambiguous();
    }
    const isComplete = this.ambiguity === undefined && log.absences.length === 0;
    yield* this.#inPieces(log.size, (from, to) => this.#markEffective(from, to));
    yield* this.#inPieces(log.size, (from, to) => this.#link(from, to));
    yield* this.#inPieces(log.values, (from, to) => this.#walk(from, to));
    if (this.#violation !== undefined) return { violation: this.#violation, isComplete };
    if (this.#covered !== this.#effectiveCount) return { violation: { kind: 'cas-cycle' }, isComplete };
    return { violation: yield* this.zones.findConflict(), isComplete };
  }

  /** Runs `step` in chunks, and stops at the first violation. */
  *#inPieces(size: number, step: (from: number, to: number) => void): Generator<void> {
    for (let from = 0; from < size && this.#violation === undefined; from += perPiece) {
      step(from, Math.min(from + perPiece, size));
      yield;
    }
  }

  #reset(): void {
    const { size } = this.log;
    if (this.effective.length < size) this.effective = bytesOf(size);
    this.effective.fill(0, 0, size);
    this.zones.clear();
    this.#covered = 0;
    this.#effectiveCount = 0;
    this.#violation = undefined;
    this.#resetValues();
  }

  #resetValues(): void {
    const { values } = this.log;
    if (this.producer.length < values) {
      this.producer = cellsOf(values);
      this.nextCas = cellsOf(values);
      this.readsCalled = cellsOf(values);
      this.readsReturned = cellsOf(values);
    }
    this.producer.fill(absent, 0, values);
    this.nextCas.fill(absent, 0, values);
    this.readsCalled.fill(before, 0, values);
    this.readsReturned.fill(never, 0, values);
  }

  /** Records the producer of each value. Returns false if a value is written twice. */
  #assign(): boolean {
    const { size, produced, initial } = this.log;
    const { producer } = this;
    for (let operation = 0; operation < size; operation++) {
      const value = produced[operation] as number;
      if (value < 0) continue;
      if (producer[value] !== absent || value === initial) return false;
      producer[value] = operation;
    }
    return true;
  }

  #assignUnambiguous(): void {
    const { size, produced } = this.log;
    for (let operation = 0; operation < size; operation++) {
      if (this.ambiguity?.operations[operation] === 1) continue;
      const value = produced[operation] as number;
      if (value >= 0) this.producer[value] = operation;
    }
  }

  /**
   * Marks the operations that took effect: every completed operation and, transitively, the writer of each value that a
   * marked operation observed.
   */
  #markEffective(from: number, to: number): void {
    const { returned, observed, initial } = this.log;
    const { producer, effective, ambiguity } = this;
    for (let operation = from; operation < to; operation++) {
      if (returned[operation] === never || (ambiguity !== undefined && ambiguity.operations[operation] === 1)) continue;
      effective[operation] = 1;
      let value = observed[operation] as number;
      let reader = operation;
      while (value >= 0 && value !== initial) {
        const writer = producer[value] as number;
        if (writer === absent) {
          this.#violation = { kind: 'thin-air', operation: reader, ok: operation };
          return;
        }
        if (effective[writer] === 1 || returned[writer] !== never) break;
        effective[writer] = 1;
        reader = writer;
        value = observed[writer] as number;
      }
    }
  }

  /** Links each effective operation to the value that it observed. */
  #link(from: number, to: number): void {
    const { observed, produced, called, returned } = this.log;
    const { nextCas, readsCalled, readsReturned, effective } = this;
    for (let operation = from; operation < to; operation++) {
      if (effective[operation] === 0) continue;
      this.#effectiveCount++;
      const value = observed[operation] as number;
      if (value < 0) continue;
      if ((produced[operation] as number) >= 0) {
        if (nextCas[value] !== absent) {
          this.#violation = { kind: 'lost-update', one: nextCas[value] as number, other: operation };
          return;
        }
        nextCas[value] = operation;
        continue;
      }
      this.#covered++;
      if ((called[operation] as number) > (readsCalled[value] as number))
        readsCalled[value] = called[operation] as number;
      if ((returned[operation] as number) < (readsReturned[value] as number)) {
        readsReturned[value] = returned[operation] as number;
      }
    }
  }

  /** Checks the blocks whose first value is in the range [`from`, `to`). */
  #walk(from: number, to: number): void {
    const { initial, observed } = this.log;
    const { producer, effective } = this;
    for (let value = from; value < to; value++) {
      if (value === initial) {
        if (this.ambiguity?.values[initial] === 1) continue;
      } else {
        const head = producer[value] as number;
        if (head === absent || effective[head] === 0 || observed[head] !== absent) continue;
      }
      this.#walkBlock(value);
      if (this.#violation !== undefined) return;
    }
  }

  /**
   * Walks the cas chain of a block from its first value, and records the block's zone. Reports a violation if the chain
   * contradicts real time: an operation returned before one of its predecessors in the chain was called.
   */
  #walkBlock(head: number): void {
    const { called, returned, produced, initial } = this.log;
    const { producer, nextCas, readsCalled, readsReturned } = this;
    let writer = producer[head] as number;
    let latestCall = head === initial ? before : (called[writer] as number);
    let firstReturn = head === initial ? before : (returned[writer] as number);
    if (head !== initial) this.#covered++;
    for (let value = head; ;) {
      if ((readsReturned[value] as number) < latestCall) {
        this.#violation = { kind: 'order', value, isWriter: false };
        return;
      }
      if ((readsCalled[value] as number) > latestCall) latestCall = readsCalled[value] as number;
      if ((readsReturned[value] as number) < firstReturn) firstReturn = readsReturned[value] as number;
      writer = nextCas[value] as number;
      if (writer === absent) break;
      this.#covered++;
      value = produced[writer] as number;
      if ((returned[writer] as number) < latestCall) {
        this.#violation = { kind: 'order', value, isWriter: true };
        return;
      }
      if ((called[writer] as number) > latestCall) latestCall = called[writer] as number;
      if ((returned[writer] as number) < firstReturn) firstReturn = returned[writer] as number;
    }
    this.zones.add(head, firstReturn, latestCall);
  }
}

/** A violation, in terms of the log's operation and value indices. certificate.ts turns it into a proof. */
export type RegisterViolation =
  /** A cas failed, although the current value that it reported equals its expected value. */
  | { readonly kind: 'contradiction' }
  /**
   * `operation` observed a value that was never written. `ok` is a completed operation that proves that `operation`
   * took effect. It is either `operation` itself, or an operation that depends on the value that `operation` wrote.
   */
  | { readonly kind: 'thin-air'; readonly operation: number; readonly ok: number }
  /** Two cas operations both replaced the same value. */
  | { readonly kind: 'lost-update'; readonly one: number; readonly other: number }
  /** Several cas operations depend on each other in a cycle. */
  | { readonly kind: 'cas-cycle' }
  /**
   * An operation returned before one of its predecessors in the cas chain was called. That operation is the writer of
   * `value` if `isWriter` is set, and a read of `value` otherwise.
   */
  | { readonly kind: 'order'; readonly value: number; readonly isWriter: boolean }
  /** Two blocks, identified by their first values, conflict: each would have to precede the other. */
  | { readonly kind: 'two-forward' | 'backward-in-forward'; readonly one: number; readonly other: number };

// The zone of a block (Gibbons & Korach 1997) is the interval between its earliest return and its latest call. If the
// earliest return comes first, the zone is forward: the block occupies the whole interval and excludes all other
// blocks. Otherwise the zone is backward: all of the block's operations are pending throughout the interval, and the
// block can be linearized anywhere in it.

const nothing = new Int32Array(0);

export class Zones {
  /** The first value of each block. */
  heads: Int32Array = new Int32Array(64);
  /** The earliest return of each block. */
  first: Int32Array = new Int32Array(64);
  /** The latest call of each block. */
  last: Int32Array = new Int32Array(64);
  size = 0;
  /** The forward zones, ordered by start. */
  forward: Int32Array = nothing;
  #order: Float64Array = new Float64Array(64);

  clear(): void {
    this.size = 0;
    this.forward = nothing;
  }

  /** Adds a block with its earliest return and its latest call. */
  add(head: number, firstReturn: number, latestCall: number): void {
    if (this.size === this.heads.length) {
      this.heads = larger(this.heads, nextCapacity(this.size));
      this.first = larger(this.first, nextCapacity(this.size));
      this.last = larger(this.last, nextCapacity(this.size));
    }
    this.heads[this.size] = head;
    this.first[this.size] = firstReturn;
    this.last[this.size++] = latestCall;
  }

  /** Finds two zones whose blocks would each have to precede the other. */
  *findConflict(): Generator<void, RegisterViolation | undefined> {
    this.#sortForward();
    yield;
    const { forward, first, last, heads } = this;
    for (let index = 1; index < forward.length; index++) {
      const one = forward[index - 1] as number;
      const other = forward[index] as number;
      if ((first[other] as number) >= (last[one] as number)) continue;
      return { kind: 'two-forward', one: heads[one] as number, other: heads[other] as number };
    }
    for (let from = 0; from < this.size; from += perPiece) {
      const found = this.#findInside(from, Math.min(from + perPiece, this.size));
      if (found !== undefined) return found;
      yield;
    }
    return undefined;
  }

  /** Returns the index in `forward` of the last forward zone that starts before `position`, or -1 if there is none. */
  forwardBefore(position: number): number {
    const { forward, first } = this;
    let low = 0;
    let high = forward.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((first[forward[middle] as number] as number) < position) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  isForward(zone: number): boolean {
    return (this.first[zone] as number) < (this.last[zone] as number);
  }

  /** Finds a backward zone inside a forward one. */
  #findInside(from: number, to: number): RegisterViolation | undefined {
    const { forward, first, last, heads } = this;
    for (let zone = from; zone < to; zone++) {
      if (this.isForward(zone)) continue;
      const index = this.forwardBefore(last[zone] as number);
      if (index < 0) continue;
      const around = forward[index] as number;
      if ((first[zone] as number) >= (last[around] as number)) continue;
      return { kind: 'backward-in-forward', one: heads[around] as number, other: heads[zone] as number };
    }
    return undefined;
  }

  /**
   * Sorts the forward zones by start. Each zone's start and number are packed into one float, because sorting plain
   * numbers is fastest.
   */
  #sortForward(): void {
    if (this.#order.length < this.size) this.#order = floatsOf(this.heads.length);
    let count = 0;
    for (let zone = 0; zone < this.size; zone++) {
      if (this.isForward(zone)) this.#order[count++] = ((this.first[zone] as number) + 1) * this.size + zone;
    }
    // oxlint-disable-next-line unicorn/no-array-sort -- a copy would not be in shared memory
    const sorted = this.#order.subarray(0, count).sort();
    this.forward = cellsOf(count);
    for (let index = 0; index < count; index++) this.forward[index] = (sorted[index] as number) % this.size;
  }
}

// Finds the operations that the engine must ignore because values are not unique. A value is ambiguous if it was
// observed and was written more than once (the initial value counts as one write). If a cas replaces an ambiguous
// value, its new value is ambiguous too. All operations on ambiguous values are ignored. Duplicates that were never
// observed are harmless, and each is treated as a distinct value.

export interface Ambiguity {
  /** For each operation, 1 if it is ignored. */
  readonly operations: Uint8Array;
  /** For each value, 1 if it is ignored. */
  readonly values: Uint8Array;
}

/**
 * Finds the ambiguous values and their operations, or returns undefined if there are none. As a side effect, gives each
 * unobserved duplicate a new value number in the log.
 */
function findAmbiguous(log: RegisterLog): Ambiguity | undefined {
  const { size, produced, observed } = log;
  const isObserved = new Uint8Array(log.values);
  for (let operation = 0; operation < size; operation++) {
    if ((observed[operation] as number) >= 0) isObserved[observed[operation] as number] = 1;
  }
  const isProduced = new Uint8Array(log.values);
  isProduced[log.initial] = 1;
  const values = new Uint8Array(log.values + size);
  let found = false;
  for (let operation = 0; operation < size; operation++) {
    const value = produced[operation] as number;
    if (value < 0) continue;
    if (isProduced[value] === 0) isProduced[value] = 1;
    else if (isObserved[value] === 0) produced[operation] = log.addValue(log.codes[value] as number);
    else {
      values[value] = 1;
      found = true;
    }
  }
  return found ? { values, operations: markIgnored(log, values) } : undefined;
}

/** Marks the operations on ambiguous values, and the values derived from them. */
function markIgnored(log: RegisterLog, values: Uint8Array): Uint8Array {
  const { size, produced, observed } = log;
  const firstCasFrom = new Int32Array(log.values).fill(absent);
  const sibling = new Int32Array(size).fill(absent);
  for (let operation = 0; operation < size; operation++) {
    const from = observed[operation] as number;
    if (from < 0 || (produced[operation] as number) < 0) continue;
    sibling[operation] = firstCasFrom[from] as number;
    firstCasFrom[from] = operation;
  }
  const open: number[] = [];
  for (let value = 0; value < log.values; value++) if (values[value] === 1) open.push(value);
  for (let value = open.pop(); value !== undefined; value = open.pop()) {
    for (let cas = firstCasFrom[value] as number; cas !== absent; cas = sibling[cas] as number) {
      const written = produced[cas] as number;
      if (values[written] === 1) continue;
      values[written] = 1;
      open.push(written);
    }
  }
  const operations = new Uint8Array(size);
  for (let operation = 0; operation < size; operation++) {
    const seen = observed[operation] as number;
    const left = produced[operation] as number;
    if ((seen >= 0 && values[seen] === 1) || (left >= 0 && values[left] === 1)) operations[operation] = 1;
  }
  return operations;
}
