/**
 * Reads list-append transactions into columns. Each read of a list is compared with the longest read of the same key.
 * Most reads are a prefix of the longest read, and for those only the length is stored.
 */
import type { Value, Operation } from '../../../history/operation.ts';
import { isList, sameValue, showValue } from '../../../history/value.ts';
import type { EventColumns } from '../../../intake/event-columns.ts';
import { missing } from '../../graph/dependency-graph.ts';
import { replay, type Positions } from '../known-history.ts';
import { TransactionReader } from '../transaction-reader.ts';

/** A read that is neither a prefix nor an extension of the longest read of its key. */
export interface Fork {
  readonly part: number;
  readonly list: readonly Value[];
  /** The length of the prefix that this read shares with the longest read. */
  readonly shared: number;
}

const empty: readonly Value[] = [];

/**
 * Encodes the length of a repeated read, whose result follows from the transaction's own earlier reads and appends.
 * Such a read adds no dependency. To mark it, its length is stored as a number below `missing`, whereas other reads
 * store their length directly.
 */
const repeated = (length: number): number => missing - 1 - length;

/**
 * Decodes the stored length of a read. Returns `missing` if the result is unknown or diverges from the longest read
 * (see `Fork`).
 */
export const lengthOf = (value: number): number => (value < missing ? missing - 1 - value : value);

export class ListTransactions extends TransactionReader {
  /** The longest read of each key. Every other read of the key is either a prefix of this list or a fork. */
  readonly #longest: (readonly Value[])[] = [];
  readonly forks: Fork[] = [];
  /** Reads that contradict earlier micro-operations of the same transaction. */
  readonly contradictions: number[] = [];
  /** For each key, the last transaction that accessed the key. */
  readonly #touchedBy: number[] = [];
  /** For each key, the length of the list when the transaction in `#touchedBy` last read it, or `missing`. */
  readonly #known: number[] = [];
  /** For each key, the number of appends that the transaction in `#touchedBy` has made since its last read. */
  readonly #own: number[] = [];

  constructor() {
    super({ part: 'append', single: 'append' });
  }

  longestOf(key: number): readonly Value[] {
    return this.#longest[key] ?? empty;
  }

  protected override wrote(transaction: number, part: number): void {
    const key = this.columns.key.cells[part] as number;
    if (this.#touchedBy[key] !== transaction) this.#touch(transaction, key, missing);
    (this.#own[key] as number)++;
  }

  protected override read(transaction: number, part: number, result: Value | undefined): boolean {
    const list = result === null ? empty : result;
    if (list === undefined || !isList(list)) {
      this.markUnsupported(transaction, `a read that returns ${showValue(list ?? null)}`);
      return false;
    }
    const key = this.columns.key.cells[part] as number;
    const isShared = this.#compare(key, part, list);
    const isKnown = this.#touchedBy[key] === transaction;
    const isRepeated = isKnown && this.#isExpected(part, key, list);
    if (isKnown && !isRepeated) this.contradictions.push(part);
    this.#touch(transaction, key, list.length);
    if (isShared) this.columns.value.cells[part] = isRepeated ? repeated(list.length) : list.length;
    return isShared && result !== null;
  }

  protected override valueOf(read: number): Value {
    const { key, value } = this.columns;
    return this.longestOf(key.cells[read] as number).slice(0, lengthOf(value.cells[read] as number));
  }

  #touch(transaction: number, key: number, length: number): void {
    this.#touchedBy[key] = transaction;
    this.#known[key] = length;
    this.#own[key] = 0;
  }

  /** Compares a read with the longest read of the same key. Returns false if the read is a fork. */
  #compare(key: number, part: number, list: readonly Value[]): boolean {
    const longest = this.longestOf(key);
    const common = Math.min(longest.length, list.length);
    let shared = 0;
    while (shared < common && isSameElement(longest[shared] as Value, list[shared] as Value)) shared++;
    if (shared < common) this.forks.push({ part, list, shared });
    else if (list.length > longest.length) this.#longest[key] = list;
    return shared === common;
  }

  /**
   * Whether a read is consistent with its own transaction: it must equal the previous read of the key plus the
   * transaction's appends since then.
   */
  #isExpected(part: number, key: number, list: readonly Value[]): boolean {
    const { columns } = this;
    const own = this.#own[key] as number;
    const known = this.#known[key] as number;
    if (known < 0 ? list.length < own : list.length !== known + own) return false;
    let write = part;
    for (let index = list.length - 1; index >= list.length - own; index--) {
      do write--;
      while (columns.key.cells[write] !== key || columns.isWrite.cells[write] === 0);
      if (columns.values.codeOf(list[index] as Value) !== columns.value.cells[write]) return false;
    }
    return true;
  }
}

const isSameElement = (one: Value, other: Value): boolean => one === other || sameValue(one, other);

export interface ListHistory {
  readonly lists: ListTransactions;
  readonly positions: Positions;
  /** Returns the operation of a transaction. */
  readonly operation: (transaction: number) => Operation;
}

/** Builds a list history from streamed events. `lists` must already have read the events of `columns`. */
export const streamedLists = (lists: ListTransactions, columns: EventColumns): ListHistory => ({
  lists,
  positions: { called: columns.called, returned: columns.returned },
  operation: (transaction) => columns.operation(transaction),
});

/** Builds a list history from operations, which must be ordered by invocation. */
export function buildListHistory(operations: readonly Operation[]): ListHistory {
  const lists = new ListTransactions();
  const positions = replay(operations, lists);
  return { lists, positions, operation: (transaction) => operations[transaction]! };
}

/**
 * Restricts a history to the given transactions, which keep their numbers. They must share no key with the other
 * transactions.
 */
export function restrictLists(history: ListHistory, transactions: Int32Array): ListHistory {
  const isJudged = new Uint8Array(history.lists.columns.size);
  for (const one of transactions) isJudged[one] = 1;
  return { ...history, positions: { ...history.positions, isJudged } };
}
