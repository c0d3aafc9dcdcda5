import type { NodeId } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import { parseParts, parseTransactionPart } from '../../src/protocol/transactions.ts';
import { errorBody, type ErrorBody, type RequestBody } from '../../src/protocol/wire.ts';
import type { Command, Operation } from './messages.ts';
import type { RaftNode, ChangeType } from './node.ts';

/** A validated request. */
export type ParsedRequest =
  | Command
  | { readonly kind: 'read'; readonly key: string; readonly after: number }
  | { readonly kind: 'transfer'; readonly to: NodeId }
  | { readonly kind: 'change'; readonly type: ChangeType; readonly server: NodeId };

/**
 * Validates a request. Clients use Maelstrom's lin-kv operations and transactions; writes, cas and transactions must
 * name a session from `open_session`. Operators use `transfer`, `add_server` and `remove_server`.
 */
export function parseRequest(
  { nodes, settings, stateMachine }: RaftNode,
  body: RequestBody,
): ParsedRequest | ErrorBody {
  const { type } = body;
  switch (type) {
    case 'open_session':
      return { kind: 'open-session' };
    case 'read':
    case 'write':
    case 'cas':
      return parseOperation(type, body);
    case 'txn': {
      const parts = parseParts(body['txn'], parseTransactionPart);
      if (parts === null) return malformed(type, 'a list of [read|append|write, key, ...]');
      const early = settings.bugs.has('read-before-log') ? { early: stateMachine.dryRun(parts) } : {};
      return withSession(body, { type, parts, ...early });
    }
    case 'transfer': {
      const to = nodes.find((name) => name === body['to']);
      return to === undefined ? malformed(type, 'a node to transfer to') : { kind: 'transfer', to };
    }
    case 'add_server':
    case 'remove_server': {
      const server = nodes.find((name) => name === body['node']);
      return server === undefined ? malformed(type, 'a node') : { kind: 'change', type, server };
    }
    default:
      return errorBody(
        codes.notSupported,
        `raft does not support ${type}. Supported: read, write, cas, txn, open_session, transfer, add_server, remove_server`,
      );
  }
}

function parseOperation(type: 'read' | 'write' | 'cas', body: RequestBody): ParsedRequest | ErrorBody {
  const { key, value, from, to, after } = body;
  if (typeof key !== 'string') return malformed(type, 'a string key');
  if (type === 'read') return { kind: 'read', key, after: isCount(after) ? after : 0 };
  if (type === 'write')
    return value === undefined ? malformed(type, 'a value') : withSession(body, { type, key, value });
  if (from === undefined || to === undefined) return malformed(type, 'from and to');
  const creates = body['create_if_not_exists'] === true ? ({ creates: true } as const) : {};
  return withSession(body, { type, key, from, to, ...creates });
}

function withSession({ type, session, sequence }: RequestBody, operation: Operation): Command | ErrorBody {
  if (!isCount(session) || !isCount(sequence)) return malformed(type, 'positive integers for session and sequence');
  return { kind: 'operation', session, sequence, operation };
}

const isCount = (value: Json | undefined): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 1;

const malformed = (type: string, need: string): ErrorBody => errorBody(codes.malformedRequest, `${type} needs ${need}`);
