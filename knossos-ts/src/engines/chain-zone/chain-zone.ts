/**
 * Checks whether the history of one register is linearizable, in O(n log n), if each value is written once. Based on
 * Gibbons & Korach, "Testing shared memories" (1997), for reads and writes; the closest published work for cas is Fan &
 * Golab, "Linearizability of registers with read-modify-write" (2018). Unique values connect every operation to the one
 * that produced its value. A blind write, its reads, the cas from its value, the reads of the new value and so on
 * therefore form a block, and no other operation can come in between. It remains to order whole blocks: one must
 * precede another if one of its operations returned before one of the other's was called, and any contradiction already
 * shows between two blocks.
 *
 * If some values are not unique, removing them and everything derived from them keeps a legal history legal. The rest
 * can therefore refute the history, but not prove it legal. The same holds for operations that only observed that some
 * value was absent; those may be placed afterwards (see place-absences.ts).
 */
import { bytesOf, cellsOf } from '../../intake/columns.ts';
import { findAmbiguous, type Ambiguity } from './ambiguity.ts';
import type { Break } from './break.ts';
import { absent, before, never, type RegisterLog } from './register-log.ts';
import { Zones } from './zones.ts';

/** The number of items per piece of work: about a millisecond. */
const perPiece = 2 ** 16;

/** `isComplete`: every operation was taken into account, so the history is legal if there is no break. */
export interface Finding {
  readonly broken: Break | undefined;
  readonly isComplete: boolean;
}

export class ChainZone {
  readonly log: RegisterLog;
  /** By value: the operation that produces it. */
  producer: Int32Array = new Int32Array(0);
  /** By value: the cas from it that took effect. */
  nextCas: Int32Array = new Int32Array(0);
  /** By value: the latest call and the earliest return of its reads. */
  readsCalled: Int32Array = new Int32Array(0);
  readsReturned: Int32Array = new Int32Array(0);
  /** By operation: 1 if it took effect, because it returned or because someone observed its value. */
  effective: Uint8Array = new Uint8Array(0);
  readonly zones: Zones = new Zones();
  /** The operations and values that are left out, because values are not unique. */
  ambiguity: Ambiguity | undefined;
  #covered = 0;
  #effectiveCount = 0;
  #broken: Break | undefined;

  constructor(log: RegisterLog) {
    this.log = log;
  }

  /** Judges the log. Yields after each piece of work. */
  *judge(): Generator<void, Finding> {
    const { log } = this;
    this.#reset();
    if (log.contradiction !== absent) return { broken: { kind: 'contradiction' }, isComplete: true };
    const isUnique = this.#assign();
    yield;
    this.ambiguity = isUnique ? undefined : findAmbiguous(log);
    if (!isUnique) {
      // Unobserved duplicates are separate values now.
      this.#resetValues();
      this.#assignUnambiguous();
    }
    const isComplete = this.ambiguity === undefined && log.absences.length === 0;
    yield* this.#inPieces(log.size, (from, to) => this.#close(from, to));
    yield* this.#inPieces(log.size, (from, to) => this.#link(from, to));
    yield* this.#inPieces(log.values, (from, to) => this.#walk(from, to));
    if (this.#broken !== undefined) return { broken: this.#broken, isComplete };
    if (this.#covered !== this.#effectiveCount) return { broken: { kind: 'cas-cycle' }, isComplete };
    return { broken: yield* this.zones.findConflict(), isComplete };
  }

  /** Stops at the first break. */
  *#inPieces(size: number, step: (from: number, to: number) => void): Generator<void> {
    for (let from = 0; from < size && this.#broken === undefined; from += perPiece) {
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
    this.#broken = undefined;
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

  /** Records the producer of each value. False if a value is produced twice. */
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
   * Marks operations that returned as effective, and transitively the producers of the values that effective operations
   * observed.
   */
  #close(from: number, to: number): void {
    const { returned, observed, initial } = this.log;
    const { producer, effective, ambiguity } = this;
    for (let operation = from; operation < to; operation++) {
      if (returned[operation] === never || (ambiguity !== undefined && ambiguity.operations[operation] === 1)) continue;
      effective[operation] = 1;
      let value = observed[operation] as number;
      let reader = operation;
      while (value >= 0 && value !== initial) {
        const maker = producer[value] as number;
        if (maker === absent) {
          this.#broken = { kind: 'thin-air', operation: reader, ok: operation };
          return;
        }
        if (effective[maker] === 1 || returned[maker] !== never) break;
        effective[maker] = 1;
        reader = maker;
        value = observed[maker] as number;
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
          this.#broken = { kind: 'lost-update', one: nextCas[value] as number, other: operation };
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

  /** Checks the blocks that start with these values. A read counts as covered if its value is. */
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
      if (this.#broken !== undefined) return;
    }
  }

  /** Checks each level: an operation must not have returned before one on a lower level was called. */
  #walkBlock(head: number): void {
    const { called, returned, produced, initial } = this.log;
    const { producer, nextCas, readsCalled, readsReturned } = this;
    let maker = producer[head] as number;
    let latestCall = head === initial ? before : (called[maker] as number);
    let firstReturn = head === initial ? before : (returned[maker] as number);
    if (head !== initial) this.#covered++;
    for (let value = head; ;) {
      if ((readsReturned[value] as number) < latestCall) {
        this.#broken = { kind: 'order', value, isMaker: false };
        return;
      }
      if ((readsCalled[value] as number) > latestCall) latestCall = readsCalled[value] as number;
      if ((readsReturned[value] as number) < firstReturn) firstReturn = readsReturned[value] as number;
      maker = nextCas[value] as number;
      if (maker === absent) break;
      this.#covered++;
      value = produced[maker] as number;
      if ((returned[maker] as number) < latestCall) {
        this.#broken = { kind: 'order', value, isMaker: true };
        return;
      }
      if ((called[maker] as number) > latestCall) latestCall = called[maker] as number;
      if ((returned[maker] as number) < firstReturn) firstReturn = returned[maker] as number;
    }
    this.zones.add(head, firstReturn, latestCall);
  }
}
