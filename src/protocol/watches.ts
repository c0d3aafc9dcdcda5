/**
 * The inputs and results of the watch workload. A store has one revision, which grows with every change. All keys of a
 * run share a prefix, and a name is the rest of a key.
 */

/** Sets all names to the value, in one revision. */
export type KeysPut = { readonly names: readonly string[]; readonly value: number };

/** If the key did not exist, `deleted` is false and `revision` is the store's current revision. */
export type KeyDeletion = { readonly revision: number; readonly deleted: boolean };

export type WatchRequest = {
  /** The first revision to deliver. It may be compacted, or in the future. */
  readonly from: number;
  /** The watch may end once it has received an event at or after this revision. */
  readonly until: number;
  /** The watch ends after this time at the latest, and returns the responses that it has received. */
  readonly milliseconds: number;
  /** Whether to request progress notices. A store that has none ignores this. */
  readonly progress: boolean;
};

/** The `value` of a delete is null. */
export type WatchEvent = { readonly revision: number; readonly name: string; readonly value: number | null };

export type WatchResponse =
  | { readonly events: readonly WatchEvent[] }
  /** All events up to and including this revision have been delivered. */
  | { readonly progress: number }
  /** The store ended the watch, because this is the oldest revision that it still has. */
  | { readonly compacted: number };
