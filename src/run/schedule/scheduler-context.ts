import type { NodeId } from '../../core/ids.ts';
import type { Duration, Instant } from '../../core/time.ts';
import type { FaultId } from '../../environments/faults.ts';
import type { ActiveFault, Assumptions, BoundedClocks } from '../../nemesis/nemesis.ts';

/** The settings and state shared by all fault schedulers of a schedule. */
export interface SchedulerContext {
  readonly nodes: readonly NodeId[];
  readonly interval: Duration;
  readonly inspectTimeout: Duration;
  readonly resultTimeout: Duration;
  readonly assumes: Assumptions;
  readonly clocks?: BoundedClocks | undefined;
  readonly stopsRemoved?: boolean;
  /** See `SchedulePlan`. */
  readonly awaitsLeader?: readonly string[];
  /** The faults of all schedulers that have been requested and not yet confirmed as healed. */
  readonly active: Map<FaultId, ActiveFault>;
  /** The nodes whose data has been corrupted. */
  readonly corrupted: Set<NodeId>;
  /** Whether new periodic faults must wait. Default: never. */
  isQuiet?(now: Instant): boolean;
  nextRound(): number;
  nextFault(): FaultId;
}
