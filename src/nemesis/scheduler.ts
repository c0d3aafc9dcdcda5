/** A part of a schedule that decides on its own when to break what. */
import type { NodeId } from '../core/ids.ts';
import type { Inspection } from '../core/inspection.ts';
import type { Instant } from '../core/time.ts';
import type { Result, Trigger } from '../environments/faults.ts';
import type { ScheduleEffects } from './fault-record.ts';
import type { FaultTracker } from './fault-tracker.ts';

export interface FaultScheduler {
  /** The faults of the lane. The schedule passes on what the environment answers. */
  readonly tracker: FaultTracker;
  /** Whether its faults may last longer than planned, so that faults of the same nodes overlap. Default: they may not. */
  readonly isExtendable?: true;
  /** When `expire` should be called. Null when the lane has stopped and its faults have ended. */
  readonly until: Instant | null;
  /** Begins no more faults, and ends the others. */
  stop(now: Instant, effects: ScheduleEffects): void;
  expire(now: Instant, effects: ScheduleEffects): void;
  /** Optional: for lanes that look at the cluster before they break something. */
  onInspection?(now: Instant, round: number, node: NodeId, result: Result<Inspection>, effects: ScheduleEffects): void;
  /** Optional: for lanes that wait for moments. */
  onInput?(now: Instant, round: number, nodes: readonly NodeId[], effects: ScheduleEffects): void;
  /** Optional: for lanes that watch cues. */
  onTrigger?(now: Instant, trigger: Trigger, effects: ScheduleEffects): void;
  /** Optional: for lanes that follow the clients. */
  onOperation?(now: Instant, operation: CompletedOperation, effects: ScheduleEffects): void;
}

/** An operation of a client that has ended. */
export interface CompletedOperation {
  readonly f: string;
  readonly key: string;
  /** The node that has answered, if one has. */
  readonly node?: NodeId | undefined;
  /** `unwritten` and `unread`: it has failed, was refused, or its outcome is unknown. */
  readonly result: 'write-ok' | 'write-not-ok' | 'read-ok' | 'read-not-ok';
}

/** The earlier one; null if there is neither. */
export const earlier = (one: Instant | null, other: Instant | null): Instant | null =>
  one === null || (other !== null && other < one) ? other : one;
