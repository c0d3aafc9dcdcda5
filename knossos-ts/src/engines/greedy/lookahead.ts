/**
 * The operations of a register as the greedy search sees them, and what the whole history says about each value that is
 * written only once. Such a value must stay until its last observer is called, and so must the values that replace it by
 * cas. Together they form a block (see ../chain-zone/chain-zone.ts).
 */
import { cellsOf } from '../../intake/columns.ts';
import { absent, before, never, type RegisterLog } from '../register-log/register-log.ts';

/** Entries of `writer`. */
const repeated = -2;
const initially = -3;

/** Converts between a value and the entry of `observed` for an absence of that value. */
export const absenceOf = (value: number): number => -2 - value;

export class Lookahead {
  size = 0;
  values = 0;
  called: Int32Array = new Int32Array(0);
  /** As in the log, except that the only writer of a value returns no later than the observers of the value. */
  returned: Int32Array = new Int32Array(0);
  /** As in the log, except that absences are included (see `absenceOf`). */
  observed: Int32Array = new Int32Array(0);
  produced: Int32Array = new Int32Array(0);
  /** For each value, the only operation that writes it, or a negative number. */
  writer: Int32Array = new Int32Array(0);
  /** For each unique value, the cas that replaces it, or `absent`. */
  successor: Int32Array = new Int32Array(0);
  /** For each unique value, the latest call among its reads, or `before`. */
  lastRead: Int32Array = new Int32Array(0);
  /** For each value, the latest call among its absences, or `before`. */
  lastAbsence: Int32Array = new Int32Array(0);
  /** For each unique value, the operation that starts its block, or `absent`. */
  head: Int32Array = new Int32Array(0);
  /** For each operation that starts a block, the latest call in the block. `before` for the other operations. */
  holdsUntil: Int32Array = new Int32Array(0);

  *build(log: RegisterLog): Generator<void> {
    log.mergeDuplicates();
    this.#copy(log);
    yield;
    this.#findWriters(log.initial);
    if (!this.writer.subarray(0, log.values).some((writer) => writer >= 0)) {
      // Only the initial value may be unique, which is not worth the remaining passes.
      this.writer[log.initial] = repeated;
      return;
    }
    yield;
    this.#requireWriters();
    yield;
    this.#link();
    yield;
    this.#findBlocks();
  }

  isUnique(value: number): boolean {
    return value >= 0 && this.writer[value] !== repeated;
  }

  /** Whether the value is unique and some operation observes it. Its writer can then not be hidden. */
  isRequired(value: number): boolean {
    return this.lastRead[value] !== before || this.successor[value] !== absent;
  }

  /** The operation that starts the block of `operation`, or `absent`. */
  blockOf(operation: number): number {
    const seen = this.observed[operation] as number;
    return this.head[this.isUnique(seen) ? seen : (this.produced[operation] as number)] ?? absent;
  }

  #copy(log: RegisterLog): void {
    const { size, values } = log;
    if (this.returned.length < size) {
      this.returned = cellsOf(size);
      this.observed = cellsOf(size);
      this.holdsUntil = cellsOf(size);
    }
    if (this.writer.length < values) {
      this.writer = cellsOf(values);
      this.successor = cellsOf(values);
      this.head = cellsOf(values);
      this.lastRead = cellsOf(values);
      this.lastAbsence = cellsOf(values);
    }
    ({ size: this.size, values: this.values, called: this.called, produced: this.produced } = log);
    this.returned.set(log.returned.subarray(0, size));
    this.observed.set(log.observed.subarray(0, size));
    this.holdsUntil.fill(before, 0, size);
    for (const cells of [this.writer, this.successor, this.head]) cells.fill(absent, 0, values);
    for (const cells of [this.lastRead, this.lastAbsence]) cells.fill(before, 0, values);
    for (const { operation, value, returned } of log.absences) {
      this.returned[operation] = returned;
      this.observed[operation] = absenceOf(value);
      this.lastAbsence[value] = this.called[operation] as number;
    }
  }

  #findWriters(initial: number): void {
    const { size, produced, writer } = this;
    writer[initial] = initially;
    for (let operation = 0; operation < size; operation++) {
      const value = produced[operation] as number;
      if (value >= 0) writer[value] = writer[value] === absent ? operation : repeated;
    }
  }

  /** Makes the writer of each unique value return no later than its observers, unless it was called later. */
  #requireWriters(): void {
    const { size, called, returned, observed, writer } = this;
    for (let operation = 0; operation < size; operation++) {
      const end = returned[operation] as number;
      for (let value = observed[operation] as number; value >= 0;) {
        const source = writer[value] as number;
        if (source < 0 || (returned[source] as number) <= end || (called[source] as number) > end) break;
        returned[source] = end;
        value = observed[source] as number;
      }
    }
  }

  #link(): void {
    const { size, called, returned, observed, produced } = this;
    for (let operation = 0; operation < size; operation++) {
      const value = observed[operation] as number;
      if (returned[operation] === never || !this.isUnique(value)) continue;
      if (produced[operation] === absent) this.lastRead[value] = called[operation] as number;
      else this.successor[value] = operation;
    }
  }

  #findBlocks(): void {
    const { size, called, observed, produced, writer, successor, lastRead, head } = this;
    for (let operation = 0; operation < size; operation++) {
      if (produced[operation] === absent || this.isUnique(observed[operation] as number)) continue;
      let until = before;
      for (let one = operation; one !== absent;) {
        const value = produced[one] as number;
        until = Math.max(until, called[one] as number);
        if (writer[value] !== one) break;
        head[value] = operation;
        until = Math.max(until, lastRead[value] as number);
        one = successor[value] as number;
      }
      this.holdsUntil[operation] = until;
    }
  }
}
