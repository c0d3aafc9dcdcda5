/**
 * Stores transactions in columns: their parts (reads and writes) in sequence, the writes of each key as a linked list,
 * and the order of each process. Transactions are numbered by invocation. A million of them take about 100 MB.
 */
import type { Value } from '../../history/operation.ts';
import { ByteColumn, IntColumn } from '../../intake/columns.ts';
import { IntTable } from '../../intake/int-table.ts';
import { ValueCodes } from '../../intake/value-codes.ts';
import { missing } from './dependency-graph.ts';
import { NamedValues } from './named-values.ts';

export const Outcome = {
  /** The transaction never completed, or its result is indeterminate. */
  unknown: 0,
  ok: 1,
  /** The transaction is known not to have committed. */
  failed: 2,
} as const;

export class TransactionColumns {
  /** The first part of each transaction. */
  readonly begin: IntColumn = new IntColumn();
  readonly outcome: ByteColumn = new ByteColumn();
  /** For each transaction, the previous transaction of its process. */
  readonly previous: IntColumn = new IntColumn();
  /** For each part, the index of its key in `keys`. */
  readonly key: IntColumn = new IntColumn();
  /** 1 for each part that is a write. */
  readonly isWrite: ByteColumn = new ByteColumn();
  /** For a write, the code of its value. For a read, the meaning depends on the `TransactionReader`. */
  readonly value: IntColumn = new IntColumn();
  /** The transaction of each part. */
  readonly owner: IntColumn = new IntColumn();
  /** For each write, the previous write to the same key. */
  readonly earlier: IntColumn = new IntColumn();
  /** For each write, the next write of the same transaction to the same key, or `missing`. */
  readonly later: IntColumn = new IntColumn();
  /** All keys, in order of first use. */
  readonly keys: Value[] = [];
  /** The last write to each key. */
  readonly lastWrite: number[] = [];
  readonly values: NamedValues = new NamedValues();
  readonly #keyCodes = new ValueCodes();
  readonly #keyNumbers = new IntTable();
  readonly #lastOf = new Map<number, number>();

  /** Number of transactions. */
  get size(): number {
    return this.begin.length;
  }

  /** Adds a transaction without parts. */
  start(process: number): void {
    const transaction = this.begin.length;
    this.begin.push(this.key.length);
    this.outcome.push(Outcome.unknown);
    this.previous.push(this.#lastOf.get(process) ?? missing);
    this.#lastOf.set(process, transaction);
  }

  /** Adds a read to the last transaction. */
  addRead(key: Value): void {
    this.#addPart(this.#numberOf(key), 0, missing);
  }

  /** Adds a write to the last transaction. */
  addWrite(key: Value, value: Value): void {
    const number = this.#numberOf(key);
    const part = this.key.length;
    const earlier = this.lastWrite[number] as number;
    this.lastWrite[number] = part;
    this.#addPart(number, 1, this.values.codeOf(value));
    this.earlier.cells[part] = earlier;
    if (earlier >= (this.begin.cells[this.size - 1] as number)) this.later.cells[earlier] = part;
  }

  #addPart(key: number, isWrite: 0 | 1, value: number): void {
    this.key.push(key);
    this.isWrite.push(isWrite);
    this.value.push(value);
    this.owner.push(this.size - 1);
    this.earlier.push(missing);
    this.later.push(missing);
  }

  /** Returns the index just past the last part of a transaction. */
  endOf(transaction: number): number {
    return transaction + 1 < this.size ? (this.begin.cells[transaction + 1] as number) : this.key.length;
  }

  /** Returns the transactions that access any of the given key indices, in ascending order. */
  touching(keys: Iterable<number>): readonly number[] {
    const isWanted = new Uint8Array(this.keys.length);
    for (const key of keys) isWanted[key] = 1;
    const found = new Set<number>();
    for (let part = 0; part < this.key.length; part++)
      if (isWanted[this.key.cells[part] as number] === 1) found.add(this.owner.cells[part] as number);
    return [...found];
  }

  /** Returns the key index of each part of a transaction. */
  keysOf(transaction: number): readonly number[] {
    return [...this.key.cells.subarray(this.begin.cells[transaction], this.endOf(transaction))];
  }

  #numberOf(key: Value): number {
    const number = this.#keyNumbers.numberOf(this.#keyCodes.codeOf(key));
    if (number === this.keys.length) {
      this.keys.push(key);
      this.lastWrite.push(missing);
    }
    return number;
  }
}
