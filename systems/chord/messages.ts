/** The messages of Chord. Versions and their stamps are those of the quorum store. */
import type { NodeId } from '../../src/core/ids.ts';
import type { Effects, ProtocolTypes } from '../../src/protocol/protocol.ts';
import type { KeyStamp, Version } from '../quorum/messages.ts';

/** The sender's incarnation, and the number of its stabilization round in that incarnation. */
export type Round = readonly [life: number, number: number];

export type Message =
  /** Requests the receiver's neighbors. It is also the paper's `notify`: the sender may be the receiver's predecessor. */
  | { readonly type: 'stabilize'; readonly round: Round; readonly predecessors: readonly NodeId[] }
  | {
      readonly type: 'neighbors';
      /** The round of the request. */
      readonly round: Round;
      /** The sender's incarnation. */
      readonly life: number;
      readonly predecessor: NodeId | null;
      /** The sender's successor list, or null if the sender has restarted and not yet joined. */
      readonly successors: readonly NodeId[] | null;
    }
  /** A lookup, which is forwarded until it reaches the node that precedes `position`. That node replies to `origin`. */
  | {
      readonly type: 'lookup';
      readonly id: string;
      readonly origin: NodeId;
      readonly position: number;
      readonly hops: number;
      readonly useFingers: boolean;
    }
  /**
   * The result of a lookup. It carries the sender's successor list, whose first entry owns the position. If the list is
   * empty, the sender is the owner.
   */
  | { readonly type: 'found'; readonly id: string; readonly hops: number; readonly successors: readonly NodeId[] }
  | { readonly type: 'get'; readonly id: string; readonly key: string }
  | { readonly type: 'get-reply'; readonly id: string; readonly version: Version | null }
  | { readonly type: 'put'; readonly id: string; readonly version: Version }
  | { readonly type: 'put-reply'; readonly id: string }
  | { readonly type: 'transfer'; readonly versions: readonly Version[] }
  /**
   * Confirms that these versions, or newer ones, are durable at the sender. Versions are never deleted, so a late
   * confirmation is still valid.
   */
  | { readonly type: 'transferred'; readonly held: readonly KeyStamp[] };

export type MessageOf<Type extends Message['type']> = Extract<Message, { readonly type: Type }>;

export interface ChordTypes extends ProtocolTypes {
  readonly message: Message;
  readonly record: Version;
  readonly timer: 'stabilize';
}

export interface Step {
  readonly effects: Effects<ChordTypes>;
  /** Sends a message. A message to this node is delivered within the same step. */
  send(to: NodeId, message: Message): void;
}
