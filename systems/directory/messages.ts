/** The messages, log records and timers of the directory store. */
import type { NodeId } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import type { Now } from '../../src/core/time.ts';
import type { Effects, ProtocolTypes } from '../../src/protocol/protocol.ts';

/** A slot's row in the directory's table. `epoch` is that of the slot's latest move, or 0. */
export interface Entry {
  readonly epoch: number;
  readonly replicas: readonly NodeId[];
}

export interface Item {
  readonly key: string;
  readonly value: Json;
  /** The version number, which the directory assigns. Iterative writes bypass the directory, and have version 0. */
  readonly version: number;
}

export interface SlotCopy {
  readonly slot: number;
  readonly items: readonly Item[];
}

/** A batch of slots that change their replicas together. */
export interface Move {
  readonly epoch: number;
  readonly slots: readonly {
    readonly slot: number;
    readonly from: readonly NodeId[];
    readonly to: readonly NodeId[];
  }[];
}

/**
 * A query from the directory to a replica. `id` matches replies to their round, and is unique across incarnations of
 * the directory.
 */
export type Query =
  | { readonly type: 'fetch'; readonly id: string; readonly epoch: number; readonly key: string }
  | ({ readonly type: 'store'; readonly id: string; readonly epoch: number } & Item);

export interface QueryReply {
  readonly type: 'fetched' | 'stored';
  readonly id: string;
  readonly key: string;
  /** The fetched value, if the key exists. */
  readonly value?: Json | undefined;
}

export type MoveCommand =
  | { readonly type: 'freeze' | 'release'; readonly epoch: number; readonly slots: readonly number[] }
  | { readonly type: 'install'; readonly epoch: number; readonly copies: readonly SlotCopy[] };

export type MoveReply =
  | { readonly type: 'frozen'; readonly epoch: number; readonly copies: readonly SlotCopy[] }
  | { readonly type: 'installed' | 'released'; readonly epoch: number };

/**
 * An `active` slot is served. A `frozen` slot keeps its data but is not served. An `absent` slot has no data on this
 * node.
 */
export type SlotStatus = 'active' | 'frozen' | 'absent';

type ReplicaRecord =
  | ({ readonly kind: 'slot'; readonly epoch: number; readonly status: SlotStatus } & SlotCopy)
  | { readonly kind: 'freeze'; readonly slots: readonly number[] }
  | { readonly kind: 'item'; readonly item: Item };

type TableRecord =
  | { readonly kind: 'members'; readonly members: readonly NodeId[] }
  | { readonly kind: 'entries'; readonly entries: readonly Entry[] }
  /** `move` is null once the move has ended. */
  | { readonly kind: 'move'; readonly move: Move | null }
  | { readonly kind: 'switch'; readonly move: Move };

type CoordinatorRecord =
  | { readonly kind: 'open'; readonly item: Item }
  | { readonly kind: 'close'; readonly key: string }
  | { readonly kind: 'version'; readonly version: number };

export type LogRecord = ReplicaRecord | TableRecord | CoordinatorRecord;

export interface DirectoryTypes extends ProtocolTypes {
  readonly message: Query | QueryReply | MoveCommand | MoveReply;
  readonly record: LogRecord;
  readonly timer: 'move' | RoundTimer;
}

export type RoundTimer = `round ${number}`;

/** The context of one step of a node. */
export interface Step {
  readonly now: Now;
  readonly effects: Effects<DirectoryTypes>;
  /** Sends a message. A message to the node itself is delivered before the step ends. */
  send(to: NodeId, message: DirectoryTypes['message']): void;
  /** Applies and persists a record. */
  write(record: LogRecord): void;
}
