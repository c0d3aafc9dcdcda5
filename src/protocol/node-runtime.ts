/**
 * The services that a host needs from its environment: clocks, timers, a network and a disk. There are two
 * implementations, on virtual time (environments/simulation/runtime) and on a real machine (environments/real/node).
 */
import type { NodeId } from '../core/ids.ts';
import type { Cancel, Duration, Now } from '../core/time.ts';
import type { Encoded } from './encoding.ts';
import type { ClientId } from './wire.ts';

export interface NodeRuntime {
  now(): Now;
  /** Calls `fire` once after `delay`, measured on this node's monotonic clock. */
  after(delay: Duration, fire: () => void): Cancel;
  readonly network: NodeNetwork;
  readonly disk: NodeDisk;
}

export interface NodeNetwork {
  /** Sends an encoded frame as a datagram. It may be lost, delayed, duplicated or reordered, but is never corrupted. */
  send(to: NodeId, frame: Encoded): void;
  /** Replies to a client on the connection of its request. The reply is lost if that connection is closed. */
  answer(client: ClientId, frame: Encoded): void;
}

export interface NodeDisk {
  /**
   * Makes the write durable, then calls `done` once. The host never starts a second flush before that. An error is
   * fatal to the node. If the node crashes before `done`, any prefix of an append may survive, and its last record may
   * be torn.
   */
  flush(write: DiskWrite, done: (error: Error | null) => void): void;
}

/**
 * A write to the log. Records are JSON without newlines; the disk adds a length and a checksum (record-log.ts).
 */
export type DiskWrite =
  | { readonly kind: 'append'; readonly records: readonly Encoded[] }
  /** Atomically replaces the whole log with these records. */
  | { readonly kind: 'replace'; readonly records: readonly Encoded[] };
