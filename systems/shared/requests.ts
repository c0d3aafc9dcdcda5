/**
 * Validates client requests. For an invalid request, the parsers return the error body to reply with. Use `isError` to
 * check their result.
 */
import type { Json } from '../../src/core/json.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import { parseParts, parseTransactionPart } from '../../src/protocol/transactions.ts';
import { type ErrorBody, type RequestBody, errorBody } from '../../src/protocol/wire.ts';
import type { Command, Operation } from './key-value-machine.ts';
import type { RegisterUpdate } from './register.ts';

export type RegisterRequest = { readonly type: 'read'; readonly key: string } | RegisterUpdate;

/**
 * A request from `sessionClient`. The `after` of a read is the client's session token: the read must reflect the log up
 * to at least that position. It is 0 if the client has no token.
 */
export type SessionRequest = Command | { readonly kind: 'read'; readonly key: string; readonly after: number };

export const isError = (parsed: object): parsed is ErrorBody => 'type' in parsed && parsed.type === 'error';

export const malformed = (type: string, need: string): ErrorBody =>
  errorBody(codes.malformedRequest, `${type} needs ${need}`);

/** Returns an error unless the request has one of the supported types. */
export const checkSupported = (system: string, { type }: RequestBody, types: readonly string[]): ErrorBody | null =>
  types.includes(type)
    ? null
    : errorBody(codes.notSupported, `${system} does not support ${type}. Supported: ${types.join(', ')}`);

/** Parses a request whose type is `read`, `write` or `cas`. */
export function parseRegisterRequest(body: RequestBody): RegisterRequest | ErrorBody {
  const { type, key, value, from, to } = body;
  if (typeof key !== 'string') return malformed(type, 'a string key');
  if (type === 'read') return { type, key };
  if (type === 'write') return value === undefined ? malformed(type, 'a value') : { type, key, value };
  if (from === undefined || to === undefined) return malformed(type, 'from and to');
  return { type: 'cas', key, from, to, ...(body['create_if_not_exists'] === true ? { creates: true } : {}) };
}

/** Parses a request whose type is `open_session`, `read`, `write`, `cas`, `delete` or `txn`. */
export function parseSessionRequest(body: RequestBody): SessionRequest | ErrorBody {
  const { type, after, session, sequence } = body;
  if (type === 'open_session') return { kind: 'open-session' };
  const operation =
    type === 'txn' ? parseTransaction(body) : type === 'delete' ? parseDelete(body) : parseRegisterRequest(body);
  if (isError(operation)) return operation;
  if (operation.type === 'read') return { kind: 'read', key: operation.key, after: isCount(after) ? after : 0 };
  if (!isCount(session) || !isCount(sequence)) return malformed(type, 'positive integers for session and sequence');
  return { kind: 'operation', session, sequence, operation };
}

const parseDelete = ({ type, key }: RequestBody): Operation | ErrorBody =>
  typeof key === 'string' ? { type: 'delete', key } : malformed(type, 'a string key');

/** Parses a request whose type is `txn`. */
export function parseTransaction({ type, txn }: RequestBody): Operation | ErrorBody {
  const parts = parseParts(txn, parseTransactionPart);
  return parts === null ? malformed(type, 'a list of [read|append|write, key, ...]') : { type: 'txn', parts };
}

const isCount = (value: Json | undefined): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 1;
