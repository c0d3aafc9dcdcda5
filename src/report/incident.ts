/**
 * Incidents: each failure of a run once, however many keys and operations show it, with what was going on at that time.
 * The page, the console and the output for CI explain a run by them.
 */
import type { Counterexample, Operation, Value } from 'knossos-ts';

export interface Incident {
  /** One sentence: who saw what, where, and what was wrong with the cluster at that time. */
  readonly sentence: string;
  /** What is known about the system that would explain it. It is a hint, and the run has not proved it. */
  readonly likelyCause?: string;
  /** The violated consistency models, the claimed ones first; empty for crashes and missing progress. */
  readonly models: readonly string[];
  /** Whether the system promised that this does not happen. */
  readonly promised: boolean;
  /** From the last correct state to the first wrong one, or from the fault in which a `deposed` leader was replaced. */
  readonly window: Stretch;
  /** Parts of the window in which nothing happened that belongs to the story. Drawings leave them out. */
  readonly quiet: readonly Stretch[];
  /** The affected keys, at most 20, the one that broke first at the beginning. */
  readonly keys: readonly Value[];
  readonly keyCount: number;
  /** The nodes that answered wrongly, differ, crashed or made no progress. */
  readonly nodes: readonly string[];
  /** Present if a node of the evidence served the key as a leader after it was replaced. `nodes` is then that node. */
  readonly deposed?: Deposed;
  /** The faults that were active in the window or had just ended, by their ids in `RunReport.faults`. */
  readonly faults: readonly { readonly id: number; readonly state: 'active' | 'ended' }[];
  /**
   * The lines of the node logs in the window, and at least in the last tenth of a second before its end. By time, at most
   * 200: the nearest to the end are kept.
   */
  readonly log: readonly LogLine[];
  readonly logLeftOut: number;
  readonly evidence: Evidence;
}

export interface Deposed {
  readonly node: string;
  readonly successor: string;
  /** When the successor began to lead, in nanoseconds since the run began. */
  readonly since: number;
}

/** Nanoseconds since the run began. */
export interface Stretch {
  readonly from: number;
  readonly to: number;
}

export type Evidence =
  /** Operations on one key that have no legal order. */
  | (OperationEvidence & { readonly kind: 'key'; readonly counterexample: Counterexample })
  /** Operations or transactions that contradict a model of the whole history, usually in a cycle. */
  | (OperationEvidence & { readonly kind: 'cycle' })
  /** What the nodes held in the end. */
  | {
      readonly kind: 'replicas';
      readonly key: Value;
      readonly held: readonly { readonly node: string; readonly value: Value; readonly at: number }[];
      /** The acknowledged write that disappeared, if there is one. */
      readonly lost: Operation | null;
    }
  /** A node, or the client of a store, failed by itself. `line`: the place in the system's source, if it is known. */
  | { readonly kind: 'crash'; readonly text: string; readonly line: string | null }
  /** Operations should have succeeded, and none did. */
  | { readonly kind: 'progress'; readonly text: string };

export interface OperationEvidence {
  /** By invocation. */
  readonly operations: readonly Operation[];
  /** The earliest impossible operation: until it completed, the history could be explained. */
  readonly impossible: number;
  /** Later operations on the same keys that cannot be explained either, at most 50. */
  readonly alsoImpossible: readonly Operation[];
  readonly reasons: readonly Reason[];
  /** Whether a second, independent method agrees. */
  readonly verified: boolean;
}

/** Why one operation comes before another. */
export interface Reason {
  readonly before: number | 'initial';
  readonly after: number | 'initial';
  readonly why: string;
  /** `real-time`, `reads-from`, `session` and so on. */
  readonly rule: string;
}

/** A line of a node's log. */
export interface LogLine {
  /** Nanoseconds since the run began. */
  readonly at: number;
  readonly node: string;
  readonly text: string;
}

/** From this moment on the node had this role, by its own account. */
export interface RoleChange {
  readonly at: number;
  readonly node: string;
  /** As the system calls it: `leader`, `head`. Empty: the node is down. */
  readonly role: string;
  readonly term: number | null;
  /** Whether the node considers itself the primary. */
  readonly leads: boolean;
}

/** What the counterexample of a single key shows. */
export const keyEvidence = (counterexample: Counterexample): Evidence => ({
  kind: 'key',
  counterexample,
  operations: counterexample.operations,
  impossible: counterexample.impossible,
  alsoImpossible: [],
  reasons: counterexample.forced,
  verified: counterexample.verified,
});
