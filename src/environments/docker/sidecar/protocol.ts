/**
 * The protocol between the harness and a network sidecar: one JSON message per line over the container's standard
 * streams. A response carries the id of its request.
 */
import type { NetworkRequest } from '../../real/network-requests.ts';
import type { ClockSkew, FaultId } from '../../faults.ts';
import type { OwnNetwork } from './cut-off.ts';

export type SidecarRequest =
  | NetworkRequest
  /** Detects the supported faults. */
  | { readonly kind: 'capabilities' }
  /** Returns the text of the kernel's tables of TCP sockets. */
  | { readonly kind: 'sockets' }
  /** Blocks all outgoing packets that would leave the run. */
  | ({ readonly kind: 'cut-off' } & OwnNetwork)
  /** Returns the addresses of the connections that have been blocked since `cut-off`. */
  | { readonly kind: 'blocked' }
  /** Replaces the content of the file atomically. */
  | { readonly kind: 'write'; readonly path: string; readonly text: string }
  /** Creates a world-writable folder, because a store may run as a user other than root. */
  | { readonly kind: 'share'; readonly path: string }
  /** Creates a folder for each writer of assertions, and follows the files there. `writers` has their names by folder. */
  | { readonly kind: 'follow-assertions'; readonly writers: { readonly [folder: string]: string } }
  /** Returns a list of `AssertionBatch` with the new lines. After the last request, the files are no longer followed. */
  | { readonly kind: 'take-assertions'; readonly isLast: boolean }
  /** Sets a fault's clock skew, or removes it if null. Responds once the clock file is written. */
  | { readonly kind: 'skew'; readonly fault: FaultId; readonly skew: ClockSkew | null }
  /** Returns the host's wall clock, in milliseconds since the Unix epoch. */
  | { readonly kind: 'clock' }
  /**
   * Returns the clock offset of a program that uses the clock file: how many milliseconds its wall clock is ahead of
   * the host's.
   */
  | { readonly kind: 'ahead' };

export interface AssertionBatch {
  readonly writer: string;
  readonly text: string;
  /** The time since the lines were written. The sidecar sends no time of day, because its clock may differ from ours. */
  readonly ageMs: number;
}

export interface SidecarCapabilities {
  /** The iptables variant that works. Null if packets cannot be dropped, in which case `why` has the reason. */
  readonly rules: string | null;
  readonly rate: boolean;
  readonly delay: boolean;
  readonly why: string;
}

/**
 * A message about a tunnel. Unlike a request, it gets no response. The harness opens each tunnel's channel and chooses
 * the channel number.
 */
export type TunnelMessage =
  | { readonly kind: 'open'; readonly channel: number; readonly host: string; readonly port: number }
  | { readonly kind: 'data'; readonly channel: number; readonly base64: string }
  | { readonly kind: 'close'; readonly channel: number };

export type SidecarMessage = (SidecarRequest & { readonly id: number }) | TunnelMessage;

export type SidecarReport = SidecarResponse | Exclude<TunnelMessage, { kind: 'open' }>;

export type SidecarResponse =
  | { readonly id: number; readonly ok: true; readonly value: unknown }
  | { readonly id: number; readonly ok: false; readonly error: string };
