/** Splits transactions into parts that share no key, since each part can be judged by itself. */
import type { Value } from '../../history/operation.ts';
import type { TransactionColumns } from './transaction-columns.ts';

export interface TransactionPart {
  /** The key, or all connected keys in the order of their first operation. */
  readonly key: Value;
  /** By number, in ascending order. */
  readonly transactions: Int32Array;
}

/** Ordered by first transaction. */
export function partsOfTransactions(columns: TransactionColumns): readonly TransactionPart[] {
  const { size, begin, key, keys } = columns;
  // One more than keys, in case there are none.
  const parents = new Int32Array(keys.length + 1).map((_, number) => number);
  for (let one = 0; one < size; one++) {
    const first = begin.cells[one]!;
    const end = columns.endOf(one);
    for (let part = first + 1; part < end; part++)
      parents[rootOf(parents, key.cells[part]!)] = rootOf(parents, key.cells[first]!);
  }
  // A transaction without parts belongs anywhere.
  const root = (one: number): number =>
    rootOf(parents, begin.cells[one]! < columns.endOf(one) ? key.cells[begin.cells[one]!]! : 0);
  // By root: the number of its part, from 1.
  const numbers = new Int32Array(keys.length + 1);
  const partOf = new Int32Array(size);
  const counts: number[] = [];
  for (let one = 0; one < size; one++) {
    const part = (numbers[root(one)] ||= counts.push(0)) - 1;
    partOf[one] = part;
    counts[part]!++;
  }
  const drafts = counts.map((count) => ({ keys: [] as Value[], transactions: new Int32Array(count), filled: 0 }));
  for (const [number, value] of keys.entries()) drafts[numbers[rootOf(parents, number)]! - 1]?.keys.push(value);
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
function rootOf(parents: Int32Array, key: number): number {
  let one = key;
  while (parents[one] !== one) one = parents[one] = parents[parents[one]!]!;
  return one;
}

/** Splits an order of all transactions: the part of each, in the order of the parts. */
export function inParts(order: readonly number[], parts: readonly TransactionPart[]): readonly (readonly number[])[] {
  const partOf = new Map<number, number>();
  for (const [part, { transactions }] of parts.entries()) for (const one of transactions) partOf.set(one, part);
  const found = parts.map((): number[] => []);
  for (const one of order) found[partOf.get(one)!]!.push(one);
  return found;
}
