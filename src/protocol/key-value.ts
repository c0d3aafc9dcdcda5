/**
 * The messages of a key-value store: how a call is encoded as a request and how the reply is interpreted. The
 * operations are those of Maelstrom's lin-kv (doc/workloads.md). An error that reveals the key's state (codes 20, 21
 * and 22) counts as a result, not as a failure. The harness adds three operations: `delete` removes a key whether or
 * not it exists, `insert` writes a key that does not exist yet, and `txn` runs several operations atomically.
 */
import { invariant } from '../core/errors.ts';
import type { Json } from '../core/json.ts';
import type { Call } from './client.ts';
import { classifyCode, codes } from './outcomes.ts';
import type { OperationError } from './outcomes.ts';
import type { RequestBody, ResponseBody } from './wire.ts';

/**
 * Returns the request for a call. The `value` of a cas is `[from, to]`; if `from` is null, the cas creates the key. A
 * txn has no key, and its `value` is the list of its parts.
 */
export function requestOf({ f, key, value }: Call): RequestBody {
  if (f === 'read' || f === 'delete') return { type: f, key };
  if (f === 'txn') return { type: f, txn: value };
  if (f !== 'cas') return { type: f, key, value };
  invariant(Array.isArray(value) && value.length === 2, () => `cas takes [from, to], not ${JSON.stringify(value)}`);
  const [from = null, to = null] = value as readonly Json[];
  return { type: f, key, from, to, ...(from === null ? { create_if_not_exists: true } : {}) };
}

/** Whether the call is a read, a scan or a transaction without writes. */
export const isReadOnly = ({ f, value }: Call): boolean =>
  f === 'read' ||
  f === 'scan' ||
  (f === 'txn' &&
    Array.isArray(value) &&
    value.every((part) => Array.isArray(part) && !['w', 'append', 'write'].includes(part[0] as string)));

export type Answer =
  /** The operation happened, with this result. */
  | { readonly type: 'ok'; readonly value: Json }
  /** This attempt had no effect and never will. */
  | { readonly type: 'definite'; readonly error: OperationError }
  | { readonly type: 'indefinite'; readonly error: OperationError };

/** Interprets the reply to an attempt. After an unrecognized reply, the attempt stays in doubt. */
export function answerOf(call: Call, body: ResponseBody): Answer {
  if (body.type !== 'error') return parseResult(call, body);
  const code = typeof body['code'] === 'number' ? body['code'] : null;
  const error = { code, text: typeof body['text'] === 'string' ? body['text'] : JSON.stringify(body) };
  const kind = code === null ? 'indefinite' : classifyCode(code);
  if (kind !== 'observation') return { type: kind, error };
  const value = parseObservation(call.f, code, body['current']);
  return value === undefined ? { type: 'indefinite', error } : { type: 'ok', value };
}

function parseResult({ f, value }: Call, body: ResponseBody): Answer {
  const results = {
    read: body['value'],
    scan: body['value'],
    elements: body['value'],
    // An increment has no result. If it returned its amount, that could be mistaken for the new count.
    increment: null,
    count: body['value'],
    dequeue: body['value'],
    drain: body['value'],
    send: body['value'],
    poll: body['value'],
    acquire: body['value'],
    release: body['value'],
    putKeys: body['value'],
    deleteKey: body['value'],
    readRevision: body['value'],
    watchKeys: body['value'],
    cas: { swapped: true },
    insert: { inserted: true },
    txn: committedResult(body['txn']),
  };
  const result = f in results ? results[f as keyof typeof results] : value;
  if (body.type === `${f}_ok` && result !== undefined) return { type: 'ok', value: result };
  return { type: 'indefinite', error: { code: null, text: `Unexpected reply to ${f}: ${JSON.stringify(body)}` } };
}

const committedResult = (txn: Json | undefined): Json | undefined =>
  txn === undefined ? undefined : { committed: true, parts: txn };

function parseObservation(f: string, code: number | null, current: Json | undefined): Json | undefined {
  if (code === codes.keyDoesNotExist && f === 'read') return null;
  if (code === codes.keyDoesNotExist && f === 'cas') return { swapped: false, current: null };
  const refused = refusals.find((refusal) => refusal.f === f && refusal.code === code)?.refused;
  if (refused === undefined) return undefined;
  return current === undefined ? refused : { ...refused, current };
}

/**
 * The error codes that count as results, by function. They mean that the key's state made the store refuse the
 * operation.
 */
const refusals: readonly { readonly f: string; readonly code: number; readonly refused: Record<string, Json> }[] = [
  { f: 'cas', code: codes.preconditionFailed, refused: { swapped: false } },
  { f: 'insert', code: codes.keyAlreadyExists, refused: { inserted: false } },
  { f: 'txn', code: codes.preconditionFailed, refused: { committed: false } },
];
