import type { NodeId } from '../../src/core/ids.ts';
import type { ErrorBody, RequestBody } from '../../src/protocol/wire.ts';
import { type SessionRequest, checkSupported, malformed, parseSessionRequest } from '../shared/requests.ts';
import type { ChangeType } from './node.ts';

/** A validated request. */
type ParsedRequest =
  | SessionRequest
  | { readonly kind: 'transfer'; readonly to: NodeId }
  | { readonly kind: 'change'; readonly type: ChangeType; readonly server: NodeId };

const types = ['read', 'write', 'cas', 'delete', 'txn', 'open_session', 'transfer', 'add_server', 'remove_server'];

/** Validates the request of a client, or of an operator: `transfer`, `add_server` or `remove_server`. */
export function parseRequest(nodes: readonly NodeId[], body: RequestBody): ParsedRequest | ErrorBody {
  const { type } = body;
  if (type === 'transfer') {
    const to = nodes.find((name) => name === body['to']);
    return to === undefined ? malformed(type, 'a node to transfer to') : { kind: 'transfer', to };
  }
  if (type === 'add_server' || type === 'remove_server') {
    const server = nodes.find((name) => name === body['node']);
    return server === undefined ? malformed(type, 'a node') : { kind: 'change', type, server };
  }
  return checkSupported('raft', body, types) ?? parseSessionRequest(body);
}
