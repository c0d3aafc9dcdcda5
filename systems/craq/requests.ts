import type { Json } from '../../src/core/json.ts';
import type { NodeId } from '../../src/core/ids.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import { errorBody } from '../../src/protocol/wire.ts';
import type { ErrorBody, RequestBody } from '../../src/protocol/wire.ts';

export type Operation = { readonly key: string; readonly session: number; readonly sequence: number } & (
  | { readonly type: 'write'; readonly value: Json }
  /** With `creates`, writes `to` if the key does not exist. */
  | { readonly type: 'cas'; readonly from: Json; readonly to: Json; readonly creates?: true }
);

export type ChangeType = 'remove_node' | 'add_node';

export type ParsedRequest =
  | { readonly kind: 'read'; readonly key: string }
  | { readonly kind: 'open-session' }
  | { readonly kind: 'operation'; readonly operation: Operation }
  | { readonly kind: 'change'; readonly type: ChangeType; readonly node: NodeId };

/**
 * Validates a request. Clients use Maelstrom's lin-kv operations; write and cas must name a session from
 * `open_session`. Operators use `remove_node` and `add_node`.
 */
export function parseRequest(nodes: readonly NodeId[], body: RequestBody): ParsedRequest | ErrorBody {
  const { type, key } = body;
  switch (type) {
    case 'open_session':
      return { kind: 'open-session' };
    case 'read':
      return typeof key === 'string' ? { kind: 'read', key } : malformed(type, 'a string key');
    case 'write':
    case 'cas':
      return parseOperation(type, body);
    case 'remove_node':
    case 'add_node': {
      const node = nodes.find((name) => name === body['node']);
      return node === undefined ? malformed(type, 'a node') : { kind: 'change', type, node };
    }
    default:
      return errorBody(
        codes.notSupported,
        `craq does not support ${type}. Supported: read, write, cas, open_session, remove_node, add_node`,
      );
  }
}

function parseOperation(type: 'write' | 'cas', body: RequestBody): ParsedRequest | ErrorBody {
  const { key, value, from, to, session, sequence } = body;
  if (typeof key !== 'string') return malformed(type, 'a string key');
  if (!isCount(session) || !isCount(sequence)) return malformed(type, 'positive integers for session and sequence');
  const common = { key, session, sequence };
  if (type === 'write')
    return value === undefined
      ? malformed(type, 'a value')
      : { kind: 'operation', operation: { type, value, ...common } };
  if (from === undefined || to === undefined) return malformed(type, 'from and to');
  const creates = body['create_if_not_exists'] === true ? ({ creates: true } as const) : {};
  return { kind: 'operation', operation: { type, from, to, ...creates, ...common } };
}

const isCount = (value: Json | undefined): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 1;

const malformed = (type: string, need: string): ErrorBody => errorBody(codes.malformedRequest, `${type} needs ${need}`);
