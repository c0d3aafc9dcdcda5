/**
 * Finds acknowledged appends that vanished. Serializability allows that, because such a transaction can be
 * ordered after all reads.
 */
import { showKey, showValue } from '../../../history/value.ts';
import { count, pluralize } from '../../../wording.ts';
import type { LostAppends } from '../../analysis.ts';
import { missing, never } from '../../graph/dependency-graph.ts';
import type { KnownHistory } from '../known-history.ts';
import type { ListHistory } from './list-transactions.ts';
import type { ListVersions } from './list-versions.ts';

const maxShown = 5;

/** Returns the acknowledged appends that no read shows, although a read of their key started afterward. */
export function findLostAppends(
  { lists: { columns }, operation }: ListHistory,
  { isOk, until }: KnownHistory,
  { order: { parts, position, agreed, isAmbiguous } }: ListVersions,
): LostAppends | undefined {
  const key = columns.key.cells;
  const owner = columns.owner.cells;
  const isWrite = columns.isWrite.cells;
  const lastReader = new Int32Array(columns.keys.length).fill(missing);
  for (let part = 0; part < parts; part++)
    if (isWrite[part] === 0 && isOk[owner[part]!] === 1) lastReader[key[part]!] = owner[part]!;
  const lost: number[] = [];
  for (let part = 0; part < parts; part++) {
    const number = key[part]!;
    // Positions refer to the longest read, so they say nothing about a key whose reads diverge.
    const isUnread = position[part] === 0 && agreed[number] === never && isAmbiguous[number] === 0;
    if (isWrite[part] === 1 && isUnread && lastReader[number]! >= until[owner[part]!]!) lost.push(part);
  }
  if (lost.length === 0) return undefined;
  const operations = [...new Set(lost.map((part) => owner[part]!))].map((one) => operation(one).id);
  const show = (part: number): string =>
    `${showValue(columns.values.valueOf(columns.value.cells[part]!))} to key ${showKey(columns.keys[key[part]!] ?? null)} (#${operation(owner[part]!).id})`;
  const more = lost.length > maxShown ? ` and ${count(lost.length - maxShown)} more` : '';
  const sentence = `Lost commits: no read shows ${pluralize(lost.length, 'acknowledged append')} of ${pluralize(operations.length, 'transaction')}: ${lost.slice(0, maxShown).map(show).join(', ')}${more}. Later reads of the same keys succeeded, so the store lost these writes or served stale reads. Serializability allows that, but strict serializability does not.`;
  return { count: lost.length, operations, sentence };
}
