/**
 * Transactions over lists and registers. `["append", key, element]` appends to a list, `["write", key, value]` replaces
 * the value, and `["read", key, null]` reads either. Each part sees the effects of the earlier parts.
 */
import type { Json } from '../core/json.ts';
import { codes } from './outcomes.ts';
import { type ResponseBody, errorBody } from './wire.ts';

export type TransactionPart = readonly [f: 'read' | 'append' | 'write', key: string, value: Json];

/**
 * The result of executing a transaction. `changed` holds the new values by key, and is empty if the transaction was
 * rejected.
 */
export interface TransactionEffect {
  readonly changed: ReadonlyMap<string, Json>;
  readonly answer: ResponseBody;
}

/** Parses a read, append or write. Returns null for anything else. */
export function parseTransactionPart(part: Json): TransactionPart | null {
  if (!Array.isArray(part)) return null;
  const [f, key, value] = part as readonly Json[];
  if (typeof key !== 'string') return null;
  if (f === 'read') return [f, key, null];
  return (f === 'append' || f === 'write') && value !== undefined ? [f, key, value] : null;
}

/** Parses the parts of a `txn` request with `read`. Returns null if any part is invalid. */
export function parseParts<P>(txn: Json | undefined, read: (part: Json) => P | null): readonly P[] | null {
  if (!Array.isArray(txn)) return null;
  const parts = txn.map((part: Json) => read(part));
  return parts.every((part) => part !== null) ? parts : null;
}

/**
 * Executes a transaction. `getValue` returns a key's value before the transaction, or null if the key does not exist.
 */
export function executeTransaction(
  parts: readonly TransactionPart[],
  getValue: (key: string) => Json,
): TransactionEffect {
  const changed = new Map<string, Json>();
  const done: Json[] = [];
  for (const [f, key, value] of parts) {
    const current = changed.has(key) ? (changed.get(key) as Json) : getValue(key);
    done.push([f, key, f === 'read' ? current : value]);
    if (f === 'write') changed.set(key, value);
    if (f !== 'append') continue;
    if (current !== null && !Array.isArray(current))
      return { changed: new Map(), answer: errorBody(codes.preconditionFailed, `Key ${key} does not hold a list`) };
    changed.set(key, [...((current ?? []) as readonly Json[]), value]);
  }
  return { changed, answer: { type: 'txn_ok', txn: done } };
}
