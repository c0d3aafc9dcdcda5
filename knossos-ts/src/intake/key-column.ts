/** Stores the key of each operation as a small number, and groups the operations by key. */
import type { Value } from '../history/operation.ts';
import { cellsOf, IntColumn } from './columns.ts';
import { IntTable, none } from './int-table.ts';
import { ValueCodes } from './value-codes.ts';

/**
 * Operations grouped by key, in invocation order. The operations of key k are `members[starts[k]]` up to, but
 * excluding, `members[starts[k + 1]]`.
 */
export interface Partition {
  readonly starts: Int32Array;
  /** Undefined if there is only one key. All operations then belong to that key. */
  readonly members: Int32Array | undefined;
  /** The index of each operation in `members`. Empty if there is only one key, or if `withIndices` was false. */
  readonly indices: Int32Array;
}

export class KeyColumn {
  /** The distinct keys, in order of first invocation. */
  readonly keys: Value[] = [];
  readonly #numbers: IntColumn;
  readonly #codes = new ValueCodes();
  readonly #table = new IntTable();
  #lastKey: Value | undefined;
  #lastNumber = -1;

  constructor(expected?: number) {
    this.#numbers = new IntColumn(expected);
  }

  /** Adds the key of the next operation. */
  push(key: Value): void {
    if (key !== this.#lastKey) {
      this.#lastKey = key;
      this.#lastNumber = this.#table.numberOf(this.#codes.codeOf(key));
      if (this.#lastNumber === this.keys.length) this.keys.push(key);
    }
    if (this.#lastNumber === 0) this.#numbers.pushZero();
    else this.#numbers.push(this.#lastNumber);
  }

  keyOf(operation: number): Value {
    return this.keys[this.#numbers.cells[operation] as number] as Value;
  }

  /** Returns the index of a key in `keys`, or undefined if no operation uses it. */
  numberOf(key: Value): number | undefined {
    const number = this.#table.get(this.#codes.codeOf(key));
    return number === none ? undefined : number;
  }

  /** Groups the operations by key, using a counting sort. */
  partition(withIndices: boolean = true): Partition {
    const { cells: numbers, length } = this.#numbers;
    const starts = new Int32Array(this.keys.length + 1);
    if (this.keys.length < 2) {
      starts[this.keys.length] = length;
      return { starts, members: undefined, indices: new Int32Array(0) };
    }
    for (let operation = 0; operation < length; operation++) {
      const after = (numbers[operation] as number) + 1;
      starts[after] = (starts[after] as number) + 1;
    }
    for (let key = 1; key < starts.length; key++) starts[key] = (starts[key] as number) + (starts[key - 1] as number);
    const next = starts.slice();
    const members = cellsOf(length);
    const indices = withIndices ? cellsOf(length) : new Int32Array(0);
    for (let operation = 0; operation < length; operation++) {
      const number = numbers[operation] as number;
      const index = next[number] as number;
      members[index] = operation;
      if (withIndices) indices[operation] = index;
      next[number] = index + 1;
    }
    return { starts, members, indices };
  }
}
