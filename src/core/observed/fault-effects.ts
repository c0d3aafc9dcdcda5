/** The effects of a fault on a node, as data. An environment reports them along with the text that confirms a fault. */
import { pluralize } from '../format.ts';
import type { StallSite } from './thread-stalls.ts';

/** The unsynced data that a node lost in a power loss. */
export interface DataLoss {
  readonly kind: 'lost-data';
  readonly node: string;
  /** The number of written bytes that were lost. */
  readonly bytes: number;
  /** The number of lost changes to the names and sizes of files. */
  readonly metadataChanges: number;
  /** The number of writes of which only a part survived. */
  readonly tornWrites: number;
  /** The first few of the affected files, sorted. */
  readonly paths: readonly string[];
  readonly fileCount: number;
}

export interface StalledThread {
  readonly kind: 'stalled-thread';
  readonly node: string;
  /** The name that the program has given the thread, which defaults to the program's own. */
  readonly name: string;
  /** Where the thread waited, with the actual log line or path, and with the thread's stack. */
  readonly visit: StallSite;
  /** A fault that waits for the site from this time on stalls the same thread at the same call. */
  readonly awaitedFrom: number;
}

/**
 * How a node's process ended after a fault at a disk call or a message. `crashed` may show a bug, and `exited` means that
 * the program stopped deliberately. Reactions are derived from the exits in a history.
 */
export interface Reaction {
  readonly kind: 'crashed' | 'exited';
  readonly node: string;
  /** A sentence that describes the exit. */
  readonly text: string;
}

/**
 * One effect of a fault on a node. Some faults wait for a single disk call or message. The kind `affected-call` means
 * that such a fault has hit its target.
 */
export type FaultEffect =
  | DataLoss
  | StalledThread
  | Reaction
  | { readonly kind: 'affected-call'; readonly node: string };

/** Returns a phrase such as `600 unsynced bytes (1 torn write) and 2 metadata changes`. */
export function describeLostAmounts({ bytes, metadataChanges, tornWrites }: DataLoss): string {
  const torn = tornWrites === 0 ? '' : ` (${pluralize(tornWrites, 'torn write')})`;
  return [
    ...(bytes === 0 ? [] : [`${pluralize(bytes, 'unsynced byte')}${torn}`]),
    ...(metadataChanges === 0 ? [] : [pluralize(metadataChanges, 'metadata change')]),
  ].join(' and ');
}
