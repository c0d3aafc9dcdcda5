/** Spanner's messages and log entries, and the assignment of keys and transactions to shards. */
import type { Json } from '../../src/core/json.ts';
import { type Operation, keysOf } from '../shared/key-value-machine.ts';

export interface SpannerTypes {
  readonly message: ShardRequest | Prepared | Committed | ReadReply;
  /** All durable state is in the shards' Raft logs. */
  readonly record: never;
  readonly timer: 'tick' | 'commit-wait';
}

export type ShardId = 0 | 1 | 2;

export const shardIds: readonly ShardId[] = [0, 1, 2];

/** Nanoseconds on the wall clock. */
export type Timestamp = number;

/**
 * A transaction ID. Each coordinator shard issues increasing IDs, and an ID modulo the number of shards gives that
 * shard.
 */
export type TransactionId = number;

/** Keys with their values. A key that does not exist is omitted. */
export type Values = readonly (readonly [key: string, value: Json])[];

/** Locks a transaction's keys on one shard. */
export interface Prepare {
  readonly type: 'prepare';
  readonly id: TransactionId;
  readonly operation: Operation;
}

/**
 * Applies a transaction's writes on one shard and releases its locks. In the coordinator shard's log, this entry is
 * also the commit decision.
 */
export interface Commit {
  readonly type: 'commit';
  readonly id: TransactionId;
  readonly timestamp: Timestamp;
  readonly writes: Values;
  /** The transaction's shards other than the coordinator. */
  readonly participants: readonly ShardId[];
  /** The coordinator's transactions below this ID have finished on all shards, so their decisions can be discarded. */
  readonly finishedBelow: TransactionId;
}

/**
 * An entry of a shard's log. A `mark` entry raises the shard's high-water mark (shard.ts) to a read's timestamp, so
 * that later transactions prepare above it.
 */
export type Command = Prepare | Commit | { readonly type: 'mark'; readonly timestamp: Timestamp };

export interface ReadAt {
  readonly type: 'read-at';
  /**
   * Identifies the read attempt. It is unique across nodes and incarnations, and a retry at a later timestamp gets a
   * new ID.
   */
  readonly id: string;
  readonly timestamp: Timestamp;
  readonly keys: readonly string[];
}

/** A request to the leader of `shard`. Its sender retransmits it until the reply arrives. */
export type ShardRequest = (Prepare | Commit | ReadAt) & { readonly shard: ShardId };

export interface Prepared {
  readonly type: 'prepared';
  readonly id: TransactionId;
  readonly shard: ShardId;
  /** The prepare timestamp: a lower bound for the commit timestamp. */
  readonly timestamp: Timestamp;
  readonly values: Values;
}

export interface Committed {
  readonly type: 'committed';
  readonly id: TransactionId;
  readonly shard: ShardId;
}

export type ReadReply =
  | { readonly type: 'read-result'; readonly id: string; readonly shard: ShardId; readonly values: Values }
  /** The shard has discarded versions that the read may need. The read can be retried at the timestamp `mark`. */
  | { readonly type: 'read-too-old'; readonly id: string; readonly mark: Timestamp };

/** Returns the shard of a key, from the sum of its character codes. This spreads consecutively numbered keys evenly. */
export function shardOf(key: string): ShardId {
  let sum = 0;
  for (let index = 0; index < key.length; index++) sum += key.charCodeAt(index);
  return (sum % shardIds.length) as ShardId;
}

/** Returns the shards of these keys, in ascending order. */
export const shardsOf = (keys: readonly string[]): ShardId[] =>
  shardIds.filter((shard) => keys.some((key) => shardOf(key) === shard));

/** Returns the distinct keys that belong to the shard. */
export const keysOn = (shard: ShardId, keys: readonly string[]): readonly string[] =>
  keys.filter((key, index) => shardOf(key) === shard && keys.indexOf(key) === index);

export const coordinatorOf = (id: TransactionId): ShardId => (id % shardIds.length) as ShardId;

export const writtenKeysOf = (operation: Operation): readonly string[] =>
  operation.type === 'txn' ? operation.parts.filter(([f]) => f !== 'read').map(([, key]) => key) : keysOf(operation);

export const formatTimestamp = (timestamp: Timestamp): string => `${(timestamp / 1e6).toFixed(1)} ms`;
