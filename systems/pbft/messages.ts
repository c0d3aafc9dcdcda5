/** The messages and durable records of PBFT. Section numbers refer to Castro & Liskov 1999. */
import type { NodeId } from '../../src/core/ids.ts';
import type { ProtocolTypes } from '../../src/protocol/protocol.ts';
import type { RequestBody } from '../../src/protocol/wire.ts';
import type { SnapshotItem } from '../shared/key-value-machine.ts';
import type { Chunk } from '../shared/state-transfer.ts';

export type Signed<T> = T & { readonly signature: number };

/**
 * A certificate: a statement with the signatures of a quorum, keyed by replica. Any replica can verify it, regardless
 * of who relays it.
 */
export type Certified<T> = T & { readonly signatures: { readonly [replica: string]: number } };

export interface Request {
  readonly client: number;
  /** A positive number that grows with each request of the client. */
  readonly timestamp: number;
  readonly operation: RequestBody;
}

export type Phase = 'prepare' | 'commit';

/** A vote, which states that the batch with `digest` is assigned to `sequence` in `view`. */
export interface Vote {
  readonly view: number;
  readonly sequence: number;
  readonly digest: number;
}

/** A vote with its batch. An empty batch is the paper's null request. */
export interface Proposal extends Vote {
  readonly batch: readonly Signed<Request>[];
}

/** Describes the state after executing the batches up to `sequence`. The state consists of `size` items. */
export interface Checkpoint {
  readonly sequence: number;
  readonly digest: number;
  readonly size: number;
}

export interface Snapshot<C extends Checkpoint = Checkpoint> {
  readonly checkpoint: C;
  readonly items: readonly SnapshotItem[];
}

export interface ViewChange {
  readonly type: 'view-change';
  readonly view: number;
  readonly replica: NodeId;
  readonly checkpoint: Certified<Checkpoint>;
  /** The latest prepared certificate of each sequence number after the checkpoint. */
  readonly prepared: readonly Certified<Proposal>[];
}

export interface NewView {
  readonly type: 'new-view';
  readonly view: number;
  readonly viewChanges: readonly Signed<ViewChange>[];
  /** The sequence number of the latest checkpoint in `viewChanges`: the paper's min-s. */
  readonly base: number;
  /** The pre-prepares for the sequence numbers after `base`, without gaps. */
  readonly proposals: readonly Signed<Proposal>[];
}

/** A replica's progress. The recipient retransmits the messages that the sender lacks. */
export interface Status {
  readonly type: 'status';
  readonly view: number;
  readonly isActive: boolean;
  readonly executed: number;
  readonly stable: number;
  /** The view of the latest view-change message that the sender has received from the recipient, or 0. */
  readonly knownViewChange: number;
}

export type PbftMessage =
  | { readonly type: 'forward'; readonly requests: readonly Signed<Request>[] }
  /** The pre-prepare's signature also serves as the primary's prepare vote. */
  | ({ readonly type: 'pre-prepare' } & Signed<Proposal>)
  | { readonly type: Phase; readonly votes: readonly Signed<Vote>[] }
  | { readonly type: 'committed'; readonly certificates: readonly Certified<Proposal>[] }
  | ({ readonly type: 'checkpoint' } & Signed<Checkpoint>)
  | { readonly type: 'stable'; readonly checkpoint: Certified<Checkpoint> }
  | { readonly type: 'fetch'; readonly sequence: number; readonly offset: number }
  | { readonly type: 'state'; readonly checkpoint: Certified<Checkpoint>; readonly chunk: Chunk<SnapshotItem> }
  | Signed<ViewChange>
  | Signed<NewView>
  | Status;

export type MessageOf<Type> = Extract<PbftMessage, { readonly type: Type }>;

export type PbftRecord =
  /** `newView` is null while the view change is in progress, and in view 0. */
  | { readonly kind: 'view'; readonly view: number; readonly newView: Signed<NewView> | null }
  | { readonly kind: 'accepted'; readonly proposal: Signed<Proposal> }
  | { readonly kind: 'prepared' | 'committed'; readonly certificate: Certified<Proposal> }
  | { readonly kind: 'stable'; readonly snapshot: Snapshot<Certified<Checkpoint>> };

export interface PbftTypes extends ProtocolTypes {
  readonly message: PbftMessage;
  readonly record: PbftRecord;
  readonly timer: 'status' | 'view';
}
