import type { CallSite } from './disk-calls.ts';
import type { SeenSite } from './messages.ts';

/**
 * Computes the ids that earlier releases gave to messages and disk calls, so that the faults in old scripts find their
 * targets. Those ids are hashes of live traffic and stacks, so no upgrade of the file can replace them.
 */
export interface SiteAliases {
  /** Starts tracking a TCP connection. */
  followConnection(caller: string, server: string): ConnectionAliases;
  /** `text` is a stack that the supervisor has reported. */
  hashStack(text: string): CallSite['alias'];
}

export interface ConnectionAliases {
  /** Must be called for each write to the connection. Sets `aliases` in the sites that were found in that write. */
  read(side: 'caller' | 'server', bytes: Uint8Array, sites: readonly SeenSite[]): void;
  /** Must be called whenever the caller's oldest write in flight reaches the server. */
  arrived(): void;
}
