/** The semantics of a register: `read`, `write` and `cas`, with the responses of Maelstrom's lin-kv. */
import { type Json, sameJson } from '../../src/core/json.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import { type ResponseBody, errorBody } from '../../src/protocol/wire.ts';

export type RegisterUpdate =
  | { readonly type: 'write'; readonly key: string; readonly value: Json }
  | {
      readonly type: 'cas';
      readonly key: string;
      readonly from: Json;
      readonly to: Json;
      /** If set, the cas writes `to` when the key does not exist. */
      readonly creates?: true;
    };

export interface UpdateResult {
  /** The value to store. Absent if a cas has failed. */
  readonly next?: Json;
  readonly response: ResponseBody;
}

/** Returns the response to a read. `current` is undefined if the key does not exist. */
export const readResponse = (key: string, current: Json | undefined): ResponseBody =>
  current === undefined
    ? errorBody(codes.keyDoesNotExist, `Key ${key} does not exist`)
    : { type: 'read_ok', value: current };

/** Computes the effect of a write or cas. `current` is undefined if the key does not exist. */
export function executeUpdate(update: RegisterUpdate, current: Json | undefined): UpdateResult {
  if (update.type === 'write') return { next: update.value, response: { type: 'write_ok' } };
  const { key, from, to, creates } = update;
  if (current === undefined && creates !== true) return { response: readResponse(key, current) };
  if (current !== undefined && !sameJson(current, from))
    return { response: errorBody(codes.preconditionFailed, `Key ${key} has a different value`, { current }) };
  return { next: to, response: { type: 'cas_ok' } };
}
