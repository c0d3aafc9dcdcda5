/**
 * Stores transactions in columns. A transaction is a sequence of micro-operations (reads and writes), which the code
 * calls parts. The columns also link the writes to each key, and the transactions of each process. Transactions are
 * numbered in invocation order. A million transactions take about 100 MB.
 */
import type { Value } from '../../history/operation.ts';
import { ByteColumn, IntColumn } from '../../intake/columns.ts';
import { IntTable } from '../../intake/int-table.ts';
import { ValueCodes } from '../../intake/value-codes.ts';
import { missing } from '../graph/dependency-graph.ts';

export const Outcome = {
  /** The transaction never completed, or its result is indeterminate. */
  unknown: 0,
  ok: 1,
  /** The transaction is known not to have committed. */
  failed: 2,
} as const;

export class TransactionColumns {
  /** The index of each transaction's first micro-operation. */
  readonly firstPart: IntColumn = new IntColumn();
  readonly outcome: ByteColumn = new ByteColumn();
  /** For each transaction, the previous transaction of its process. */
  readonly previous: IntColumn = new IntColumn();
  /** For each micro-operation, the index of its key in `keys`. */
  readonly key: IntColumn = new IntColumn();
  /** 1 for each micro-operation that is a write. */
  readonly isWrite: ByteColumn = new ByteColumn();
  /** For a write, the code of its value. For a read, each subclass of `TransactionReader` decides what to store. */
  readonly value: IntColumn = new IntColumn();
  /** The transaction that each micro-operation belongs to. */
  readonly owner: IntColumn = new IntColumn();
  /** For each write, the previous write to the same key. */
  readonly earlier: IntColumn = new IntColumn();
  /** For each write, the next write of the same transaction to the same key, or `missing`. */
  readonly later: IntColumn = new IntColumn();
  /** All keys, in order of first use. */
  readonly keys: Value[] = [];
  /** The last write to each key. */
  readonly lastWrite: number[] = [];
  readonly values: ValueDictionary = new ValueDictionary();
  readonly #keyCodes = new ValueCodes();
  readonly #keyNumbers = new IntTable();
  readonly #lastOf = new Map<number, number>();

  /** Number of transactions. */
  get size(): number {
    return this.firstPart.length;
  }

  /** Adds an empty transaction. */
  start(process: number): void {
    const transaction = this.firstPart.length;
    this.firstPart.push(this.key.length);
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
    if (earlier >= (this.firstPart.cells[this.size - 1] as number)) this.later.cells[earlier] = part;
  }

  #addPart(key: number, isWrite: 0 | 1, value: number): void {
    this.key.push(key);
    this.isWrite.push(isWrite);
    this.value.push(value);
    this.owner.push(this.size - 1);
    this.earlier.push(missing);
    this.later.push(missing);
  }

  /** Returns the index just past the last micro-operation of a transaction. */
  endOf(transaction: number): number {
    return transaction + 1 < this.size ? (this.firstPart.cells[transaction + 1] as number) : this.key.length;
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

  /** Returns the key index of each micro-operation of a transaction. */
  keysOf(transaction: number): readonly number[] {
    return [...this.key.cells.subarray(this.firstPart.cells[transaction], this.endOf(transaction))];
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

/** Encodes values as 32-bit codes, and decodes them again. */
class ValueDictionary {
  readonly #codes = new ValueCodes();
  /** The value of each code. Integers that serve as their own code are not stored. */
  readonly #values = new Map<number, Value>();

  /** Returns the code of a value. Only equal values share a code. */
  codeOf(value: Value): number {
    const code = this.#codes.codeOf(value);
    const isItsCode = (typeof value === 'number' || typeof value === 'bigint') && Number(value) === code;
    if (!isItsCode && !this.#values.has(code)) this.#values.set(code, value);
    return code;
  }

  /** Returns the first value that was encoded as this code. */
  valueOf(code: number): Value {
    const value = this.#values.get(code);
    return value === undefined ? code : value;
  }
}

/** The widest range of codes for which `WriteTable` uses an array instead of a hash map. */
const maxDenseRange = 2 ** 16;

/** Maps value codes to their writes, for one key at a time. A narrow range of codes uses an array instead of a hash map. */
export class WriteTable {
  #dense = new Int32Array(64).fill(missing);
  #sparse: Map<number, number> | undefined;
  #lowest = 0;

  /** Prepares the table for a key whose codes lie in the given range. */
  reset(lowest: number, highest: number): void {
    this.#lowest = lowest;
    const span = highest - lowest + 1;
    this.#sparse = span > maxDenseRange ? new Map() : undefined;
    if (span <= maxDenseRange && span > this.#dense.length) this.#dense = new Int32Array(2 * span).fill(missing);
  }

  get(code: number): number {
    if (this.#sparse !== undefined) return this.#sparse.get(code) ?? missing;
    const index = code - this.#lowest;
    return index >= 0 && index < this.#dense.length ? (this.#dense[index] as number) : missing;
  }

  /** Maps a code to a write. The caller must set every entry back to `missing` before moving on to the next key. */
  set(code: number, write: number): void {
    if (this.#sparse === undefined) this.#dense[code - this.#lowest] = write;
    else this.#sparse.set(code, write);
  }
}

export interface KeyGroup {
  /** The group's only key, or a list of the group's keys in order of first use. */
  readonly key: Value;
  /** The transaction numbers, in ascending order. */
  readonly transactions: Int32Array;
}

/**
 * Splits transactions into groups that share no key, and can therefore be checked separately. The groups are ordered by
 * their first transaction.
 */
export function groupByKeys(columns: TransactionColumns): readonly KeyGroup[] {
  const { size, firstPart, key, keys } = columns;
  // Allocate one extra slot, so that the array is not empty for a history without keys.
  const parents = new Int32Array(keys.length + 1).map((_, number) => number);
  for (let one = 0; one < size; one++) {
    const first = firstPart.cells[one]!;
    const end = columns.endOf(one);
    for (let part = first + 1; part < end; part++)
      parents[findRoot(parents, key.cells[part]!)] = findRoot(parents, key.cells[first]!);
  }
  // A transaction without micro-operations can join any group, so it joins the group of key 0.
  const root = (one: number): number =>
    findRoot(parents, firstPart.cells[one]! < columns.endOf(one) ? key.cells[firstPart.cells[one]!]! : 0);
  // For each union-find root, the 1-based number of its group.
  const numbers = new Int32Array(keys.length + 1);
  const partOf = new Int32Array(size);
  const counts: number[] = [];
  for (let one = 0; one < size; one++) {
    const part = (numbers[root(one)] ||= counts.push(0)) - 1;
    partOf[one] = part;
    counts[part]!++;
  }
  const drafts = counts.map((count) => ({ keys: [] as Value[], transactions: new Int32Array(count), filled: 0 }));
  for (const [number, value] of keys.entries()) drafts[numbers[findRoot(parents, number)]! - 1]?.keys.push(value);
  for (let one = 0; one < size; one++) {
    const draft = drafts[partOf[one]!]!;
    draft.transactions[draft.filled++] = one;
  }
  return drafts.map((draft) => ({
    key: draft.keys.length === 1 ? draft.keys[0]! : draft.keys,
    transactions: draft.transactions,
  }));
}

/** Union-find (Tarjan 1975), with path halving. */
function findRoot(parents: Int32Array, key: number): number {
  let one = key;
  while (parents[one] !== one) one = parents[one] = parents[parents[one]!]!;
  return one;
}

/** Splits an order of all transactions into one order per group. */
export function splitOrder(order: readonly number[], parts: readonly KeyGroup[]): readonly (readonly number[])[] {
  const partOf = new Map<number, number>();
  for (const [part, { transactions }] of parts.entries()) for (const one of transactions) partOf.set(one, part);
  const found = parts.map((): number[] => []);
  for (const one of order) found[partOf.get(one)!]!.push(one);
  return found;
}
