/** What the lanes of a schedule have in common. */
import type { NodeId } from '../core/ids.ts';
import type { Duration } from '../core/time.ts';
import type { FaultId } from '../environments/faults.ts';
import type { ActiveFault, Assumptions } from './nemesis.ts';

export interface SchedulerContext {
  readonly nodes: readonly NodeId[];
  readonly interval: Duration;
  readonly inspectTimeout: Duration;
  readonly resultTimeout: Duration;
  readonly assumes: Assumptions;
  readonly stopsRemoved?: boolean;
  /** See `SchedulePlan`. */
  readonly awaitsLeader?: readonly string[];
  /** The faults of all lanes that have begun and are not proved to have ended. */
  readonly active: Map<FaultId, ActiveFault>;
  nextRound(): number;
  nextFault(): FaultId;
}
