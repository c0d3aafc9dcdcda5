/** The messages and log records of primary-backup replication. */
import type { NodeId } from '../../src/core/ids.ts';
import type { ProtocolTypes } from '../../src/protocol/protocol.ts';
import type { Heartbeat } from '../shared/failure-detector.ts';
import type { Command, SnapshotItem } from '../shared/key-value-machine.ts';
import type { Chunk } from '../shared/state-transfer.ts';

/** One configuration of the cluster. No two views have the same number. */
export type View = {
  readonly number: number;
  readonly primary: NodeId;
  /**
   * The nodes that count toward the write quorum, including the primary. Other nodes also replicate the log, but do not
   * count.
   */
  readonly members: readonly NodeId[];
};

/**
 * The value stored in the view service. `latest` and `active` are updated by a single cas, so a superseded view cannot
 * become active.
 */
export type ViewRecord = {
  readonly latest: View;
  /** The last view that was allowed to commit, or null if there has been none. */
  readonly active: View | null;
};

export type Entry =
  | { readonly kind: 'open-session'; readonly session: number }
  | Extract<Command, { readonly kind: 'operation' }>
  /**
   * Used with `replicate=state`: the key values and the client session that result from executing a command on the
   * primary.
   */
  | { readonly kind: 'state'; readonly items: readonly SnapshotItem[] };

/** A full copy of a replica: its state after entry `commit`, followed by the later log entries. */
export interface Snapshot {
  readonly commit: number;
  readonly items: readonly (SnapshotItem | Entry)[];
}

/** With `failover=timeout`: the incarnation of each member of a view. */
export type Incarnations = { readonly [node: string]: number };

/** Asks a node to reject all earlier views, and to describe its log. */
export type Fence = { readonly type: 'fence'; readonly view: number; readonly sequence: number };

export type Append = {
  readonly type: 'append';
  readonly view: number;
  /** Numbers the primary's messages within the view. */
  readonly sequence: number;
  /** The index of the entry just before `entries`. */
  readonly previous: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
  readonly isActive: boolean;
  readonly incarnations?: Incarnations;
};

/** The reply to `fence` and `append`. It is a rejection if `view` is higher than the request's. */
export type Ack = {
  readonly type: 'ack';
  readonly view: number;
  /** The sequence number of the request, or 0 in a rejection. */
  readonly sequence: number;
  /** The view whose primary supplied the sender's log. */
  readonly installed: number;
  readonly length: number;
};

export type Fetch = { readonly type: 'fetch'; readonly view: number; readonly offset: number };

export type SnapshotChunk = {
  readonly type: 'chunk';
  readonly view: number;
  readonly commit: number;
  readonly length: number;
} & Chunk<SnapshotItem | Entry>;

/** A node's heartbeat to the view service. */
export type Status = {
  readonly type: 'status';
  readonly view: number;
  /** Present if the node is the primary of `view`. */
  readonly primary?: { readonly phase: Phase; readonly reachable: readonly NodeId[] };
};

/**
 * The phases that a new primary goes through, in order. In the phase `installed`, it waits for the view to be
 * activated.
 */
export type Phase = 'fencing' | 'fetching' | 'installing' | 'installed' | 'active';

export type Message =
  | Fence
  | Append
  | Ack
  | Fetch
  | SnapshotChunk
  | Status
  /** From the view service to the primary of the latest view. */
  | ({ readonly type: 'appoint' } & ViewRecord)
  | Heartbeat;

export type LogRecord =
  | { readonly kind: 'promise'; readonly view: number }
  | { readonly kind: 'entries'; readonly entries: readonly Entry[]; readonly commit: number }
  | ({ readonly kind: 'snapshot'; readonly installed: number } & Snapshot);

export interface PrimaryBackupTypes extends ProtocolTypes {
  readonly message: Message;
  readonly record: LogRecord;
  readonly timer: 'heartbeat';
}
