/** The messages and disk records of Multi-Paxos. Slots are the positions of the log, counted from 1. */
import type { ProtocolTypes } from '../../src/protocol/protocol.ts';
import type { Command, SnapshotItem } from '../shared/key-value-machine.ts';
import type { Chunk } from '../shared/state-transfer.ts';

/**
 * The pair (round, node), written as one decimal number: with up to nine nodes, 43 is round 4 of n3. No two nodes can
 * use the same ballot, and 0 is lower than every ballot.
 */
export type Ballot = number;

/**
 * A client's request as the value of a slot. By its unique `id`, the node that received the request recognizes the
 * value and answers the client.
 */
export interface RequestValue {
  readonly id: string;
  readonly command: Command | { readonly kind: 'read'; readonly key: string };
}

/** The value of a slot. Null is a no-op. */
export type Value = RequestValue | null;

export interface Proposal {
  readonly slot: number;
  readonly ballot: Ballot;
  readonly value: Value;
}

/** The state machine after applying all slots up to `slot`. */
export interface Snapshot {
  readonly slot: number;
  readonly items: readonly SnapshotItem[];
}

/** Phase 1a, for `slot` and all later slots. */
export interface Prepare {
  readonly type: 'prepare';
  readonly ballot: Ballot;
  readonly slot: number;
}

/** Phase 1b. Reports the acceptor's latest accepted proposal, if any, for each slot that the prepare covers. */
export interface PromiseReply {
  readonly type: 'promise';
  readonly ballot: Ballot;
  readonly accepted: readonly Proposal[];
}

/** Phase 2a, for consecutive slots from `slot` on. Without values, it is a heartbeat. */
export interface Accept {
  readonly type: 'accept';
  readonly ballot: Ballot;
  readonly slot: number;
  readonly values: readonly Value[];
  /** All slots up to this one are chosen. */
  readonly chosen: number;
}

/** Phase 2b, for `count` slots from `slot` on. */
export interface Accepted {
  readonly type: 'accepted';
  readonly ballot: Ballot;
  readonly slot: number;
  readonly count: number;
}

/** The reply to a prepare or accept whose ballot is below the acceptor's promise. */
export interface Rejected {
  readonly type: 'rejected';
  readonly promised: Ballot;
}

/** Requests the chosen values from `slot` on. `resume` is the position in a partly received snapshot. */
export interface Fetch {
  readonly type: 'fetch';
  readonly slot: number;
  readonly resume?: { readonly slot: number; readonly offset: number };
}

/** The chosen values of consecutive slots from `slot` on. The sender has applied all slots up to `applied`. */
export interface Chosen {
  readonly type: 'chosen';
  readonly slot: number;
  readonly values: readonly Value[];
  readonly applied: number;
}

/** A part of the snapshot up to `slot`. */
export interface SnapshotChunk extends Chunk<SnapshotItem> {
  readonly type: 'snapshot';
  readonly slot: number;
}

export type PaxosMessage = Prepare | PromiseReply | Accept | Accepted | Rejected | Fetch | Chosen | SnapshotChunk;

export type PaxosRecord =
  | { readonly kind: 'promise'; readonly ballot: Ballot }
  | { readonly kind: 'accept'; readonly proposal: Proposal }
  | { readonly kind: 'snapshot'; readonly snapshot: Snapshot };

export interface PaxosTypes extends ProtocolTypes {
  readonly message: PaxosMessage;
  readonly record: PaxosRecord;
  readonly timer: 'election' | 'heartbeat' | 'ballot';
}
