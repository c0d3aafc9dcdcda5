/** Begins and ends the faults of the shifts, within the assumptions of the claims. */
import type { NodeId } from '../core/ids.ts';
import type { Random } from '../core/random.ts';
import type { Instant } from '../core/time.ts';
import type { FaultId } from '../environments/faults.ts';
import { explainExcess } from './bounds.ts';
import type { ScheduleEffects } from './fault-record.ts';
import { FaultTracker } from './fault-tracker.ts';
import type { NemesisView } from './nemesis.ts';
import type { SchedulerContext } from './schedule-state.ts';
import type { NemesisSelection } from './selection.ts';
import { type PlanningContext, type ChurnFault, planChurnFault } from './churn/transitions.ts';
import type { ClusterView } from './churn/cluster-view.ts';
import type { ShortFaultPlan } from './burst-scheduler.ts';

/** The place of a fault that lasts until another one takes it. Each node has one for the last request about it. */
type Slot = 'sideline' | 'lag' | 'freeze' | NodeId;

type ChurnFaultsPlan = ShortFaultPlan & Pick<NemesisView, 'membership'>;

/** More requests of operators than this would only keep the leader busy with refusals. */
const maxPendingRequests = 2;

export class ChurnFaults {
  readonly tracker: FaultTracker;
  readonly #plan: ChurnFaultsPlan;
  readonly #context: SchedulerContext;
  readonly #cluster: ClusterView;
  readonly #random: Random;
  /** The nemeses that have had a fault. */
  readonly #used = new Set<string>();
  readonly #slots = new Map<Slot, { readonly id: FaultId; readonly nodes: readonly NodeId[] }>();

  constructor(plan: ChurnFaultsPlan, context: SchedulerContext, cluster: ClusterView, random: Random) {
    this.tracker = new FaultTracker(context);
    this.#plan = plan;
    this.#context = context;
    this.#cluster = cluster;
    this.#random = random;
  }

  get sidelined(): readonly NodeId[] {
    return this.#slots.get('sideline')?.nodes ?? [];
  }

  get unused(): readonly NemesisSelection[] {
    return this.#plan.selections.filter(({ nemesis }) => !this.#used.has(nemesis.name));
  }

  planningContext(inspections: NemesisView['inspections'] = this.#cluster.inspections): PlanningContext {
    const { active, nodes, assumes } = this.#context;
    const { selections, pace, membership } = this.#plan;
    const view = { nodes, inspections, active: [...active.values()], random: this.#random, assumes, membership };
    return { view, selections, pace };
  }

  /** Null if the fault would go beyond the assumptions. At their limit, the nodes that are away must first come back. */
  start(now: Instant, planned: ChurnFault, until: Instant, effects: ScheduleEffects): FaultId | null {
    const { active, nodes, assumes } = this.#context;
    const faults = [...active.values(), planned].map(({ fault }) => fault);
    if (explainExcess(assumes, faults, nodes) !== null) return null;
    this.#used.add(planned.nemesis);
    if (planned.fault.kind === 'kill') for (const node of planned.fault.nodes) this.#cluster.forget(node);
    return this.tracker.start(now, planned, () => until, effects);
  }

  /** Begins the fault, if any, before the one in its place ends, so that the cluster has no moment to recover. */
  replace(now: Instant, slot: Slot, planned: ChurnFault | null, effects: ScheduleEffects): void {
    const previous = this.vacate(slot);
    const id = planned && this.start(now, planned, this.#plan.until, effects);
    if (planned !== null && id !== null) this.#slots.set(slot, { id, nodes: planned.nodes });
    if (previous !== null) this.tracker.release(now, previous, effects);
  }

  /** Frees the place. The caller must release the fault that had it. */
  vacate(slot: Slot): FaultId | null {
    const id = this.#slots.get(slot)?.id ?? null;
    this.#slots.delete(slot);
    return id;
  }

  /** Lets an operator ask the leader for something. Returns false if there is nothing to ask now. */
  request(now: Instant, effects: ScheduleEffects): boolean {
    const { nodes } = this.#context;
    const free = nodes.filter((node) => this.tracker.stageOf(this.#slots.get(node)?.id) !== 'starting');
    if (nodes.length - free.length >= maxPendingRequests || this.tracker.isResultLate(now)) return false;
    const planning = this.planningContext();
    // A fault that is ending only waits for its proof.
    const active = planning.view.active.filter(({ id }) => this.tracker.stageOf(id) !== 'ending');
    const planned = planChurnFault('request', free, { ...planning, view: { ...planning.view, active } });
    if (planned === null) return false;
    const { fault } = planned;
    if (fault.kind === 'membership' && fault.leads !== true) this.replace(now, fault.node, planned, effects);
    else this.start(now, planned, now, effects);
    return true;
  }
}
