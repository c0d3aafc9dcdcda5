/** The commands of the workload `commands` for etcd. Each is a request, named by its path in etcd's JSON gateway. */
import type { Etcd3 } from 'etcd3';
import type { Json } from '../../../../src/core/json.ts';
import { Redirect, Refused } from '../../../../src/store-api/failures.ts';

/**
 * The fields of a request. Keys and values are texts in which each character stands for one byte. `<x*N>` is N times the
 * letter x, and `<revision-N>` or `<revision+N>` is relative to the current revision.
 */
export type Body = { readonly [field: string]: Json };

export type RequestType =
  | `kv/${'put' | 'deleterange' | 'txn' | 'compaction'}`
  | `lease/${'grant' | 'revoke'}`
  | `auth/${'user' | 'role'}/${'add' | 'delete' | 'grant' | 'revoke'}`;

export type EtcdCommand = { readonly type: RequestType; readonly body: Body };

/** A command of the workload `races`. */
export type RacingRequest = { readonly type: 'kv/put' | 'kv/deleterange' | 'kv/txn' | 'kv/range'; readonly body: Body };

export const senders: { readonly [Type in RequestType]: (connection: Etcd3, body: never) => Promise<unknown> } = {
  'kv/put': ({ kv }, body) => kv.put(body),
  'kv/deleterange': ({ kv }, body) => kv.deleteRange(body),
  'kv/txn': ({ kv }, body) => kv.txn(body),
  'kv/compaction': ({ kv }, body) => kv.compact(body),
  'lease/grant': ({ leaseClient }, body) => leaseClient.leaseGrant(body),
  'lease/revoke': ({ leaseClient }, body) => leaseClient.leaseRevoke(body),
  'auth/user/add': ({ auth }, body) => auth.userAdd(body),
  'auth/user/delete': ({ auth }, body) => auth.userDelete(body),
  'auth/user/grant': ({ auth }, body) => auth.userGrantRole(body),
  'auth/user/revoke': ({ auth }, body) => auth.userRevokeRole(body),
  'auth/role/add': ({ auth }, body) => auth.roleAdd(body),
  'auth/role/delete': ({ auth }, body) => auth.roleDelete(body),
  'auth/role/grant': ({ auth }, body) => auth.roleGrantPermission(body),
  'auth/role/revoke': ({ auth }, body) => auth.roleRevokePermission(body),
};

/** The gRPC statuses with which etcd rejects a request. After any other error, the request may still take effect. */
const rejections = /\b(?:INVALID_ARGUMENT|OUT_OF_RANGE|NOT_FOUND|FAILED_PRECONDITION|ALREADY_EXISTS)\b/;

export function classify(error: Error): never {
  if (error.message.includes('No connection established')) throw new Redirect(error.message);
  throw rejections.test(error.message) ? new Refused(error.message.replace(/.*etcdserver: /, '')) : error;
}

/** Says how to write the bytes and the revisions of a request. */
export interface Encoding {
  readonly bytes: (bytes: Buffer) => unknown;
  readonly revision: (offset: number) => unknown;
}

const byteFields: ReadonlySet<string> = new Set(['key', 'range_end', 'value']);

/** Replaces the keys, the values and the placeholders in a request. */
export function encodeBody(value: Json, encoding: Encoding, field = ''): unknown {
  if (Array.isArray(value)) return value.map((item: Json) => encodeBody(item, encoding));
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, encodeBody(item, encoding, name)]));
  if (typeof value !== 'string') return value;
  const length = /^<x\*(\d+)>$/.exec(value)?.[1];
  if (byteFields.has(field))
    return encoding.bytes(length === undefined ? Buffer.from(value, 'latin1') : Buffer.alloc(Number(length), 'x'));
  const offset = /^<revision([+-]\d+)>$/.exec(value)?.[1];
  return offset === undefined ? value : encoding.revision(Number(offset));
}

export const hasRevision = (body: Body): boolean => JSON.stringify(body).includes('<revision');

/** A transaction can lose one comparison or one request. */
export const simplify = ({ type, body }: EtcdCommand): readonly EtcdCommand[] =>
  Object.entries(body).flatMap(([field, parts]) =>
    Array.isArray(parts)
      ? parts.map((_, index) => ({ type, body: { ...body, [field]: (parts as Json[]).toSpliced(index, 1) } }))
      : [],
  );
