/**
 * The operations of one register, as input to the chain-zone and greedy engines. Times are positions in the history,
 * and the register's values are numbered from 0. One log is reused for all keys, so memory use depends only on the
 * largest key.
 *
 * Operation i of the log is at index `from + i` of the columns. To preserve this mapping, operations that impose no
 * constraint stay in the log as placeholders that never return, observe nothing and write nothing.
 */
import { cellsOf, larger } from '../../intake/columns.ts';
import { IntTable } from '../../intake/int-table.ts';
import { noValue } from '../../intake/value-codes.ts';
import type { GroupedColumns } from './register-slice.ts';
import { Kind } from './register-columns.ts';

/** The return position of an indeterminate operation, after all real positions. */
export const never: number = 2 ** 31 - 1;
/** The position of the initial write, before all real positions. */
export const before: number = -1;
/** Marks a missing value or operation. */
export const absent: number = -1;

/**
 * An operation that shows only that the register did not hold `value`, such as a cas that failed without reporting the
 * current value.
 */
export interface Absence {
  readonly operation: number;
  readonly value: number;
  readonly returned: number;
}

export class RegisterLog {
  /** The number of operations. */
  size = 0;
  /** The index in `GroupedColumns` at which this register's operations start. */
  from = 0;
  /** The number of values. */
  values = 0;
  /** The number that identifies the initial value. */
  readonly initial: number = 0;
  called: Int32Array = new Int32Array(0);
  returned: Int32Array = new Int32Array(0);
  /** The value that the operation observed, or `absent`. */
  observed: Int32Array = new Int32Array(0);
  /** The value that the operation wrote, or `absent`. */
  produced: Int32Array = new Int32Array(0);
  /** Maps the number of each value to its code in the columns. */
  codes: Int32Array = new Int32Array(0);
  /** The operations that only rule out a value. Their entries in the other arrays are placeholders. */
  absences: Absence[] = [];
  /** The column index of an operation that is impossible by itself, or `absent`. */
  contradiction: number = absent;
  /** Whether the log contains an operation that the engine does not support. */
  hasForeign = false;
  readonly #table = new IntTable();

  /** Resets the log for the column range from `from` to `to`. `initial` is the code of the initial value. */
  reset({ called }: GroupedColumns, from: number, to: number, initial: number): void {
    const expected = to - from;
    if (expected > this.returned.length) this.#grow(expected);
    this.called = called.subarray(from, to);
    this.from = from;
    this.size = 0;
    this.absences = [];
    this.contradiction = absent;
    this.hasForeign = false;
    // Size the table of values for half of the operations, because about half of them write a value.
    this.#table.clear(expected / 2 + 1);
    if (this.codes.length < expected / 2) this.codes = cellsOf(expected);
    this.values = 0;
    this.numberOf(initial);
  }

  /** Adds the next operations, up to index `to`. */
  add(operations: GroupedColumns, to: number): void {
    const { kind: kinds, observed, produced, returned } = operations;
    for (let index = this.from + this.size; index < to; index++) {
      const kind = kinds[index] as number;
      const at = this.size++;
      if (kind >= Kind.dropped) {
        if (kind > Kind.dropped) this.#addUnusual(operations, index, kind);
        this.returned[at] = never;
        this.observed[at] = absent;
        this.produced[at] = absent;
        continue;
      }
      const seen = observed[index] as number;
      const left = produced[index] as number;
      this.returned[at] = kind === Kind.info ? never : (returned[index] as number);
      this.observed[at] = seen === noValue ? absent : this.numberOf(seen);
      this.produced[at] = kind === Kind.observer || left === noValue ? absent : this.numberOf(left);
    }
  }

  /** Returns the number that identifies the value with this code. Assigns a new number if the code is new. */
  numberOf(code: number): number {
    const number = this.#table.numberOf(code);
    if (number === this.values) this.addValue(code);
    return number;
  }

  /**
   * Assigns a new number to a value, even if the value already has a number. This lets the engine treat an unobserved
   * write of a duplicate value as unique. `numberOf` keeps returning the original number.
   */
  addValue(code: number): number {
    if (this.values === this.codes.length) this.codes = larger(this.codes, this.values * 2 + 16);
    this.codes[this.values] = code;
    return this.values++;
  }

  /** Undoes `addValue`, so that duplicate values share one number again. */
  mergeDuplicates(): void {
    const named = this.#table.size;
    if (this.values === named) return;
    for (let operation = 0; operation < this.size; operation++) {
      const value = this.produced[operation] as number;
      if (value >= named) this.produced[operation] = this.numberOf(this.codes[value] as number);
    }
    this.values = named;
  }

  #addUnusual({ observed, returned }: GroupedColumns, index: number, kind: number): void {
    if (kind === Kind.absence) {
      const value = this.numberOf(observed[index] as number);
      this.absences.push({ operation: index - this.from, value, returned: returned[index] as number });
    } else if (kind === Kind.foreign) this.hasForeign = true;
    else if (this.contradiction === absent) this.contradiction = index;
  }

  #grow(expected: number): void {
    this.returned = cellsOf(expected);
    this.observed = cellsOf(expected);
    this.produced = cellsOf(expected);
  }
}
