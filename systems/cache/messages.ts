/** The messages between the three roles, the records of the database, and the placement of keys. */
import type { NodeId } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import type { Now } from '../../src/core/time.ts';
import type { Effects, ProtocolTypes, RequestId } from '../../src/protocol/protocol.ts';

/**
 * Identifies a web server's request. It is unique across restarts, so that a late reply cannot be matched to another
 * request.
 */
export interface Ticket {
  readonly incarnation: number;
  readonly id: RequestId;
}

/** A key and its version, which is the number of committed writes to the key. */
export interface KeyVersion {
  readonly key: string;
  readonly version: number;
}

/** The content of a key. `value` is absent if the key does not exist, a result that is cached too. */
export interface Content {
  readonly value?: Json;
}

export type ToCache =
  | { readonly type: 'get'; readonly ticket: Ticket; readonly key: string }
  | { readonly type: 'set'; readonly key: string; readonly content: Content; readonly token: string }
  | { readonly type: 'delete'; readonly keys: readonly KeyVersion[] };

export interface Update {
  readonly type: 'update';
  readonly ticket: Ticket;
  readonly key: string;
  readonly value: Json;
  /**
   * The sender's oldest open request. The sender no longer waits for earlier requests, so the database may drop their
   * deduplication state.
   */
  readonly oldest: RequestId;
}

export type ToDatabase =
  | { readonly type: 'select'; readonly ticket: Ticket; readonly key: string }
  | Update
  | { readonly type: 'deleted'; readonly keys: readonly KeyVersion[] };

export type ToWebServer =
  | { readonly type: 'hit'; readonly ticket: Ticket; readonly content: Content }
  /** `token` is null if another reader holds the lease. */
  | { readonly type: 'miss'; readonly ticket: Ticket; readonly token: string | null }
  | { readonly type: 'selected'; readonly ticket: Ticket; readonly content: Content }
  | { readonly type: 'updated'; readonly ticket: Ticket };

export interface Row extends KeyVersion {
  readonly value: Json;
  /** The highest version whose delete the cache has confirmed. */
  readonly invalidated: number;
}

/** The database's deduplication state for one web server: the committed writes that the server may still retransmit. */
export interface Writer {
  readonly node: NodeId;
  readonly incarnation: number;
  readonly oldest: RequestId;
  readonly writes: readonly (KeyVersion & { readonly id: RequestId })[];
}

/**
 * A record in the database's log. A commit puts the row and the writer in one record, so that it is atomic. A
 * checkpoint has a separate record for each row and each writer.
 */
export interface LogRecord {
  readonly row?: Row;
  readonly writer?: Writer;
}

export interface CacheTypes extends ProtocolTypes {
  readonly message: ToCache | ToDatabase | ToWebServer;
  readonly record: LogRecord;
  readonly timer: 'invalidate' | `request ${RequestId}`;
}

/**
 * The context of one step of a node. Unlike `effects.send`, its `send` can also deliver to the other roles on the same
 * node.
 */
export interface Step {
  readonly now: Now;
  readonly effects: Effects<CacheTypes>;
  send(to: NodeId, message: CacheTypes['message']): void;
}

/** The first node is the database. */
export const databaseOf = (nodes: readonly NodeId[]): NodeId => nodes[0] as NodeId;

/** Returns the cache node for a key, chosen by hash. Every node except the first is a cache. */
export function cacheOf(key: string, nodes: readonly NodeId[]): NodeId {
  let hash = 0;
  for (let index = 0; index < key.length; index++) hash = (Math.imul(hash, 31) + key.charCodeAt(index)) >>> 0;
  return nodes[1 + (hash % (nodes.length - 1))] as NodeId;
}
