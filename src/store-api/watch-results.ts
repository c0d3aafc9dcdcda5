/** Validates the results of the watch workload's client functions, so that a client's mistake is no violation. */
import { type Json, isObject } from '../core/json.ts';
import type { KeyDeletion, WatchEvent, WatchResponse } from '../protocol/watches.ts';

function reject(f: string, expected: string, result: unknown): never {
  const text = JSON.stringify(result, (_, part: unknown) => (typeof part === 'bigint' ? `${part}` : part));
  throw new TypeError(`${f} must return ${expected}; got ${text?.slice(0, 300)}`);
}

/** Many libraries return a 64-bit integer as a string or a bigint. */
function toInteger(given: unknown): number | undefined {
  const number =
    typeof given === 'bigint' || (typeof given === 'string' && /^\d+$/.test(given)) ? Number(given) : given;
  return Number.isSafeInteger(number) ? (number as number) : undefined;
}

export const validateRevision = (f: string, result: unknown): number =>
  toInteger(result) ?? reject(f, 'a revision, which is an integer', result);

export function validateDeletion(result: unknown): KeyDeletion {
  const { revision: given, deleted } = isObject(result) ? result : ({} as Record<string, Json>);
  const revision = toInteger(given);
  if (revision !== undefined && typeof deleted === 'boolean') return { revision, deleted };
  return reject('deleteKey', '{ revision, deleted }, an integer and a boolean', result);
}

function validateEvent(event: unknown): WatchEvent {
  const fields = isObject(event) ? event : {};
  const { name } = fields;
  const revision = toInteger(fields['revision']);
  const value = fields['value'] === null ? null : toInteger(fields['value']);
  if (revision !== undefined && typeof name === 'string' && value !== undefined) return { revision, name, value };
  return reject('watchKeys', 'events as { revision, name, value }, with the value null for a delete', event);
}

function validateResponse(response: unknown): WatchResponse {
  const fields = isObject(response) ? response : {};
  const { events } = fields;
  const progress = toInteger(fields['progress']);
  const compacted = toInteger(fields['compacted']);
  if ([events ?? undefined, progress, compacted].filter((field) => field !== undefined).length === 1) {
    if (Array.isArray(events)) return { events: events.map(validateEvent) };
    if (progress !== undefined) return { progress };
    if (compacted !== undefined) return { compacted };
  }
  return reject('watchKeys', 'responses with exactly one of the fields events, progress and compacted', response);
}

export function validateResponses(result: unknown): readonly WatchResponse[] {
  const responses = Array.isArray(result) ? result.map(validateResponse) : reject('watchKeys', 'a list', result);
  const end = responses.findIndex((response) => 'compacted' in response);
  return end === -1 ? responses : responses.slice(0, end + 1);
}
