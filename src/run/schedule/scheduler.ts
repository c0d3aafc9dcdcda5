/**
 * The interface between a schedule and its fault schedulers. Each scheduler decides independently when to inject which
 * faults.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { Instant } from '../../core/time.ts';
import type { Result, Trigger } from '../../environments/faults.ts';
import type { ScheduleEffects } from './fault-record.ts';
import type { FaultTracker } from './fault-tracker.ts';
import type { PlannedFault } from '../../nemesis/nemesis.ts';

export interface FaultScheduler {
  /** Tracks this scheduler's faults. The schedule forwards the environment's results to it. */
  readonly tracker: FaultTracker;
  /**
   * Whether the schedule may extend this scheduler's faults, so that faults on the same nodes overlap. Default: false.
   */
  readonly isExtendable?: true;
  /** The time at which to call `expire`. Null once the scheduler has stopped and its faults have ended. */
  readonly until: Instant | null;
  /** Stops injecting faults and ends the active ones. */
  stop(now: Instant, effects: ScheduleEffects): void;
  expire(now: Instant, effects: ScheduleEffects): void;
  /** Receives a node's response to `ScheduleEffects.inspect`. */
  onInspection?(now: Instant, round: number, node: NodeId, result: Result<Inspection>, effects: ScheduleEffects): void;
  /** Called when the node input requested with `ScheduleEffects.awaitInput` occurs. */
  onInput?(now: Instant, round: number, nodes: readonly NodeId[], effects: ScheduleEffects): void;
  /** Receives the triggers requested with `ScheduleEffects.watchTriggers` and `countSteps`. */
  onTrigger?(now: Instant, trigger: Trigger, effects: ScheduleEffects): void;
  /** Called when a client operation completes. */
  onOperation?(now: Instant, operation: CompletedOperation, effects: ScheduleEffects): void;
  /** Receives the orders of a script. */
  onOrder?(now: Instant, order: FaultOrder, effects: ScheduleEffects): void;
}

/** An order to inject a fault now, or to heal it if `inject` is null. `id` is the script's own name for the fault. */
export interface FaultOrder {
  readonly id: number;
  readonly inject: (PlannedFault & { readonly nemesis: string; readonly variant: string }) | null;
}

/** A completed client operation. */
export interface CompletedOperation {
  readonly f: string;
  readonly key: string;
  /** The node that responded, if any. */
  readonly node?: NodeId | undefined;
  /** `not-ok` means that the operation failed, was refused or has an unknown outcome. */
  readonly result: 'write-ok' | 'write-not-ok' | 'read-ok' | 'read-not-ok';
}

/** Returns the earlier of two instants, ignoring null. */
export const earlier = (one: Instant | null, other: Instant | null): Instant | null =>
  one === null || (other !== null && other < one) ? other : one;
