/**
 * Quorum churn keeps only a bare majority of the nodes working, and keeps changing which nodes form it. Spare replicas
 * hide bugs, because state that one node loses survives on another. Two bare majorities may share only a single node,
 * and then safety depends entirely on what that node has promised and persisted.
 *
 * The nodes outside the working majority are called sidelined, and each change to that set is a transition. This
 * scheduler waits for the cluster to warm up, and then inspects the nodes before each transition. The controller
 * (controller.ts) performs the transitions.
 */
import type { NodeId } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import type { Random } from '../../../core/random.ts';
import { type Instant, microseconds, nanoseconds, plus } from '../../../core/time.ts';
import type { Result, Trigger } from '../../../environments/faults.ts';
import type { ScheduleEffects } from '../fault-record.ts';
import type { NemesisView } from '../../../nemesis/nemesis.ts';
import { type CompletedOperation, FaultScheduler } from '../scheduler.ts';
import type { SchedulerContext } from '../scheduler-context.ts';
import { ChurnFaults, type ChurnFaultsPlan, type ChurnState } from './transitions.ts';
import { ClusterView } from './cluster-view.ts';
import { ChurnController } from './controller.ts';
import type { ChurnPreset } from './profile.ts';

export interface ChurnOptions
  extends Pick<NemesisView, 'membership'>, Pick<ChurnState, 'hasByzantineQuorums' | 'groupNodes'> {
  readonly transitions: number;
  /** Default: a random preset that suits the cluster. */
  readonly preset?: ChurnPreset | undefined;
  /** The workload's functions. Each should succeed during the warmup, which is the only period without faults. */
  readonly functions: readonly string[];
  /** Whether the churn ends when a majority seems stalled, so that the liveness phase can judge that majority. */
  readonly endsAtStall?: boolean;
}

type Stage =
  /** Clients run at their normal rate, without faults. */
  | { readonly kind: 'warmup'; readonly until: Instant }
  | { readonly kind: 'inspecting'; readonly until: Instant; readonly controller: ChurnController | null }
  /** Quorum churn is in progress. `until` mirrors the controller's next deadline. */
  | { readonly kind: 'running'; readonly until: Instant | null; readonly controller: ChurnController };

/**
 * The warmup ends after `writes` writes if every function has succeeded. Otherwise it ends after `maxWrites` writes; it
 * cannot wait for all functions, because some are used only in the final phase. `timeout` bounds its duration, in
 * multiples of the system's longest timeout.
 */
const warmup = { writes: 6, maxWrites: 40, timeout: 15 };

export class ChurnScheduler extends FaultScheduler<Stage> {
  readonly #plan: ChurnFaultsPlan & ChurnOptions;
  readonly #cluster: ClusterView;
  readonly #faults: ChurnFaults;
  readonly #pendingFunctions: Set<string>;
  #writes = 0;
  /** Whether a write has succeeded since the warmup. */
  #hasWritten = false;

  constructor(plan: ChurnFaultsPlan & ChurnOptions, context: SchedulerContext, random: Random) {
    super(context, random);
    this.#plan = plan;
    this.#cluster = new ClusterView(context.nodes);
    this.#faults = new ChurnFaults(plan, context, this.tracker, this.#cluster, random);
    this.#pendingFunctions = new Set(plan.functions);
    const paces = this.#skipsWarmup ? 0 : warmup.timeout;
    this.stage = { kind: 'warmup', until: plus(plan.first, nanoseconds(paces * plan.pace)) };
  }

  get #skipsWarmup(): boolean {
    return this.#plan.preset === 'empty-logs';
  }

  override stop(now: Instant, effects: ScheduleEffects): void {
    effects.pauseClients(now);
    super.stop(now, effects);
  }

  protected endStage(now: Instant, stage: Stage, effects: ScheduleEffects): void {
    if (stage.kind === 'warmup') return this.#inspect(now, null, effects);
    if (stage.kind === 'inspecting') return this.#advance(now, stage.controller, effects);
    stage.controller.expire(now, effects);
    if (stage.controller.due > now) return;
    // A run that ended before a write would be inconclusive.
    const mayEnd = this.#plan.endsAtStall === true && this.#hasWritten;
    const stall = mayEnd ? stage.controller.checkStall(now, effects) : 'none';
    if (stall === 'waiting') return;
    // A short churn, or one without a warmup, continues until a write has succeeded. Otherwise it might test nothing.
    const needsWrite = (this.#skipsWarmup || this.#plan.style.hasShortChurn) && !this.#hasWritten;
    if (stall === 'none' && (needsWrite || stage.controller.transitionCount < this.#plan.transitions))
      return this.#inspect(now, stage.controller, effects);
    this.stage = null;
    effects.pauseClients(now);
    effects.finished();
  }

  protected override onResponse(node: NodeId, result: Result<Inspection>): void {
    if (result.ok) this.#cluster.observe(node, result.value);
  }

  override onTrigger(now: Instant, trigger: Trigger, effects: ScheduleEffects): void {
    if (trigger.kind === 'turn') this.#cluster.observe(trigger.node, trigger.after);
    if (this.stage?.kind === 'running') this.stage.controller.onTrigger(now, trigger, effects);
  }

  override onOperation(now: Instant, operation: CompletedOperation, effects: ScheduleEffects): void {
    const { f, node, result } = operation;
    if (result === 'read-ok' && node !== undefined) this.#cluster.recordRead(node);
    this.#hasWritten ||= result === 'write-ok' && this.stage?.kind === 'running';
    if (this.stage?.kind === 'running') return this.stage.controller.onOperation(now, operation, effects);
    if (this.stage?.kind !== 'warmup') return;
    if (result === 'write-ok') this.#writes++;
    if (result === 'write-ok' || result === 'read-ok') this.#pendingFunctions.delete(f);
    if (this.#writes >= (this.#pendingFunctions.size === 0 ? warmup.writes : warmup.maxWrites))
      this.#inspect(now, null, effects);
  }

  /**
   * Inspects the nodes. Healthy nodes respond immediately, and the short deadline keeps unresponsive nodes from
   * delaying the transition.
   */
  #inspect(now: Instant, controller: ChurnController | null, effects: ScheduleEffects): void {
    this.stage = { kind: 'inspecting', until: plus(now, microseconds(1)), controller };
    this.poll.open(effects);
  }

  #advance(now: Instant, existing: ChurnController | null, effects: ScheduleEffects): void {
    const controller = existing ?? new ChurnController(now, this.#plan, this.#faults, this.#cluster, this.random);
    if (existing === null) controller.start(effects);
    this.stage = {
      kind: 'running',
      controller,
      get until() {
        return controller.until;
      },
    };
    controller.advance(now, this.poll.close(), effects);
  }
}
