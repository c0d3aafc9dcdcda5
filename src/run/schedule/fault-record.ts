/** The effects that a schedule requests from its host, and the record that it keeps of each fault. */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { type Instant } from '../../core/time.ts';
import type { Result, Countdown, Fault, FaultId, StallCandidate } from '../../environments/faults.ts';

/** The host may respond to an effect synchronously, from within the step that requested it. */
export interface ScheduleEffects {
  start(id: FaultId, fault: Fault): void;
  /** Heals a fault. Only called after `start` has returned a result or timed out. */
  end(id: FaultId): void;
  /** Inspects a node. The response must carry the same `requestId`. */
  inspect(requestId: number, node: NodeId): void;
  /** See `Faults.awaitInput`. The response must carry the same `requestId`. If omitted, no node input is ever reported. */
  awaitInput?(requestId: number, random: Random): void;
  watchTriggers(favoured: number): void;
  countSteps(countdown: Countdown): void;
  /** See `Faults.watchStalls`. An accepted thread causes a `stalled` input. */
  watchStalls?(accepts: ((now: Instant, candidate: StallCandidate) => boolean) | null): void;
  /** Makes the clients continue with new keys. */
  replaceKeys?(): void;
  /** Stops clients from starting operations before `until`. Replaces the previous pause. */
  pauseClients(until: Instant): void;
  /**
   * Makes an idle client of node `home` start an operation now, even while clients are paused. Does nothing if all of
   * that node's clients are busy. The operation matches `purpose` and `key` if the workload can generate such a call.
   */
  sendRequest(home: NodeId, purpose: 'write' | 'read', key?: string): void;
  /** Makes an idle client of node `home` read `key` now, even if the workload no longer uses that key. */
  readKey?(home: NodeId, key: string): void;
  /**
   * Reports that quorum churn or a series of failovers is complete, so the main phase may end before its time limit. With
   * `isStalled`, the phase is not extended, because that would heal the faults under which the cluster has stalled.
   */
  finished(isStalled?: boolean): void;
  /** Requests a tick at that instant. Replaces the previous request. */
  wakeAt(at: Instant): void;
  /** Reports the state of a fault after `change`, for the journal. The record is immutable. */
  record(change: FaultChange, fault: FaultRecord): void;
  /** Called once after `stop`, when every fault has been healed or its healing has timed out. */
  done(): void;
}

/**
 * The stages of a fault, as stored in the journal. `begin` and `end` mean that injection or healing was requested;
 * `begun` and `ended` mean that the environment responded with a confirmation or an error.
 */
export type FaultChange = 'begin' | 'begun' | 'end' | 'ended';

/** The state of one fault. The journal, the coverage checks and schedule.json are derived from it. */
export interface FaultRecord {
  readonly id: FaultId;
  readonly nemesis: string;
  readonly variant: string;
  readonly fault: Fault;
  readonly targets: string;
  /** The affected nodes. */
  readonly nodes: readonly NodeId[];
  /** When injection was requested. */
  readonly startAt: Instant;
  /** When injection completed or timed out. Null until then. */
  readonly startedAt: Instant | null;
  readonly confirmation: Result<string> | null;
  readonly endAt: Instant | null;
  readonly endedAt: Instant | null;
  /** The confirmation that the fault was healed, or an error. Null until healing completes or times out. */
  readonly healed: Result<string> | null;
}

/** The variant name that histories record for a fault planned by the `shortFault` hook. */
export const shortFaultVariant = 'strike';
