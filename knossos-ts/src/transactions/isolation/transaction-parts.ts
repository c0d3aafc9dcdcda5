/** Splits transactions into groups that share no key, and can therefore be checked separately. */
import type { Value } from '../../history/operation.ts';
import type { TransactionColumns } from './transaction-columns.ts';

export interface TransactionPart {
  /** The group's key, or a list of its keys in order of first use. */
  readonly key: Value;
  /** The transaction numbers, in ascending order. */
  readonly transactions: Int32Array;
}

/** Returns the groups, ordered by their first transaction. */
export function partsOfTransactions(columns: TransactionColumns): readonly TransactionPart[] {
  const { size, begin, key, keys } = columns;
  // The extra slot serves histories without keys.
  const parents = new Int32Array(keys.length + 1).map((_, number) => number);
  for (let one = 0; one < size; one++) {
    const first = begin.cells[one]!;
    const end = columns.endOf(one);
    for (let part = first + 1; part < end; part++)
      parents[rootOf(parents, key.cells[part]!)] = rootOf(parents, key.cells[first]!);
  }
  // An empty transaction can join any group.
  const root = (one: number): number =>
    rootOf(parents, begin.cells[one]! < columns.endOf(one) ? key.cells[begin.cells[one]!]! : 0);
  // The 1-based group number of each root.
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

/** Splits an order of all transactions into one order per group. */
export function inParts(order: readonly number[], parts: readonly TransactionPart[]): readonly (readonly number[])[] {
  const partOf = new Map<number, number>();
  for (const [part, { transactions }] of parts.entries()) for (const one of transactions) partOf.set(one, part);
  const found = parts.map((): number[] => []);
  for (const one of order) found[partOf.get(one)!]!.push(one);
  return found;
}
