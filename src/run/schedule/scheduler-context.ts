import type { NodeId } from '../../core/ids.ts';
import type { Duration, Instant } from '../../core/time.ts';
import type { FaultId } from '../../environments/faults.ts';
import type { ActiveFault, Assumptions, BoundedClocks } from '../../nemesis/nemesis.ts';

/** How long faults follow the measured speed of a store. */
export interface Pacing {
  /** Replaces the interval of the schedule. */
  readonly interval: Duration;
  /** The time that the store takes to fail over, if it is known. */
  readonly failover?: Duration | undefined;
  /** The timeouts of a status request and of an admin call. */
  readonly deadlines: { readonly poll: Duration; readonly hook: Duration };
  /** Whether the next fault should take out the leader, or a single node of a store without one. */
  readonly aimsAtLeader: boolean;
  /**
   * Whether every other fault must leave a majority of each role. Random faults rarely do if there are several roles, or
   * if the run has time for only a few faults.
   */
  readonly sparesMajorities: boolean;
  /** Whether new faults must wait. */
  isQuiet(now: Instant): boolean;
  /** Returns the earliest time at which the fault may be healed. */
  holdsUntil(fault: FaultId, now: Instant): Instant;
}

/** The settings and state shared by all fault schedulers of a schedule. */
export interface SchedulerContext {
  readonly nodes: readonly NodeId[];
  /** The nodes of each fixed role. Default: all nodes have the same role. */
  readonly roles?: readonly (readonly NodeId[])[] | undefined;
  readonly pacing?: Pacing | undefined;
  readonly interval: Duration;
  readonly inspectTimeout: Duration;
  readonly resultTimeout: Duration;
  readonly assumes: Assumptions;
  readonly clocks?: BoundedClocks | undefined;
  readonly stopsRemoved?: boolean;
  /** See `SchedulePlan`. */
  readonly anyVariant?: readonly string[] | undefined;
  readonly awaitsLeader?: readonly string[];
  /** The faults of all schedulers that have been requested and not yet confirmed as healed. */
  readonly active: Map<FaultId, ActiveFault>;
  /** The faults during which every role must keep its majority. */
  readonly sparing?: Set<FaultId>;
  /** The nodes whose data has been corrupted. */
  readonly corrupted: Set<NodeId>;
  /** The nodes that have been upgraded. */
  readonly upgraded?: Set<NodeId> | undefined;
  /** Whether new periodic faults must wait. Default: never. */
  isQuiet?(now: Instant): boolean;
  /** Whether new periodic faults must wait for another scheduler. Default: never. */
  isHeldBack?(): boolean;
  nextRequestId(): number;
  nextFault(): FaultId;
}
