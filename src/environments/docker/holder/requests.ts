/**
 * Messages between harness and the program of a network holder, over the container's standard streams: one JSON text
 * per line. Each request is answered with the same id.
 */
import type { ClockSkew, FaultId } from '../../faults.ts';

export type HolderRequest =
  /** Which faults are supported here. */
  | { readonly kind: 'abilities' }
  /** From now on, packets from exactly these addresses to these ports are dropped. Null: to all ports. */
  | { readonly kind: 'cut'; readonly sources: readonly string[]; readonly ports: readonly number[] | null }
  /** The number of dropped packets by address, since the address was cut. */
  | { readonly kind: 'dropped' }
  /** Opens a TCP connection, and closes it. */
  | { readonly kind: 'dial'; readonly host: string; readonly port: number; readonly within: number }
  /** Sends this many bytes to a node, ending with a ping, and waits for the answer. */
  | {
      readonly kind: 'push';
      readonly host: string;
      readonly port: number;
      readonly bytes: number;
      readonly within: number;
    }
  /** The port at which the holder answers pushes itself. */
  | { readonly kind: 'answering'; readonly host: string }
  /** From now on, exactly these connections are shaped. */
  | { readonly kind: 'shape'; readonly ways: readonly ShapedWay[] }
  /** Replaces the content of the file atomically. */
  | { readonly kind: 'write'; readonly path: string; readonly text: string }
  /** Makes the folder, and lets every user write to it: the image of a service may not run as root. */
  | { readonly kind: 'share'; readonly path: string }
  /** The files in a folder of the volume, up to this many bytes in total. */
  | { readonly kind: 'collect'; readonly path: string; readonly most: number }
  /** Null ends the skew of this fault. Answered after the clock file was written. */
  | { readonly kind: 'skew'; readonly fault: FaultId; readonly skew: ClockSkew | null }
  /** The wall clock of the machine itself, in milliseconds since 1970. */
  | { readonly kind: 'clock' }
  /** The offset in milliseconds between a program that uses the clock file and the machine. */
  | { readonly kind: 'ahead' };

export interface CollectedFile {
  readonly name: string;
  readonly bytes: number;
  /** Null: it was too large. */
  readonly base64: string | null;
}

export interface ShapedWay {
  readonly host: string;
  /** Null: all traffic to the host. */
  readonly port: number | null;
  /** Bytes per second. Null: unlimited. */
  readonly rate: number | null;
  /** Milliseconds; null: none. */
  readonly delay: { readonly mean: number; readonly jitter: number } | null;
}

export interface Pushed {
  /** Milliseconds. Null: no answer within the timeout. */
  readonly took: number | null;
  /** All traffic to that node in the meantime. Null if the connection is not shaped, or if the shaping has changed. */
  readonly carried: Carried | null;
}

export interface Carried {
  readonly bytes: number;
  /** Milliseconds between the two readings of the counter, which is longer than the transfer took. */
  readonly within: number;
}

export interface SidecarCapabilities {
  /** The kind of iptables that works. Null if packets cannot be dropped; `why` has the reason. */
  readonly rules: string | null;
  readonly rate: boolean;
  readonly delay: boolean;
  readonly why: string;
}

/** These messages are not answered. Harness opens a channel and chooses its number. */
export type TunnelMessage =
  | { readonly kind: 'open'; readonly channel: number; readonly host: string; readonly port: number }
  | { readonly kind: 'data'; readonly channel: number; readonly base64: string }
  | { readonly kind: 'close'; readonly channel: number };

export type HolderMessage = (HolderRequest & { readonly id: number }) | TunnelMessage;

export type HolderReport = HolderAnswer | Exclude<TunnelMessage, { kind: 'open' }>;

export type HolderAnswer =
  | { readonly id: number; readonly ok: true; readonly value: unknown }
  | { readonly id: number; readonly ok: false; readonly error: string };
