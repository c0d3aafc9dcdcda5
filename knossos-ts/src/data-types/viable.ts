/**
 * Lookahead pruning for sets. Without it, a search tries all orders of concurrent operations until a later read rules
 * them out.
 */
import type { Operation, Value } from '../history/operation.ts';
import { valueKey } from '../history/value.ts';
import type { Lookahead } from './data-type.ts';

/**
 * In a set without removals, each state contains the result of every smaller read and is contained in the result of
 * every larger read. Returns undefined if the history has removals or no reads.
 */
export function setLookahead(
  operations: readonly Operation[],
  seenBy: (read: Operation) => readonly Value[],
): Lookahead<readonly Value[]> | undefined {
  if (operations.some(({ f }) => f === 'remove')) return undefined;
  const bySize = new Map<number, readonly Value[]>();
  for (const read of operations)
    if (read.f === 'read' && read.type === 'ok') bySize.set(seenBy(read).length, seenBy(read));
  const chain = [...bySize.values()].toSorted((one, other) => one.length - other.length);
  if (chain.length === 0) return undefined;
  const sets = chain.map((members) => new Set(members.map(valueKey)));
  const isViable = (members: readonly Value[]): boolean => {
    let above = chain.findIndex(({ length }) => length >= members.length);
    if (above === -1) above = chain.length;
    const larger = sets[above];
    if (larger !== undefined && !members.every((member) => larger.has(valueKey(member)))) return false;
    const smaller = chain[above - 1];
    if (smaller === undefined) return true;
    const mine = new Set(members.map(valueKey));
    return smaller.every((member) => mine.has(valueKey(member)));
  };
  return { isViable };
}
