/** A part of a schedule that decides on its own when to break what. */
import type { NodeId } from '../core/ids.ts';
import type { Inspection } from '../core/inspection.ts';
import type { Instant } from '../core/time.ts';
import type { Result, Trigger } from '../environments/faults.ts';
import type { ScheduleEffects } from './fault-record.ts';
import type { Hits } from './hits.ts';

export interface FaultLane {
  /** The faults of the lane. The schedule passes on what the environment answers. */
  readonly hits: Hits;
  /** Whether its faults may last longer than planned, so that faults of the same nodes overlap. Default: they may not. */
  readonly isFlexible?: true;
  /** When `expire` should be called. Null when the lane has stopped and its faults have ended. */
  readonly until: Instant | null;
  /** Begins no more faults, and ends the others. */
  stop(now: Instant, effects: ScheduleEffects): void;
  expire(now: Instant, effects: ScheduleEffects): void;
  /** Optional: for lanes that look at the cluster before they break something. */
  inspected?(now: Instant, round: number, node: NodeId, answer: Result<Inspection>, effects: ScheduleEffects): void;
  /** Optional: for lanes that wait for moments. */
  moment?(now: Instant, round: number, nodes: readonly NodeId[], effects: ScheduleEffects): void;
  /** Optional: for lanes that watch cues. */
  cued?(now: Instant, cue: Trigger, effects: ScheduleEffects): void;
  /** Optional: for lanes that follow the clients. */
  served?(now: Instant, served: Served, effects: ScheduleEffects): void;
}

/** An operation of a client that has ended. */
export interface Served {
  readonly f: string;
  readonly key: string;
  /** The node that has answered, if one has. */
  readonly node?: NodeId | undefined;
  /** `unwritten` and `unread`: it has failed, was refused, or its outcome is unknown. */
  readonly result: 'changed' | 'unwritten' | 'seen' | 'unread';
}

/** The earlier one; null if there is neither. */
export const earlier = (one: Instant | null, other: Instant | null): Instant | null =>
  one === null || (other !== null && other < one) ? other : one;
