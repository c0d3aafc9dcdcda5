/**
 * Stores transactions in columns: their parts (reads and writes) one after the other, the writes of each key as a chain,
 * and the order of each process. Transactions are numbered by invocation. A million of them take about 100 MB.
 */
import type { Value } from '../../history/operation.ts';
import { ByteColumn } from '../../intake/byte-column.ts';
import { IntColumn } from '../../intake/int-column.ts';
import { IntTable } from '../../intake/int-table.ts';
import { ValueCodes } from '../../intake/value-codes.ts';
import { NamedValues } from './named-values.ts';

export const Outcome = {
  /** It never completed, or its completion does not say whether it happened. */
  unknown: 0,
  ok: 1,
  /** It certainly did not happen. */
  failed: 2,
} as const;

/** Marks a missing transaction, part or version. */
export const missing = -1;

export class TransactionColumns {
  /** By transaction: its first part. */
  readonly begin: IntColumn = new IntColumn();
  readonly outcome: ByteColumn = new ByteColumn();
  /** By transaction: the one before it in the same process. */
  readonly previous: IntColumn = new IntColumn();
  /** By part: the number of its key. */
  readonly key: IntColumn = new IntColumn();
  /** By part: 1 for a write. */
  readonly isWrite: ByteColumn = new ByteColumn();
  /** By part: the code of what it wrote; for a read, what the reader of the history makes of it. */
  readonly value: IntColumn = new IntColumn();
  /** By write: its transaction. */
  readonly owner: IntColumn = new IntColumn();
  /** By write: the one before it to the same key. */
  readonly earlier: IntColumn = new IntColumn();
  /** By write: the next one of the same transaction to the same key, or `missing`. */
  readonly later: IntColumn = new IntColumn();
  /** By key. */
  readonly keys: Value[] = [];
  /** By key: the last write. */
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

  /** The part after the last one of a transaction. */
  endOf(transaction: number): number {
    return transaction + 1 < this.size ? (this.begin.cells[transaction + 1] as number) : this.key.length;
  }

  /** The transactions with a part on one of these keys, which are given by number. In ascending order. */
  touching(keys: Iterable<number>): readonly number[] {
    const isWanted = new Uint8Array(this.keys.length);
    for (const key of keys) isWanted[key] = 1;
    const found = new Set<number>();
    for (let part = 0; part < this.key.length; part++)
      if (isWanted[this.key.cells[part] as number] === 1) found.add(this.owner.cells[part] as number);
    return [...found];
  }

  /** The numbers of the keys of its parts. */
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
