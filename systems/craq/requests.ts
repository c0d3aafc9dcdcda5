import type { NodeId } from '../../src/core/ids.ts';
import type { ErrorBody, RequestBody } from '../../src/protocol/wire.ts';
import type { RegisterUpdate } from '../shared/register.ts';
import { type SessionRequest, checkSupported, malformed, parseSessionRequest } from '../shared/requests.ts';

/** A write or cas in a client's session. */
export interface SessionUpdate {
  readonly kind: 'operation';
  readonly session: number;
  readonly sequence: number;
  readonly operation: RegisterUpdate;
}

export type ChangeType = 'remove_node' | 'add_node';

type ParsedRequest =
  | Exclude<SessionRequest, { readonly kind: 'operation' }>
  | SessionUpdate
  | { readonly kind: 'change'; readonly type: ChangeType; readonly node: NodeId };

const types = ['read', 'write', 'cas', 'open_session', 'remove_node', 'add_node'];

/** Validates the request of a client, or of an operator: `remove_node` or `add_node`. */
export function parseRequest(nodes: readonly NodeId[], body: RequestBody): ParsedRequest | ErrorBody {
  const { type } = body;
  if (type === 'remove_node' || type === 'add_node') {
    const node = nodes.find((name) => name === body['node']);
    return node === undefined ? malformed(type, 'a node') : { kind: 'change', type, node };
  }
  // CRAQ does not support `txn`, so any operation in a session is a register update.
  return checkSupported('craq', body, types) ?? (parseSessionRequest(body) as ParsedRequest | ErrorBody);
}
