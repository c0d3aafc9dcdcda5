/**
 * A nemesis decides which fault to inject next. It is a pure function from a view of the cluster to a fault. The
 * schedule decides when the fault starts and how long it lasts, and also confirms and heals it. A new nemesis therefore
 * takes only about thirty lines.
 */
import type { NodeId } from '../core/ids.ts';
import type { Random } from '../core/random.ts';
import type { Duration } from '../core/time.ts';
import type { Fault, FaultId, FaultKind, FaultVariant } from '../environments/faults.ts';
import type { Inspection } from '../core/inspection.ts';

export interface Nemesis {
  readonly name: string;
  readonly summary: string;
  /**
   * The variants of the nemesis, such as `ring` in `partition:ring`. If the user names none, each fault uses a random
   * variant, chosen from those whose minimum size the cluster meets.
   */
  readonly variants: readonly NemesisVariant[];
  /**
   * Returns the variant that targets the node with the given role, as in `kill:tail`. Used for systems that declare
   * their roles.
   */
  readonly ofRole?: (role: string) => NemesisVariant;
  /** Returns the variant for a node, a replication group or a fixed role, as in `kill:n1`. */
  readonly ofTarget?: (target: NamedTarget) => NemesisVariant;
  /** Returns the variant that calls one of a store's admin functions, as in `admin:snapshot`. */
  readonly ofAdmin?: (name: string) => NemesisVariant;
  /**
   * Returns a short fault aimed at `node`, or null if none is possible now. Used by fault bursts and quorum churn. If
   * omitted, the nemesis injects only its periodic faults.
   */
  readonly shortFault?: (node: NodeId, view: NemesisView, context: ShortFaultContext) => PlannedFault | null;
  /** Returns a long-running fault for a run with fault bursts. The fault stays active through most of the run. */
  readonly background?: (view: NemesisView, context: ShortFaultContext) => PlannedFault;
  /** The hooks that this nemesis offers to quorum churn. Requires `shortFault`. If omitted, churn uses only `shortFault`. */
  readonly churn?: ChurnHooks;
  readonly needs: readonly FaultKind[];
  /** Whether the nemesis is left out of `all` and of the default matrix. */
  readonly byNameOnly?: boolean;
}

export interface NamedTarget extends Pick<NemesisVariant, 'name' | 'summary'> {
  /** Selects the target's nodes from `available`. Returns null if none is available. */
  choose(view: NemesisView, available: readonly NodeId[]): readonly NodeId[] | null;
}

/** Returns a fault for the given nodes, or null if none is possible now. The nodes may already have other faults. */
export type ChurnHook = (
  nodes: readonly NodeId[],
  view: NemesisView,
  context: ShortFaultContext,
) => PlannedFault | null;

export interface ChurnHooks {
  /** Takes the nodes out of the working majority, for example by partitioning, killing or pausing them. */
  readonly sideline?: ChurnHook;
  /** Makes the nodes lose their in-memory state. The fault is healed immediately. */
  readonly restart?: ChurnHook;
  /** Stalls the nodes past their timeouts, so that they all react at once when the fault ends. */
  readonly stall?: ChurnHook;
  /**
   * Freezes nodes that `sideline` has taken out of the majority: they take no steps, and their outgoing messages are
   * held back.
   */
  readonly freeze?: ChurnHook;
  /** Delays some of the messages between the nodes. */
  readonly lag?: ChurnHook;
  /** Sends an operator request, such as a membership change. None of the given nodes has a request pending. */
  readonly request?: ChurnHook;
}

export interface ShortFaultContext {
  /** The longest timeout of the system. */
  readonly pace: Duration;
  /** The selected variants that the environment and the system support. */
  readonly variants: readonly NemesisVariant[];
  /** Whether the system is a store. Short faults cut a store's links in both directions. Default: false. */
  readonly isStore?: boolean | undefined;
  /**
   * If set, the hook `ChurnHooks.sideline` partitions its nodes from all others. With `severs`, the partition also
   * drops the messages in flight. With `isOneWay`, the partitioned nodes cannot send messages but still receive them.
   */
  readonly isolation?: { readonly severs: boolean; readonly isOneWay?: boolean } | undefined;
}

export interface NemesisVariant {
  readonly name: string;
  readonly summary: string;
  /** The minimum size of the cluster. */
  readonly minimumNodes: number;
  /** The fault variant that the environment must support, in addition to the nemesis's fault kinds. */
  readonly needs?: FaultVariant;
  /** Replaces the fault kinds of the nemesis. Such a variant is selected and scheduled apart from the others. */
  readonly kind?: FaultKind;
  /**
   * Marks a variant that finds many bugs relative to its cost. The scheduler cycles through the variants in rounds, and
   * uses such a variant twice per round, once at the start.
   */
  readonly favoured?: boolean;
  /**
   * Whether the variant is used only when selected by name. Set this on new variants, so that the seeds of stored runs
   * still produce the same faults.
   */
  readonly byNameOnly?: boolean;
  /**
   * Whether the variant targets the leader. If the user selects such a variant by name, it waits until there is a
   * leader. The selection is rejected for a store that cannot report its leader.
   */
  readonly targetsPrimary?: boolean;
  /**
   * Returns this variant adapted to a system's zones. A variant that has this field is rejected for a system without
   * zones.
   */
  readonly ofZones?: (zones: readonly (readonly NodeId[])[]) => NemesisVariant;
  /** Returns the next fault, or null if none is possible now. */
  plan(view: NemesisView): PlannedFault | null;
}

export interface NemesisView {
  readonly nodes: readonly NodeId[];
  /** The inspections of the nodes that responded. */
  readonly inspections: ReadonlyMap<NodeId, Inspection>;
  /** The nodes that did not respond, if the system supports inspections. Set only for periodic faults. */
  readonly unresponsive?: readonly NodeId[];
  /**
   * The replication group that the next fault should target. `primary` returns the leader of this group. Default: any
   * group.
   */
  readonly group?: string | undefined;
  /** The active faults of all nemeses. */
  readonly active: readonly ActiveFault[];
  /** The nodes that run the new version of a store. Set only for periodic faults. */
  readonly upgraded?: ReadonlySet<NodeId> | undefined;
  readonly random: Random;
  readonly assumes: Assumptions;
  /**
   * The nodes' wall clocks. Set only for periodic faults, and only if the system assumes a bound on the clock error.
   */
  readonly clocks?: BoundedClocks | undefined;
  /** The cluster's membership. Set only during quorum churn, and only if the system supports membership changes. */
  readonly membership?: ViewedMembership | undefined;
}

export interface ViewedMembership {
  members(inspection: Inspection): readonly NodeId[];
  /** The minimum number of members. The system refuses to shrink below it. */
  readonly fewest: number;
}

/**
 * The limits on faults that the system's claims assume. If the claims differ, the strictest limit applies. Null means
 * no limit.
 */
export interface Assumptions {
  /** Maximum clock drift of any node, as a fraction: 0.01 is 1%. A nemesis must stay within it. */
  readonly maxDrift: number | null;
  /**
   * Maximum number of nodes that are down or cut off at once. The schedule skips faults that would exceed it (see
   * bounds.ts).
   */
  readonly maxDown: number | null;
  /** No node may be killed, and no disk may fail. Default: both are allowed. */
  readonly noCrash?: true;
  /** No node may lose power, and no sync may fail. Default: both are allowed. */
  readonly noPowerLoss?: true;
  /** No fault of any kind is allowed. Default: false. */
  readonly noFaults?: true;
  /**
   * The claims assume that no running node is presumed dead. Faults that silence a node are then injected only if the
   * user selects them by name. Default: false.
   */
  readonly noFalseSuspicion?: true;
  /** Nodes that must not be killed, paused or removed, and whose disks must not fail. Default: none. */
  readonly neverDown?: readonly NodeId[];
  /**
   * The maximum offset of any wall clock. Clock faults that may exceed this offset are injected only if the user
   * selects them by name. Default: no limit.
   */
  readonly maxClockError?: Duration;
}

/** The wall clocks of a system that relies on a bound on their error. */
export interface BoundedClocks {
  readonly bound: Duration;
  /** How far each clock starts ahead of true time, in nanoseconds. */
  readonly offsets: ReadonlyMap<NodeId, number>;
}

export interface PlannedFault {
  readonly fault: Fault;
  /** A human-readable description of the targets, such as `n3 (primary) | n1 n2 n4 n5`. */
  readonly targets: string;
  /**
   * The affected nodes: the nodes that are down, or the smaller side of a partition (all nodes if neither side is
   * smaller).
   */
  readonly nodes: readonly NodeId[];
}

export interface ActiveFault {
  readonly id: FaultId;
  readonly nemesis: string;
  readonly fault: Fault;
  /** The affected nodes. */
  readonly nodes: readonly NodeId[];
}
