/**
 * Splits a history into parts that can be checked separately. Linearizability is local (Herlihy & Wing 1990), so keys
 * that no operation connects are independent. Keys that are connected, directly or transitively, form one part
 * (union-find, Tarjan 1975).
 */
import type { Operation, Value } from '../history/operation.ts';
import { valueKey, type ValueKey } from '../history/value.ts';
import type { DataType } from './data-type.ts';

export interface Part {
  /** The key, or the list of connected keys in the order of their first operation. */
  readonly key: Value;
  readonly operations: readonly Operation[];
}

export const partsOf = (dataType: DataType<unknown>, operation: Operation): readonly Value[] =>
  dataType.partsOf?.(operation) ?? [operation.key];

/** Returns the independent parts, ordered by their first operation. */
export function partition(dataType: DataType<unknown>, operations: readonly Operation[]): Part[] {
  const [first] = operations;
  if (first !== undefined && dataType.partsOf === undefined && operations.every(({ key }) => key === first.key))
    return [{ key: first.key, operations }];
  const ties = new Ties();
  for (const operation of operations) ties.tie(partsOf(dataType, operation));
  const parts = new Map<ValueKey, { keys: Map<ValueKey, Value>; operations: Operation[] }>();
  for (const operation of operations) {
    const keys = partsOf(dataType, operation);
    const root = ties.rootOf(valueKey(keys[0] ?? null));
    const part = parts.get(root) ?? { keys: new Map<ValueKey, Value>(), operations: [] };
    parts.set(root, part);
    part.operations.push(operation);
    for (const key of keys) part.keys.set(valueKey(key), key);
  }
  return [...parts.values()].map(({ keys, operations: some }) => {
    const all = [...keys.values()];
    return { key: all.length === 1 ? (all[0] ?? null) : all, operations: some };
  });
}

/** Union-find over keys. */
export class Ties {
  readonly #parents = new Map<ValueKey, ValueKey>();

  tie(values: readonly Value[]): void {
    const [first = null, ...others] = values;
    const root = this.rootOf(valueKey(first));
    for (const other of others) this.#parents.set(this.rootOf(valueKey(other)), root);
  }

  rootOf(name: ValueKey): ValueKey {
    let root = name;
    for (
      let parent = this.#parents.get(root);
      parent !== undefined && parent !== root;
      parent = this.#parents.get(root)
    ) {
      root = parent;
    }
    if (root !== name || !this.#parents.has(name)) this.#parents.set(name, root);
    return root;
  }
}
