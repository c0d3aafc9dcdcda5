/**
 * An incident is one failure of a run together with its circumstances, no matter how many keys and operations show it.
 * The HTML report, the console and the CI output all explain a run through its incidents.
 */
import type { Counterexample, Operation, Value } from 'knossos-ts';
import type { GroupStatus } from '../core/inspection.ts';
import type { NodeWarning } from '../core/observed/node-warnings.ts';

export interface Incident {
  /** One sentence that states which process saw what, on which node, and during which faults. */
  readonly sentence: string;
  /** `sentence` without the faults. */
  readonly summary?: string;
  /** The faults that were active on the nodes involved: `while n1 was paused`. They may be unrelated. */
  readonly circumstances?: string;
  /** The earlier warning that best explains the failure. */
  readonly warning?: NodeWarning;
  /**
   * The usual name of the failure, such as `stale read`, `write skew (G2-item)`, `crash` or `stalled`. Missing if the
   * evidence proves no specific anomaly.
   */
  readonly anomaly?: string;
  /** The other anomalies that this incident includes, such as those on other keys. Missing if there are none. */
  readonly otherAnomalies?: readonly string[];
  /**
   * A sentence that names the faults and disturbances required to reproduce the failure: `The failure needs a kill of
   * n2.` Set only for the first incident of a shrunk run.
   */
  readonly cause?: string;
  /** How often the same crash occurred. The other fields describe the first occurrence. Missing if it occurred once. */
  readonly count?: number;
  /** Advice on `warning`, or a known property of the system that would explain the failure. It is not verified. */
  readonly likelyCause?: string;
  /** The violated consistency models, claimed models first. Empty for crashes and lack of progress. */
  readonly models: readonly string[];
  /** Whether the incident violates a claim of the system. Always true for crashes and lack of progress. */
  readonly promised: boolean;
  /**
   * The period from the last correct state to the first incorrect state. If `deposed` is set, it also includes the
   * fault during which that leader was replaced.
   */
  readonly window: Interval;
  /**
   * The earliest time at which the state may have been wrong, in nanoseconds: the invocation of the offending
   * operation, the start of a stall, the last write to a diverged key, or the time of a crash. If the start of a stall
   * is unknown, this is the time of its detection.
   */
  readonly onset?: number;
  /** The idle intervals of the window, which drawings skip. */
  readonly quiet: readonly Interval[];
  /** Up to 20 affected keys, starting with the first key that failed. */
  readonly keys: readonly Value[];
  readonly keyCount: number;
  /** The nodes that returned wrong results, diverged, crashed or made no progress. */
  readonly nodes: readonly string[];
  /** The replication group of the nodes that served the operations, if there is exactly one. */
  readonly group?: string;
  readonly lostWrites?: LostWrites;
  /**
   * A summary of the stale reads in the incident's period. That period runs from the start of the last fault before the
   * incident to the start of the next fault. Set only if there are at least two stale reads.
   */
  readonly extent?: Extent;
  readonly splitBrain?: SplitBrain;
  /**
   * Set if a node in the evidence kept serving the key as leader after it was replaced. `nodes` then contains only that
   * node.
   */
  readonly deposed?: Deposed;
  /**
   * A false suspicion that preceded the failure. Set only if the system assumes that false suspicions never occur. It
   * need not be the cause.
   */
  readonly falseSuspicion?: FalseSuspicion;
  /**
   * The largest offset of each clock while the operations in `evidence` ran. Set only if `RunReport.clockError` is set.
   */
  readonly clockOffsets?: readonly ClockOffset[];
  /**
   * The faults related to the failure. The ids refer to `RunReport.faults`. The `needed` faults come first, and only
   * they may be called causes. The others started before `onset`, and were active in the window or had just ended. If
   * no fault is of either kind, the list holds the last fault that ended before `onset`.
   */
  readonly faults: readonly { readonly id: number; readonly state: 'active' | 'ended'; readonly needed?: true }[];
  /**
   * Up to 200 node log lines in the window, sorted by time. Rare lines and lines about the incident's keys are
   * preferred. The excerpt covers at least 100 ms even if the window is shorter. In a shrunk run, it reaches back to
   * the start of the run.
   */
  readonly log: readonly LogLine[];
  readonly logLeftOut: number;
  /** The log excerpts for the other keys that have a stored counterexample. Missing if there are none. */
  readonly keyLogs?: readonly KeyLog[];
  readonly evidence: Evidence;
}

/** The acknowledged writes that an incident shows to be lost. No write counts in two incidents. */
export interface LostWrites {
  readonly count: number;
  /** The first 20 of the writes. */
  readonly operations: readonly Operation[];
  /**
   * When the write in the incident's evidence disappeared. The interval ends with the first read that missed it, and
   * starts with the last operation before that read that showed the data. In a wipe, it is narrowed by the other keys.
   * Missing if reads cannot be traced to writes.
   */
  readonly between?: Interval;
  /** The node that served that read. */
  readonly missedOn?: string;
  /** Set if the data was still seen after seconds without a fault, so that replication had time to copy it. */
  readonly wasStable?: true;
  readonly wipe?: Wipe;
}

/** A loss of all data at once. Of the `keys` that had been written, none showed an earlier value again. */
export interface Wipe {
  readonly keys: number;
  /** The number of keys that a read found empty. The others may have been overwritten first. */
  readonly emptyKeys: number;
}

/** A summary of several stale reads. The interval lasts from the first stale read to the last. */
export interface Extent extends Interval {
  readonly staleReads: number;
  /** The number of stale reads that found no value at all. */
  readonly absent: number;
  readonly keyCount: number;
  /**
   * The nodes that returned the stale reads. `otherNodes` lists the nodes that served reads of the same keys in the
   * interval without returning a stale one.
   */
  readonly nodes: readonly string[];
  readonly otherNodes: readonly string[];
}

/**
 * An interval in which two nodes both reported being leader, and neither node's results reflected the other's writes.
 * `sides` has the number of writes that each node acknowledged.
 */
export interface SplitBrain extends Interval {
  readonly sides: readonly { readonly node: string; readonly writes: number }[];
}

/** The node log lines that lead up to the violation on one key. */
export interface KeyLog extends Pick<Incident, 'window' | 'log' | 'logLeftOut'> {
  readonly key: Value;
}

/**
 * A false suspicion: `node` presumed that an incarnation of `suspect` was dead, although it was not known to have
 * ended.
 */
export interface FalseSuspicion {
  readonly node: string;
  readonly suspect: string;
  /** The number of the incarnation. */
  readonly life: number;
  /** Nanoseconds since the start of the run. */
  readonly at: number;
  /** Whether the incarnation was certainly running. False if it had not started, or may have been dying. */
  readonly wasAlive: boolean;
  /**
   * The id of an active fault that could block or delay messages from `suspect` to `node`, or null if there was none.
   */
  readonly fault: number | null;
}

export interface ClockOffset {
  readonly node: string;
  /** How far the node's wall clock was ahead of true time, in nanoseconds. Negative if it was behind. */
  readonly by: number;
}

export interface Deposed {
  readonly node: string;
  readonly successor: string;
  /** When the successor became leader, in nanoseconds since the start of the run. */
  readonly since: number;
}

/** A time interval, in nanoseconds since the start of the run. */
export interface Interval {
  readonly from: number;
  readonly to: number;
}

export type Evidence =
  /** Operations on one key that have no legal order. */
  | (OperationEvidence & { readonly kind: 'key'; readonly counterexample: Counterexample })
  /** Operations or transactions that violate a whole-history model, usually by forming a cycle. */
  | CycleEvidence
  /** The final values of a key on which the replicas diverged. */
  | {
      readonly kind: 'replicas';
      readonly key: Value;
      readonly held: readonly { readonly node: string; readonly value: Value; readonly at: number }[];
      /** The acknowledged write that disappeared, if there is one. */
      readonly lost: Operation | null;
    }
  /**
   * A node or a store's client crashed. If `assertion` is set, a node has only reported that the assertion with this id
   * has failed. `line` is the location in the system's source code, if known.
   */
  | { readonly kind: 'crash'; readonly text: string; readonly line: string | null; readonly assertion?: string }
  /** No operation succeeded, although some should have. */
  | { readonly kind: 'progress'; readonly text: string };

export interface CycleEvidence extends OperationEvidence {
  readonly kind: 'cycle';
  /** Set if `reasons` are the steps of a proof, which cite each other by their positions. This sentence ends the proof. */
  readonly conclusion?: string;
  /** Set if the violated model ignores real time, so that only the order within each process matters. */
  readonly ignoresTime?: true;
}

export interface OperationEvidence {
  /** Sorted by invocation. */
  readonly operations: readonly Operation[];
  /** The id of the offending operation, which is usually the earliest one. See `Evidence.impossible` in knossos-ts. */
  readonly impossible: number;
  /** Up to 50 later operations on the same keys that are also impossible. */
  readonly alsoImpossible: readonly Operation[];
  readonly reasons: readonly Reason[];
  /** Whether an independent second check confirmed the violation. */
  readonly verified: boolean;
}

/** An ordering constraint between two operations, with its justification. */
export interface Reason {
  readonly before: number | 'initial';
  readonly after: number | 'initial';
  readonly why: string;
  /** The rule that forces the order, such as `real-time`, `reads-from` or `session`. */
  readonly rule: string;
  /** Set for the steps of a proof that contradict each other. */
  readonly isInCycle?: true;
}

/** Whether an order is inferred from the result of a read. Any other order is a plain fact of the history. */
export const isInferred = ({ rule }: Reason): boolean =>
  ['seen-before-source', 'read-before-overwrite', 'list-order', 'not-in-list'].includes(rule);

/**
 * Returns the name of an incident's anomaly for a reader. `Incident.anomaly` classifies the offending operation by real
 * time, which some models ignore. If the cycle of such a model needs several reads, none of them is wrong alone, and the
 * sentence describes a disagreement. The exception is a cycle of two updates that replaced the same value.
 */
export function nameAnomaly({ anomaly, evidence }: Pick<Incident, 'anomaly' | 'evidence'>): string | undefined {
  if (evidence.kind !== 'cycle' || evidence.ignoresTime !== true) return anomaly;
  const cycle = evidence.reasons.filter(({ isInCycle }) => isInCycle === true);
  const isLostUpdate = cycle.length === 2 && cycle.some(({ rule }) => rule === 'read-before-overwrite');
  return cycle.filter(isInferred).length > 1 && !isLostUpdate ? 'conflicting orders of writes' : anomaly;
}

/** A line of a node's log. */
export interface LogLine {
  /** Nanoseconds since the start of the run. */
  readonly at: number;
  readonly node: string;
  readonly text: string;
}

/** A change of role, as reported by the node itself, or the start or end of its downtime. */
export interface RoleChange {
  readonly at: number;
  readonly node: string;
  /** The reported role, such as `leader` or `head`. Empty if the node is down, and `up` if its role is unknown. */
  readonly role: string;
  /** The system's word for the role, if it has another than `leader` or `follower`. */
  readonly roleName?: string | undefined;
  readonly term: number | null;
  /** The system's word for a term, such as `view`. Default: `term`. */
  readonly termName?: string | undefined;
  /** Whether the node considers itself the primary. */
  readonly leads: boolean;
  /** The node's role in each of its replication groups. Missing if it never reported one. */
  readonly groups?: readonly GroupStatus[];
}

export const nameRole = ({ role, roleName = role }: Pick<RoleChange, 'role' | 'roleName'>): string => roleName;

/** Formats a role as `leader in term 3`, `primary in view 3` or `tail`. */
export function describeRole(change: RoleChange): string {
  const { term, termName = 'term' } = change;
  return term === null ? nameRole(change) : `${nameRole(change)} in ${termName} ${term}`;
}

/** Returns the role changes within one group, or all of them if `group` is undefined. */
export function rolesInGroup(roles: readonly RoleChange[], group: string | undefined): readonly RoleChange[] {
  if (group === undefined) return roles;
  const latest = new Map<string, RoleChange>();
  return roles.flatMap((change): RoleChange[] => {
    const { at, node } = change;
    const own = change.groups?.find(({ name }) => name === group);
    if (own === undefined) return latest.delete(node) ? [{ at, node, role: 'node', term: null, leads: false }] : [];
    const { leads, term = null } = own;
    const role = change.leads && !leads ? 'follower' : change.role;
    const previous = latest.get(node);
    const next = {
      ...change,
      role,
      ...(role === change.role ? {} : { roleName: undefined }),
      term,
      leads,
      groups: [own],
    };
    latest.set(node, next);
    return previous?.role === role && previous.term === term ? [] : [next];
  });
}

/** Returns the role changes of each group. A cluster without groups has the single key undefined. */
export function rolesByGroup(roles: readonly RoleChange[]): ReadonlyMap<string | undefined, readonly RoleChange[]> {
  const names = new Set(roles.flatMap(({ groups = [] }) => groups.map(({ name }) => name)));
  return new Map((names.size === 0 ? [undefined] : [...names]).map((name) => [name, rolesInGroup(roles, name)]));
}

/** Converts the counterexample of a single key into evidence. */
export const keyEvidence = (counterexample: Counterexample): Evidence => ({
  kind: 'key',
  counterexample,
  operations: counterexample.operations,
  impossible: counterexample.impossible,
  alsoImpossible: [],
  reasons: counterexample.forced,
  verified: counterexample.verified,
});

/** Describes a false suspicion as a verb phrase, such as `presumed n1 dead, although n1 was alive`. */
export const describePresumption = ({ suspect, life, wasAlive }: FalseSuspicion): string =>
  wasAlive
    ? `presumed ${suspect} dead, although ${suspect} was alive`
    : `presumed incarnation ${life} of ${suspect} dead before it was known to have ended`;
