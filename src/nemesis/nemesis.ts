/**
 * A nemesis decides what to break next. The schedule decides when and for how long, and takes care of the proof and the
 * healing. So a new nemesis is a file of about thirty lines: a pure function from a view of the cluster to a fault.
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
   * Its variants, as in `partition:ring`. If the user names none, each fault uses a random variant that the cluster is
   * large enough for.
   */
  readonly variants: readonly NemesisVariant[];
  /**
   * Returns the variant that targets the node with a role, as in `kill:tail`. Used for systems that name their roles.
   */
  readonly ofRole?: (role: string) => NemesisVariant;
  /**
   * Returns a fault that hits this node, or null if that makes no sense now. Used for strikes: short faults in quick
   * succession. Default: the nemesis has only its ordinary faults.
   */
  readonly strike?: (node: NodeId, view: NemesisView, context: ShortFaultContext) => PlannedFault | null;
  /** Returns a fault that lasts most of the time in which strikes begin. Default: the nemesis has none. */
  readonly background?: (view: NemesisView, context: ShortFaultContext) => PlannedFault;
  /** What it adds to shifts, if it has `strike`. Default: only its strikes. */
  readonly shifts?: ChurnHooks;
  readonly needs: readonly FaultKind[];
}

/** Returns a fault for these nodes, or null if that makes no sense now. Other faults may hit the same nodes. */
export type ChurnHook = (
  nodes: readonly NodeId[],
  view: NemesisView,
  context: ShortFaultContext,
) => PlannedFault | null;

export interface ChurnHooks {
  /** Keeps the nodes from working with the others. */
  readonly sideline?: ChurnHook;
  /** Makes the nodes lose their memory. The fault ends at once. */
  readonly restart?: ChurnHook;
  /** Holds the nodes up for longer than their timeouts, so that all of them react together at the end. */
  readonly stall?: ChurnHook;
  /** Keeps nodes that are away as they are: they take no step, and what they were about to send waits. */
  readonly freeze?: ChurnHook;
  /** Makes some messages between the nodes late. */
  readonly lag?: ChurnHook;
  /** Asks the cluster for something, as an operator does. No request about these nodes is open. */
  readonly request?: ChurnHook;
}

export interface ShortFaultContext {
  /** The longest timeout of the system. */
  readonly pace: Duration;
  /** The selected variants that the environment and the system support. */
  readonly variants: readonly NemesisVariant[];
}

export interface NemesisVariant {
  readonly name: string;
  readonly summary: string;
  /** The minimum size of the cluster. */
  readonly minimumNodes: number;
  /** What the environment must support in addition to the fault kinds of the nemesis. */
  readonly needs?: FaultVariant;
  /**
   * Whether the variant finds the most bugs for its cost. It is used twice in every round of variants, the first time
   * at the start.
   */
  readonly favoured?: boolean;
  /** Used only if it is named. A new variant is, so that the seeds of stored runs keep their faults. */
  readonly byNameOnly?: boolean;
  /**
   * Whether it targets the leader. If the user names such a variant, it waits for a leader, and is refused for a store that
   * reports none.
   */
  readonly targetsPrimary?: boolean;
  /** Returns the next fault, or null if there is nothing sensible to break now. */
  plan(view: NemesisView): PlannedFault | null;
}

export interface NemesisView {
  readonly nodes: readonly NodeId[];
  /** The inspections of the nodes that answered. */
  readonly inspections: ReadonlyMap<NodeId, Inspection>;
  /** All faults that have begun and not ended, of every nemesis. */
  readonly active: readonly ActiveFault[];
  readonly random: Random;
  readonly assumes: Assumptions;
  /** Only in shifts, and only if the system can change its members. */
  readonly membership?: ViewedMembership | undefined;
}

export interface ViewedMembership {
  members(inspection: Inspection): readonly NodeId[];
  /** The system removes no member if it has only so many. */
  readonly fewest: number;
}

/** The limits that the claims of the system assume for faults. The strictest claim counts. Null: no limit. */
export interface Assumptions {
  /** The drift of any node's clock, as a fraction: 0.01 is 1%. The nemesis itself must stay within it. */
  readonly maxDrift: number | null;
  /**
   * Number of nodes that may be down or cut off together. The schedule skips faults that would exceed it (bounds.ts).
   */
  readonly maxDown: number | null;
  /** No node may be killed, and no disk may fail. Default: both are allowed. */
  readonly noCrash?: true;
  /** Every fault goes beyond the assumptions. Default: not every one does. */
  readonly noFaults?: true;
}

export interface PlannedFault {
  readonly fault: Fault;
  /** For people: `n3 (primary) | n1 n2 n4 n5`. */
  readonly targets: string;
  /** The affected nodes: those that are down, or the smaller side of a cut (all nodes if no side is smaller). */
  readonly nodes: readonly NodeId[];
}

export interface ActiveFault {
  readonly id: FaultId;
  readonly nemesis: string;
  readonly fault: Fault;
  /** The affected nodes. */
  readonly nodes: readonly NodeId[];
}
