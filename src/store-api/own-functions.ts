/** Calls the functions that users define for their own service: its operations, and the `read` of each invariant. */
import type { Json } from '../core/json.ts';
import { readInvariant } from '../core/service-functions.ts';
import type { RequestBody, ResponseBody } from '../protocol/wire.ts';
import type { StoreClient, StoreDefinition } from './definition.ts';
import { httpFailure } from './failures.ts';

export type OwnFunctions<C extends StoreClient> = Pick<StoreDefinition<C>, 'operations' | 'invariants'>;

export const listOwnFunctions = ({ operations, invariants }: OwnFunctions<never>): readonly string[] =>
  invariants === undefined ? [] : [...Object.keys(operations ?? {}), readInvariant];

/**
 * Calls the operation or the invariant's `read` that a request names. The request's `key` is the id for an operation,
 * and the invariant's name for a read.
 */
export async function callOwnFunction<C extends StoreClient>(
  { operations, invariants }: OwnFunctions<C>,
  client: C,
  { type, key, value }: RequestBody,
): Promise<ResponseBody> {
  const result =
    type === readInvariant
      ? await invariants?.[key as string]?.read(client)
      : await operations?.[type]?.call(client, value as never, key as string);
  const failure = httpFailure(result);
  if (failure !== null) throw new Error(failure);
  return { type: `${type}_ok`, result: toJson(result, type === readInvariant) };
}

/**
 * Converts a value to JSON. With `isExact`, it rejects a bigint, Map or Set, because the conversion would alter them.
 * An invariant's `check` would then receive a different value from the one that `read` returned, and could report a
 * false positive.
 */
function toJson(value: unknown, isExact: boolean): Json {
  const replace = (_: string, part: unknown): unknown => {
    if (isExact && (typeof part === 'bigint' || part instanceof Map || part instanceof Set))
      throw new TypeError('read must return JSON, which has no bigint, Map or Set');
    return typeof part === 'bigint' ? String(part) : part;
  };
  return JSON.parse(JSON.stringify(value, replace) ?? 'null') as Json;
}
