/**
 * CRAQ's messages and disk records. The head orders all writes in a single log, and `seq` is a position in that log,
 * starting at 1. The committed version of a key is thus its newest version at or before the tail's commit point.
 *
 * Fields named `life` hold a node's incarnation number, which identifies replies to requests from before a restart.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import type { ResponseBody } from '../../src/protocol/wire.ts';
import type { SessionItem } from '../shared/sessions.ts';
import type { Chunk } from '../shared/state-transfer.ts';
import type { Configuration } from './configuration.ts';

export interface CraqDialect {
  readonly message: CraqMessage;
  readonly record: CraqRecord;
  readonly timer: 'tick';
}

export type CraqMessage =
  | Renew
  | Grant
  | Announce
  | Update
  | Acknowledge
  | VersionQuery
  | VersionReply
  | Fetch
  | Copy
  | Part;

/** A heartbeat to the configuration manager. It reports the sender's status and requests a lease. */
export interface Renew {
  readonly type: 'renew';
  /** `life` and `number` together identify the request. */
  readonly life: number;
  readonly number: number;
  /** The sender's epoch. The sender will never again act in an older epoch. */
  readonly epoch: number;
  /**
   * For a member of the chain, whether it holds all entries committed in earlier epochs. For a non-member, whether it
   * has caught up.
   */
  readonly isCurrent: boolean;
  /** The sender's successor, if it has been silent for the failure timeout. */
  readonly missing: NodeId | null;
}

/**
 * The reply to `renew`, with a freshly read configuration. It grants a lease if the configuration is active and the
 * recipient is a member.
 */
export interface Grant {
  readonly type: 'grant';
  readonly life: number;
  readonly number: number;
  readonly configuration: Configuration;
}

/** Broadcasts a committed configuration. It does not grant a lease. */
export interface Announce {
  readonly type: 'announce';
  readonly configuration: Configuration;
}

/** Sends the successor the entries starting at `from`. Without entries, it is a heartbeat. */
export interface Update {
  readonly type: 'update';
  readonly epoch: number;
  readonly from: number;
  readonly entries: readonly Entry[];
  /** `last` is the sender's last entry, and `base` is the last entry that it has compacted. */
  readonly last: number;
  readonly base: number;
  /** Whether the sender's log matches the head's and holds all entries committed in earlier epochs. */
  readonly isCurrent: boolean;
  /** The outline of the sender's log, if an acknowledgment requested it. */
  readonly outline: Outline | null;
}

/** Summarizes the sender's uncommitted entries. A sequence number and an epoch together identify an entry. */
export interface Outline {
  /**
   * The incarnation of the node that requested the outline. The outline covers all entries that this node acknowledged
   * in earlier incarnations.
   */
  readonly life: number;
  readonly committed: number;
  /** The entries, grouped into runs with the same epoch. `until` is the last sequence number of a run. */
  readonly runs: readonly { readonly epoch: number; readonly until: number }[];
}

/**
 * Tells the predecessor that the sender holds all entries up to `have`, and that the tail holds all entries up to
 * `committed`.
 */
export interface Acknowledge {
  readonly type: 'acknowledge';
  readonly epoch: number;
  readonly have: number;
  readonly committed: number;
  /** Whether the sender received an update out of order, so that earlier entries are lost or delayed. */
  readonly hasGap: boolean;
  /**
   * Requests an outline, which the sender needs to reconcile its log. The value is the sender's incarnation, or null if
   * no outline is requested.
   */
  readonly asks: number | null;
}

/** Asks the tail for its commit point (Terrace & Freedman 2009, section 2.3). */
export interface VersionQuery {
  readonly type: 'version-query';
  readonly epoch: number;
  readonly life: number;
  readonly number: number;
}

export interface VersionReply {
  readonly type: 'version-reply';
  readonly epoch: number;
  readonly life: number;
  readonly number: number;
  readonly committed: number;
}

/** Requests the committed entries after `have`, or the next chunk of the snapshot in `copy`. */
export interface Fetch {
  readonly type: 'fetch';
  readonly epoch: number;
  readonly have: number;
  readonly copy: { readonly seq: number; readonly offset: number } | null;
}

/** Replies to `fetch` with committed entries. */
export interface Copy {
  readonly type: 'copy';
  readonly epoch: number;
  readonly from: number;
  readonly entries: readonly Entry[];
  /** The sender's commit point. */
  readonly committed: number;
}

/** Replies to `fetch` with a snapshot chunk, if the requested entries have been compacted. */
export interface Part extends Chunk<Item> {
  readonly type: 'part';
  readonly epoch: number;
  /** The last entry that the snapshot covers. It also identifies the snapshot. */
  readonly seq: number;
}

/** One key or session in a snapshot. Sessions are listed least recently used first. */
export type Item =
  | { readonly kind: 'version'; readonly key: string; readonly seq: number; readonly value: Json }
  | SessionItem;

export interface Entry {
  readonly seq: number;
  /** The epoch in which the head appended this entry. */
  readonly epoch: number;
  readonly change: Change;
}

/** The outcome of a request, as decided by the head. It includes the response, so a later head can answer retries. */
export type Change =
  /** Opens a client session whose ID is the sequence number of this entry. */
  | { readonly kind: 'open-session' }
  | {
      readonly kind: 'version';
      readonly key: string;
      readonly value: Json;
      readonly session: number;
      readonly sequence: number;
      readonly response: ResponseBody;
    }
  /** A failed cas. It is logged so that retries fail too, and so that the response waits for the commit. */
  | {
      readonly kind: 'refusal';
      readonly session: number;
      readonly sequence: number;
      readonly response: ResponseBody;
    };

/** The records that a node replays in order after a restart. Compaction replaces them with a `state` snapshot. */
export type CraqRecord =
  | { readonly kind: 'state'; readonly seq: number; readonly items: readonly Item[] }
  /** `committed` is the commit point at the time of writing. */
  | { readonly kind: 'entries'; readonly entries: readonly Entry[]; readonly committed: number }
  /** Truncates the entries after `after`. */
  | { readonly kind: 'cut'; readonly after: number }
  | { readonly kind: 'configuration'; readonly configuration: Configuration };
