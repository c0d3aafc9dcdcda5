/**
 * Lookahead pruning for append-only lists: every state of a list is a prefix or an extension of the longest list that
 * was read. Without this, a search tries every order of concurrent appends and learns only at the next read which was
 * possible.
 */
import type { Operation, Value } from '../history/operation.ts';
import { isList, sameValue, valueKey, type ValueKey } from '../history/value.ts';
import { microsOf, type Cell, type Cells, type Micro } from './cells.ts';
import type { Lookahead } from './data-type.ts';

/** The micro-operations of any operation, transactional or not. */
function toMicros(operation: Operation): readonly Micro[] {
  const { f, type, key, input, output } = operation;
  if (f === 'txn') return microsOf(operation);
  if (f === 'append') return [{ f, key, value: input }];
  return f === 'read' ? [{ f: 'r', key, value: type === 'ok' ? output : undefined }] : [];
}

/** A summary of all reads of one list. */
interface Seen {
  longest: readonly Value[];
  readonly elements: Set<ValueKey>;
}

/** Summarizes the reads by key. Returns undefined if a transaction overwrites a list, because lists may then shrink. */
function listsSeen(operations: readonly Operation[]): ReadonlyMap<ValueKey, Seen> | undefined {
  const lists = new Map<ValueKey, Seen>();
  for (const operation of operations) {
    for (const { f, key, value } of toMicros(operation)) {
      if (f === 'w') return undefined;
      if (f !== 'r' || !isList(value ?? null)) continue;
      const list = value as readonly Value[];
      const seen = lists.get(valueKey(key)) ?? { longest: [], elements: new Set() };
      lists.set(valueKey(key), seen);
      // A shorter list that is not a prefix of the longest one is rejected because of its order, regardless of its
      // other elements.
      for (const element of list) seen.elements.add(valueKey(element));
      if (list.length > seen.longest.length) seen.longest = list;
    }
  }
  return lists;
}

const isSeen = (lists: ReadonlyMap<ValueKey, Seen>, { key, value = null }: Micro): boolean =>
  lists.get(valueKey(key))?.elements.has(valueKey(value)) === true;

/**
 * Drops indeterminate appends that no read observed. In a legal order no read of that list follows them, so they need
 * not have happened. An indeterminate transaction is dropped if none of its appends was observed.
 */
export function withoutUnseenAppends(operations: readonly Operation[]): readonly Operation[] {
  if (!operations.some(({ type }) => type === 'info')) return operations;
  const lists = listsSeen(operations);
  if (lists === undefined) return operations;
  return operations.filter(
    (operation) =>
      operation.type !== 'info' || toMicros(operation).some((part) => part.f === 'append' && isSeen(lists, part)),
  );
}

export function listLookahead(operations: readonly Operation[]): Lookahead<Cells> | undefined {
  const lists = listsSeen(operations);
  if (lists === undefined) return undefined;
  const longestOf = (key: ValueKey): readonly Value[] => lists.get(key)?.longest ?? [];
  return {
    alike: (operation) => {
      const parts = toMicros(operation);
      if (parts.length === 0 || parts.some((part) => part.f !== 'append' || isSeen(lists, part))) return undefined;
      return `unobserved append to ${valueKey(parts.map(({ key }) => key))}`;
    },
    isViable: (cells) => [...cells].every(([key, { value }]) => agree(value, longestOf(key))),
    simplest: (cells) => {
      const long = [...cells].filter(([key, { value }]) => isList(value) && value.length > longestOf(key).length);
      if (long.length === 0) return cells;
      const simple = new Map<ValueKey, Cell>(cells);
      // Elements after the longest list that was read are never observed.
      for (const [key, cell] of long) simple.set(key, { ...cell, value: [...longestOf(key), null] });
      return simple;
    },
  };
}

/** Whether one list is a prefix of the other. Compares from the end, where lists usually differ. */
function agree(list: Value, longest: readonly Value[]): boolean {
  if (!isList(list)) return false;
  for (let at = Math.min(list.length, longest.length) - 1; at >= 0; at--) {
    if (!sameValue(list[at] as Value, longest[at] as Value)) return false;
  }
  return true;
}
