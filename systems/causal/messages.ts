/** The messages and durable records of the causal store. */
import type { NodeId } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import type { ProtocolTypes } from '../../src/protocol/protocol.ts';

/** Identifies a write. Of two writes to a key, the higher (`time`, `origin`) wins at every site. */
export type Version = {
  readonly key: string;
  /** The Lamport time, which exceeds that of every write in the causal past. */
  readonly time: number;
  /** The site that accepted the write. */
  readonly origin: NodeId;
  /**
   * The write's number at its origin. Numbers start at 1 and have no gaps, so a site can tell exactly which writes it
   * has applied.
   */
  readonly sequence: number;
};

/** With `andEarlier`, a dependency is an entry of a version vector: it includes all earlier writes of the origin. */
export type Dependency = Version & { readonly andEarlier?: true };

export interface Write {
  readonly version: Version;
  readonly value: Json;
  /**
   * The write's nearest dependencies. Once a site has applied them, it has applied the whole causal past of the write.
   */
  readonly after: readonly Dependency[];
}

export type Message =
  /** Replicates writes that originated at the sender. */
  | { readonly type: 'replicate'; readonly writes: readonly Write[] }
  /** The sender has stored these writes durably. They may still be waiting for their dependencies. */
  | { readonly type: 'stored'; readonly sequences: readonly number[] };

export type LogRecord =
  /** A remote write that waits for its dependencies. */
  | { readonly kind: 'pending'; readonly write: Write }
  | { readonly kind: 'applied'; readonly write: Write }
  // The remaining records occur only in checkpoints.
  | { readonly kind: 'value'; readonly version: Version; readonly value: Json }
  | { readonly kind: 'origin'; readonly origin: NodeId; readonly prefix: number; readonly others: readonly number[] }
  | { readonly kind: 'outgoing'; readonly write: Write; readonly to: NodeId };

export interface CausalTypes extends ProtocolTypes {
  readonly message: Message;
  readonly record: LogRecord;
  readonly timer: 'resend';
}

/** Names a write, for example `n2.17`. */
export const writeId = ({ origin, sequence }: Pick<Version, 'origin' | 'sequence'>): string => `${origin}.${sequence}`;
