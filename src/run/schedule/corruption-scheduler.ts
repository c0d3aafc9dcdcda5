/**
 * Corrupts the data of a minority of the nodes. A store cannot tell a damaged end of its log from a torn write, so a
 * correct node may forget writes that it has acknowledged (Alagappan et al., "Protocol-Aware Recovery for Consensus-Based
 * Storage", FAST 2018). A node is therefore killed first, and corrupted only after the other nodes have committed a write
 * without it. By then, a majority without the node has the whole log.
 */
import type { NodeId } from '../../core/ids.ts';
import { type Inspection, splitByGroup } from '../../core/inspection.ts';
import type { Random } from '../../core/random.ts';
import { type Instant, nanoseconds, plus } from '../../core/time.ts';
import type { FaultId, Result } from '../../environments/faults.ts';
import { isMinorityOfEach } from '../../nemesis/bounds.ts';
import type { NemesisView, PlannedFault } from '../../nemesis/nemesis.ts';
import { groupPrimaries } from '../../nemesis/targets.ts';
import type { ScheduleEffects } from './fault-record.ts';
import { fitsActiveFaults } from './periodic-scheduler.ts';
import { type CompletedOperation, FaultScheduler } from './scheduler.ts';
import type { SchedulerContext } from './scheduler-context.ts';
import type { NemesisSelection } from './selection.ts';

export interface CorruptionPlan {
  readonly selection: NemesisSelection;
  /** The nodes of each fixed role. */
  readonly roles: readonly (readonly NodeId[])[];
  readonly changesMembers: boolean;
  readonly start: Instant;
}

/** A corruption whose node has been killed. */
interface Pending {
  readonly corruption: PlannedFault & { readonly nemesis: string; readonly variant: string };
  readonly kill: FaultId;
  hasCommitted: boolean;
}

interface Stage {
  readonly kind: 'pausing' | 'inspecting';
  readonly until: Instant;
}

/** In multiples of the nemesis interval. After `maxDowntime` without a write, the node restarts with intact data. */
const times = { first: 0.5, poll: 0.2, maxDowntime: 3, pause: 1 };

export class CorruptionScheduler extends FaultScheduler<Stage> {
  protected override readonly endsAtLastResponse = true;
  readonly #plan: CorruptionPlan;
  /** The last inspection of each node. One that names no group does not replace an earlier one. */
  readonly #known = new Map<NodeId, Inspection>();
  #pending: Pending | null = null;
  #nextAt: Instant;
  #hasTried = false;

  constructor(plan: CorruptionPlan, context: SchedulerContext, random: Random) {
    super(context, random);
    this.#plan = plan;
    this.#nextAt = this.#after(plan.start, times.first);
    // Inspect at once, to learn the groups before other faults silence their nodes.
    this.stage = { kind: 'pausing', until: plan.start };
  }

  /**
   * The first corruption goes before the other faults. With a node down, any other fault is likely to prevent the write
   * that it waits for, and a short run has no time for a second attempt.
   */
  override get holdsBackOthers(): boolean {
    return this.context.corrupted.size === 0 && (!this.#hasTried || this.#pending !== null);
  }

  protected override onEnded(now: Instant): void {
    this.#pending = null;
    this.#nextAt = this.#after(now, times.pause);
  }

  override onOperation(_now: Instant, { wroteAfter }: CompletedOperation): void {
    const killedAt = this.tracker.held?.fault.startedAt ?? Infinity;
    if (this.#pending !== null && (wroteAfter ?? 0) > killedAt) this.#pending.hasCommitted = true;
  }

  protected endStage(now: Instant, stage: Stage, effects: ScheduleEffects): void {
    if (stage.kind === 'pausing') {
      this.stage = { kind: 'inspecting', until: plus(now, this.context.inspectTimeout) };
      return this.poll.open(effects);
    }
    this.stage = { kind: 'pausing', until: this.#after(now, times.poll) };
    const view = this.closePoll();
    if (this.#pending !== null) this.#corrupt(now, this.#pending, view, effects);
    else if (now >= this.#nextAt && this.tracker.until === null && this.context.isQuiet?.(now) !== true)
      this.#kill(now, view, effects);
  }

  protected override onResponse(node: NodeId, result: Result<Inspection>): void {
    if (result.ok && (!this.#known.has(node) || (result.value.groups ?? []).length > 0))
      this.#known.set(node, result.value);
  }

  #kill(now: Instant, view: NemesisView, effects: ScheduleEffects): void {
    const { nemesis, variants, exceedsAssumptions } = this.#plan.selection;
    const variant = this.random.pick(variants);
    this.#hasTried = true;
    // The variant skips unresponsive nodes, so list the nodes that must stay intact among them.
    const unresponsive = view.nodes.filter((node) => !view.inspections.has(node) || !this.#keepsMinority(node));
    const planned = variant.plan({ ...view, unresponsive });
    if (planned === null || !fitsActiveFaults(planned.fault, this.context, exceedsAssumptions !== true)) return;
    const corruption = { nemesis: nemesis.name, variant: variant.name, ...planned };
    const fault = { kind: 'kill', nodes: planned.nodes } as const;
    const kill = this.tracker.start(now, { ...corruption, fault }, (at) => this.#after(at, times.maxDowntime), effects);
    this.#pending = { corruption, kill, hasCommitted: false };
  }

  #corrupt(
    now: Instant,
    { corruption, kill, hasCommitted }: Pending,
    view: NemesisView,
    effects: ScheduleEffects,
  ): void {
    if (!hasCommitted || this.tracker.stageOf(kill) !== 'holding') return;
    // A write shows the progress of only one group, so every group must also be led, and free of other faults.
    const groups = [...splitByGroup(this.#known).values()];
    const led = groups.filter((members) => [...members.values()].some(({ role }) => role !== 'node')).length;
    if (groups.length > 1 && (groupPrimaries(view).size < led || view.active.length > 1)) return;
    this.#pending = null;
    for (const node of corruption.nodes) this.context.corrupted.add(node);
    this.tracker.start(now, corruption, (corruptedAt) => corruptedAt, effects);
    this.tracker.release(now, kill, effects);
  }

  #keepsMinority(node: NodeId): boolean {
    const { roles, changesMembers } = this.#plan;
    const groups = Array.from(splitByGroup(this.#known).values(), (members) => [...members.keys()]);
    if (groups.length > 0 && !groups.flat().includes(node)) return false;
    return isMinorityOfEach([...this.context.corrupted, node], [...roles, ...groups], changesMembers);
  }

  #after(now: Instant, intervals: number): Instant {
    return plus(now, nanoseconds(Math.ceil(intervals * this.context.interval * (0.6 + 0.8 * this.random.unit()))));
  }
}
