/** The base of all fault schedulers. Each scheduler of a schedule decides independently when to inject which faults. */
import type { NodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { Random } from '../../core/random.ts';
import type { Instant } from '../../core/time.ts';
import type { Result, ThreadStall, Trigger } from '../../environments/faults.ts';
import type { FaultRecord, ScheduleEffects } from './fault-record.ts';
import { FaultTracker } from './fault-tracker.ts';
import type { NemesisView, PlannedFault } from '../../nemesis/nemesis.ts';
import type { DumpRequest } from '../../core/store-commands.ts';
import { InspectionPoll } from './inspection-poll.ts';
import type { SchedulerContext } from './scheduler-context.ts';

/** `Stage` is the scheduler's state between two calls. Its field `until` is the deadline of the stage. */
export abstract class FaultScheduler<
  Stage extends { readonly until: Instant | null } = { readonly until: Instant | null },
> {
  /** Tracks this scheduler's faults. The schedule forwards the environment's results to it. */
  readonly tracker: FaultTracker;
  /** Whether the schedule may extend this scheduler's faults, so that faults on the same nodes overlap. */
  readonly isExtendable: boolean = false;
  /** Whether a stage that inspects the nodes ends as soon as all have responded, instead of at its deadline. */
  protected readonly endsAtLastResponse: boolean = false;
  protected readonly context: SchedulerContext;
  protected readonly random: Random;
  protected readonly poll: InspectionPoll;
  /** The current stage, or null if nothing is due. */
  protected stage: Stage | null = null;
  protected isStopped = false;

  constructor(context: SchedulerContext, random: Random) {
    this.context = context;
    this.random = random;
    this.poll = new InspectionPoll(context);
    this.tracker = new FaultTracker(
      context,
      (now) => this.onStarted?.(now),
      (now, fault) => this.onEnded?.(now, fault),
    );
  }

  /** The time at which to call `expire`. Null once the scheduler has stopped and its faults have ended. */
  get until(): Instant | null {
    return earlier(this.tracker.until, this.stage?.until ?? null);
  }

  /** Whether new periodic faults must wait for this scheduler. */
  get holdsBackOthers(): boolean {
    return false;
  }

  /** Stops injecting faults and ends the active ones. */
  stop(now: Instant, effects: ScheduleEffects): void {
    this.isStopped = true;
    this.stage = null;
    this.poll.close();
    this.tracker.stop(now, effects);
  }

  expire(now: Instant, effects: ScheduleEffects): void {
    this.tracker.expire(now, effects);
    if (this.stage !== null && (this.stage.until ?? Infinity) <= now) this.endStage(now, this.stage, effects);
  }

  /** Receives a node's response to `ScheduleEffects.inspect`. */
  onInspection(
    now: Instant,
    requestId: number,
    node: NodeId,
    result: Result<Inspection>,
    effects: ScheduleEffects,
  ): void {
    if (!this.poll.record(requestId, node, result)) return;
    this.onResponse?.(node, result);
    if (this.endsAtLastResponse && this.poll.isComplete && this.stage !== null) this.endStage(now, this.stage, effects);
  }

  /** Called when the time of a stage is up. */
  protected abstract endStage(now: Instant, stage: Stage, effects: ScheduleEffects): void;
  /** Called for each response in this scheduler's current poll of the nodes. */
  protected onResponse?(node: NodeId, result: Result<Inspection>): void;
  /** Called when the injection of a fault completes or times out. */
  protected onStarted?(now: Instant): void;
  /** Called when the healing of a fault completes or times out. */
  protected onEnded?(now: Instant, fault: FaultRecord): void;

  /** Ends the poll of the nodes, and returns the view that a nemesis plans with. */
  protected closePoll(): NemesisView {
    const { nodes, active, assumes } = this.context;
    return { nodes, inspections: this.poll.close(), active: [...active.values()], random: this.random, assumes };
  }

  /** Called when the node input requested with `ScheduleEffects.awaitInput` occurs. */
  onInput?(now: Instant, requestId: number, nodes: readonly NodeId[], effects: ScheduleEffects): void;
  /** Receives the triggers requested with `ScheduleEffects.watchTriggers` and `countSteps`. */
  onTrigger?(now: Instant, trigger: Trigger, effects: ScheduleEffects): void;
  /** Called when a thread has been accepted for a stall. */
  onThreadStall?(now: Instant, fault: ThreadStall, effects: ScheduleEffects): void;
  /** Called when a client operation completes. */
  onOperation?(now: Instant, operation: CompletedOperation, effects: ScheduleEffects): void;
  /** Called when a script orders a fault to be injected or healed. */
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
  /** When the operation was invoked. Set only if it has changed data. */
  readonly wroteAfter?: Instant | undefined;
  /** The node that responded, if any. */
  readonly node?: NodeId | undefined;
  /** `not-ok` means that the operation failed, was refused or has an unknown outcome. */
  readonly result: 'write-ok' | 'write-not-ok' | 'read-ok' | 'read-not-ok';
  /**
   * Whether the system rejected the write because of its data, as when a cas finds a value other than the expected one.
   */
  readonly isRefused?: boolean;
  /**
   * Set if the operation has dumped the nodes' data for the workload `commands` or `races`. It may request the next
   * fault.
   */
  readonly request?: Pick<DumpRequest, 'event' | 'lead' | 'holdsFor' | 'repeats'>;
}

/** Returns the earlier of two instants, ignoring null. */
export const earlier = (one: Instant | null, other: Instant | null): Instant | null =>
  one === null || (other !== null && other < one) ? other : one;
