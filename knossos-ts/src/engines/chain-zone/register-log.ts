/**
 * The operations of one register in the form that the engine uses: positions, and values numbered from 0 within the
 * key. One log is reused for key after key, so a thousand keys allocate no more than the largest one. Operation 0 of
 * the log is the first one of the register in the columns, and so on without gaps. Operations without a constraint are
 * included as operations that never returned, observed nothing and wrote nothing.
 */
import { cellsOf, larger } from '../../intake/columns.ts';
import { IntTable } from '../../intake/int-table.ts';
import { noValue } from '../../intake/value-codes.ts';
import type { Grouped } from './grouped.ts';
import { Kind } from './register-columns.ts';

/** After every position: the return of an operation with an unknown outcome. */
export const never: number = 2 ** 31 - 1;
/** Before every position: the write of the initial value. */
export const before: number = -1;
/** Instead of a value or an operation. */
export const absent: number = -1;

export class RegisterLog {
  /** The number of operations. */
  size = 0;
  /** The index of operation 0 in the columns. */
  from = 0;
  /** The number of values. */
  values = 0;
  /** The number of the initial value. */
  readonly initial: number = 0;
  called: Int32Array = new Int32Array(0);
  returned: Int32Array = new Int32Array(0);
  /** The value that the operation observed, or `absent`. */
  observed: Int32Array = new Int32Array(0);
  /** The value that the operation wrote, or `absent`. */
  produced: Int32Array = new Int32Array(0);
  /** The code of each value, if it came from the columns. */
  codes: Int32Array = new Int32Array(0);
  /** The indices of operations that observed any value except a particular one. */
  absences: number[] = [];
  /** The index of an operation that is impossible regardless of the others; or `absent`. */
  contradiction: number = absent;
  /** There is an operation that the engine does not support. */
  hasForeign = false;
  readonly #table = new IntTable();

  /** Starts the log for the operations of the columns from `from` to `to`. `initial`: the code of the initial value. */
  begin({ called }: Grouped, from: number, to: number, initial: number): void {
    const expected = to - from;
    if (expected > this.returned.length) this.#grow(expected);
    this.called = called.subarray(from, to);
    this.from = from;
    this.size = 0;
    this.absences = [];
    this.contradiction = absent;
    this.hasForeign = false;
    // About half of the operations write a value.
    this.#table.clear(expected / 2 + 1);
    if (this.codes.length < expected / 2) this.codes = cellsOf(expected);
    this.values = 0;
    this.numberOf(initial);
  }

  /** Adds the next operations, up to index `to`. */
  add(operations: Grouped, to: number): void {
    const { kind: kinds, observed, produced, returned } = operations;
    for (let place = this.from + this.size; place < to; place++) {
      const kind = kinds[place] as number;
      const at = this.size++;
      if (kind >= Kind.dropped) {
        if (kind > Kind.dropped) this.#addUnusual(place, kind);
        this.returned[at] = never;
        this.observed[at] = absent;
        this.produced[at] = absent;
        continue;
      }
      const [met, left] = [observed[place] as number, produced[place] as number];
      this.returned[at] = kind === Kind.info ? never : (returned[place] as number);
      this.observed[at] = met === noValue ? absent : this.numberOf(met);
      this.produced[at] = kind === Kind.observer || left === noValue ? absent : this.numberOf(left);
    }
  }

  /** The number of the value with this code. Creates one if necessary. */
  numberOf(code: number): number {
    const number = this.#table.numberOf(code);
    if (number === this.values) this.addValue(code);
    return number;
  }

  /** Adds a value that nobody observed, and returns its number. `numberOf` does not find it. */
  addValue(code: number): number {
    if (this.values === this.codes.length) this.codes = larger(this.codes, this.values * 2 + 16);
    this.codes[this.values] = code;
    return this.values++;
  }

  /** Gives repeated values the same number again, after `addValue` told them apart. */
  reunite(): void {
    const named = this.#table.size;
    if (this.values === named) return;
    for (let operation = 0; operation < this.size; operation++) {
      const value = this.produced[operation] as number;
      if (value >= named) this.produced[operation] = this.numberOf(this.codes[value] as number);
    }
    this.values = named;
  }

  #addUnusual(place: number, kind: number): void {
    if (kind === Kind.absence) this.absences.push(place);
    else if (kind === Kind.foreign) this.hasForeign = true;
    else if (this.contradiction === absent) this.contradiction = place;
  }

  #grow(expected: number): void {
    this.returned = cellsOf(expected);
    this.observed = cellsOf(expected);
    this.produced = cellsOf(expected);
  }
}
