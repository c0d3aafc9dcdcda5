/** The messages, log records and timers of the snapshot system. */
import type { NodeId } from '../../src/core/ids.ts';
import type { ProtocolTypes } from '../../src/protocol/protocol.ts';
import type { Segment } from '../shared/durable-channel.ts';

/** An amount of tokens that belong to one counter. A counter's value is the total of its tokens. */
export interface Tokens {
  readonly key: string;
  readonly amount: number;
}

/** Identifies a snapshot, and lists the counters that it covers. Each initiator numbers its own snapshots. */
export interface Snapshot {
  readonly initiator: NodeId;
  readonly number: number;
  readonly keys: readonly string[];
}

/** The tokens of one counter that a snapshot found in balances and in channels. */
export interface Tally {
  readonly key: string;
  held: number;
  inTransit: number;
}

/** One node's part of a snapshot. */
export interface Recording {
  readonly snapshot: Snapshot;
  readonly tallies: readonly Tally[];
  /** The peers whose marker has not arrived. Their channels are being recorded. */
  open: readonly NodeId[];
  owesMarkers: boolean;
}

/** The reports that an initiator has received for its latest snapshot. */
export interface Collection {
  readonly snapshot: Snapshot;
  readonly reports: (readonly Tally[])[];
}

export type Payload =
  | ({ readonly type: 'transfer' } & Tokens)
  /**
   * A `marker` is forwarded by its recipients. With `markers=off`, the initiator instead sends a `query`, which is not
   * forwarded.
   */
  | { readonly type: 'marker' | 'query'; readonly snapshot: Snapshot }
  | { readonly type: 'report'; readonly tallies: readonly Tally[] };

/** A log record. Each record holds a complete event, because a crash can cut the log after any record. */
export type LogRecord =
  | ({ readonly kind: 'credited' } & Tokens)
  | ({ readonly kind: 'transferred'; readonly to: NodeId } & Tokens)
  | { readonly kind: 'initiated'; readonly keys: readonly string[] }
  | { readonly kind: 'markers-sent' }
  | { readonly kind: 'delivered'; readonly from: NodeId; readonly payload: Payload }
  | {
      readonly kind: 'checkpoint';
      readonly channels: readonly (readonly [NodeId, Segment<Payload>])[];
      readonly recordings: readonly Recording[];
      readonly collection: Collection | null;
    };

export interface SnapshotTypes extends ProtocolTypes {
  /** A channel segment. Its `type` is that of its first payload, and serves only to label the message in diagrams. */
  readonly message: { readonly type: Payload['type'] | 'ack' } & Segment<Payload>;
  readonly record: LogRecord;
  readonly timer: 'resend' | 'ack' | 'timeout';
}
