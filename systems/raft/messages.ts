/**
 * Raft's messages and disk records (Ongaro & Ousterhout 2014, figure 2; dissertation, 9.6 for pre-vote). Log indexes
 * start at 1. The empty log has index 0 and term 0.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Command as ClientCommand, SnapshotItem as KeyValueItem } from '../shared/key-value-machine.ts';
import type { Chunk } from '../shared/state-transfer.ts';

export interface RaftDialect {
  readonly message: RaftMessage;
  readonly record: RaftRecord;
  readonly timer: 'election' | 'heartbeat' | 'reads';
}

export type RaftMessage =
  | PreVote
  | PreVoteReply
  | Vote
  | VoteReply
  | Append
  | AppendReply
  | Outdated
  | InstallSnapshot
  | SnapshotReply
  | TimeoutNow;

/** Asks whether the sender could win an election for `term`. It does not change any node's term. */
export interface PreVote {
  readonly type: 'pre-vote';
  /** The term in which the sender would campaign: its current term plus one. */
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

export interface PreVoteReply {
  readonly type: 'pre-vote-reply';
  /** The voter's own term. */
  readonly term: number;
  /** The `term` of the request. */
  readonly proposed: number;
  readonly granted: boolean;
}

/** The paper's RequestVote RPC. */
export interface Vote {
  readonly type: 'vote';
  readonly term: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /**
   * Set during a leadership transfer. Voters then grant the vote even if they have an active leader (dissertation,
   * 4.2.3).
   */
  readonly transfer?: true;
}

export interface VoteReply {
  readonly type: 'vote-reply';
  readonly term: number;
  readonly granted: boolean;
}

/**
 * The paper's AppendEntries RPC. Without entries, it serves as a heartbeat, as a probe for the last matching index and
 * as a ReadIndex round, often all at once.
 */
export interface Append {
  readonly type: 'append';
  readonly term: number;
  readonly previousIndex: number;
  readonly previousTerm: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
  /** The leader's latest heartbeat round. Followers echo it to confirm the leadership for ReadIndex. */
  readonly round: number;
}

export type AppendReply = Accepted | Rejected;

export interface Accepted {
  readonly type: 'append-reply';
  readonly term: number;
  readonly round: number;
  readonly accepted: true;
  /** The follower's log matches the leader's up to this index. */
  readonly match: number;
}

export interface Rejected {
  readonly type: 'append-reply';
  readonly term: number;
  readonly round: number;
  readonly accepted: false;
  /** The `previousIndex` of the request, which lets the leader detect stale rejections. */
  readonly previousIndex: number;
  /**
   * `conflictTerm` is the term of the follower's entry at `previousIndex`, and `conflictIndex` is the first index of
   * that term. If the follower has no such entry, `conflictTerm` is null and `conflictIndex` is the index after its
   * last entry.
   */
  readonly conflictTerm: number | null;
  readonly conflictIndex: number;
}

/**
 * Rejects an append or snapshot from an earlier term. An `append-reply` cannot serve this purpose: if the sender has
 * been re-elected since, it could mistake the reply for a confirmation of a heartbeat round in its new term.
 */
export interface Outdated {
  readonly type: 'outdated';
  readonly term: number;
}

/** One chunk of a snapshot, for a follower that needs entries the leader has compacted (paper, figure 13). */
export interface InstallSnapshot extends Chunk<SnapshotItem> {
  readonly type: 'snapshot';
  readonly term: number;
  readonly round: number;
  /** The index of the last entry that the snapshot covers. It also identifies the snapshot. */
  readonly index: number;
  readonly lastTerm: number;
  readonly members: readonly NodeId[];
}

/** Acknowledges a snapshot chunk. The last chunk is acknowledged by an `append-reply` instead. */
export interface SnapshotReply {
  readonly type: 'snapshot-reply';
  readonly term: number;
  readonly round: number;
  readonly index: number;
  /** The offset of the acknowledged chunk. */
  readonly offset: number;
  /** The number of items received in order. It is less than `offset` if the follower has restarted. */
  readonly received: number;
}

/** Tells the target of a leadership transfer to start an election immediately (dissertation, 3.10). */
export interface TimeoutNow {
  readonly type: 'timeout-now';
  readonly term: number;
}

export interface Entry {
  readonly term: number;
  readonly command: Command;
}

export type Command =
  /** A new leader's first entry. Committing it also commits all earlier entries (dissertation, 6.4). */
  | { readonly kind: 'no-op' }
  /** A new configuration. It takes effect when it is appended, even before it commits (dissertation, 4.1). */
  | { readonly kind: 'members'; readonly members: readonly NodeId[] }
  | ClientCommand
  | ApplicationData;

/** A command or snapshot item of an `Application` (node.ts). Raft does not interpret it. */
interface ApplicationData {
  readonly kind: 'application';
  readonly data: object;
}

export type SnapshotItem = KeyValueItem | ApplicationData;

/** The state machine and the configuration as of `index`. */
export interface Snapshot {
  readonly index: number;
  /** The term of the entry at `index`. */
  readonly term: number;
  readonly members: readonly NodeId[];
  readonly items: readonly SnapshotItem[];
}

/**
 * The records that a node replays in order after a restart. A `state` record replaces the previous one. An `entries`
 * record replaces the log from index `from` onward. A snapshot is always the first record, because `compact` rewrites
 * the whole disk.
 */
export type RaftRecord =
  | { readonly kind: 'snapshot'; readonly snapshot: Snapshot }
  | { readonly kind: 'state'; readonly term: number; readonly vote: NodeId | null }
  | { readonly kind: 'entries'; readonly from: number; readonly entries: readonly Entry[] };
