/** The requests of the schedule to its environment, and the record of each fault. */
import type { NodeId } from '../core/ids.ts';
import type { Random } from '../core/random.ts';
import { type Instant } from '../core/time.ts';
import type { Result, Countdown, Fault, FaultId } from '../environments/faults.ts';

/** Effects may be answered immediately, from within the step. */
export interface ScheduleEffects {
  start(id: FaultId, fault: Fault): void;
  /** Only called after `begin` was answered or has timed out. */
  end(id: FaultId): void;
  /** The answer must contain the round. */
  inspect(round: number, node: NodeId): void;
  /** See `Faults`. The answer must contain the round. Default: nobody sees such moments. */
  awaitInput?(round: number, random: Random): void;
  watchTriggers(favoured: number): void;
  countSteps(countdown: Countdown): void;
  /** Clients begin no operation before that instant. Replaces the previous request. */
  pauseClients(until: Instant): void;
  /**
   * A client of this node begins an operation at once, also in a lull, unless all of them are busy. If the workload can, the
   * operation changes something or only looks, and has this key.
   */
  sendRequest(home: NodeId, purpose: 'write' | 'read', key?: string): void;
  /** The last move of the shifts is over, so the main phase may end before its time limit. */
  finished(): void;
  /** Requests a tick at that instant. Replaces the previous request. */
  wakeAt(at: Instant): void;
  /** For the journal: the new state of a fault after `change`. The record is immutable. */
  record(change: FaultChange, fault: FaultRecord): void;
  /** Called once after `stop`, when every fault has ended or the end has timed out. */
  done(): void;
}

/** `begin` and `end`: requested. `begun` and `ended`: answered, with a proof or an error. */
export type FaultChange = 'begin' | 'begun' | 'end' | 'ended';

/** The data about a fault in the journal, the coverage gate and schedule.json. */
export interface FaultRecord {
  readonly id: FaultId;
  readonly nemesis: string;
  readonly variant: string;
  readonly fault: Fault;
  readonly targets: string;
  /** The affected nodes. */
  readonly nodes: readonly NodeId[];
  /** When `begin` was requested. */
  readonly startAt: Instant;
  /** When `begin` was answered or timed out. Null before that. */
  readonly startedAt: Instant | null;
  readonly confirmation: Result<string> | null;
  readonly endAt: Instant | null;
  readonly endedAt: Instant | null;
  /** The proof that the fault is undone, or an error. Null before `ended`. */
  readonly healed: Result<string> | null;
}
