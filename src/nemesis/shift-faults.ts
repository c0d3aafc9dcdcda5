/** Begins and ends the faults of the shifts, within the assumptions of the claims. */
import type { NodeId } from '../core/ids.ts';
import type { Random } from '../core/random.ts';
import type { Instant } from '../core/time.ts';
import type { FaultId } from '../environments/faults.ts';
import { excess } from './bounds.ts';
import type { ScheduleEffects } from './fault-record.ts';
import { Hits } from './hits.ts';
import type { NemesisView } from './nemesis.ts';
import type { Shared } from './schedule-state.ts';
import type { NemesisSelection } from './selection.ts';
import { type Means, type MoveFault, faultOf } from './shift-moves.ts';
import type { Sightings } from './shift-sightings.ts';
import type { StrikePlan } from './strike-lane.ts';

/** The place of a fault that lasts until another one takes it. Each node has one for the last request about it. */
type Place = 'sideline' | 'lag' | 'freeze' | NodeId;

type ShiftFaultsPlan = StrikePlan & Pick<NemesisView, 'membership'>;

/** More requests of operators than this would only keep the leader busy with refusals. */
const mostOpenRequests = 2;

export class ShiftFaults {
  readonly hits: Hits;
  readonly #plan: ShiftFaultsPlan;
  readonly #shared: Shared;
  readonly #sightings: Sightings;
  readonly #random: Random;
  /** The nemeses that have had a fault. */
  readonly #used = new Set<string>();
  readonly #standing = new Map<Place, { readonly id: FaultId; readonly nodes: readonly NodeId[] }>();

  constructor(plan: ShiftFaultsPlan, shared: Shared, sightings: Sightings, random: Random) {
    this.hits = new Hits(shared);
    this.#plan = plan;
    this.#shared = shared;
    this.#sightings = sightings;
    this.#random = random;
  }

  get away(): readonly NodeId[] {
    return this.#standing.get('sideline')?.nodes ?? [];
  }

  get unused(): readonly NemesisSelection[] {
    return this.#plan.selections.filter(({ nemesis }) => !this.#used.has(nemesis.name));
  }

  means(inspections: NemesisView['inspections'] = this.#sightings.inspections): Means {
    const { active, nodes, assumes } = this.#shared;
    const { selections, pace, membership } = this.#plan;
    const view = { nodes, inspections, active: [...active.values()], random: this.#random, assumes, membership };
    return { view, selections, pace };
  }

  /** Null if the fault would go beyond the assumptions. At their limit, the nodes that are away must first come back. */
  begin(now: Instant, planned: MoveFault, until: Instant, effects: ScheduleEffects): FaultId | null {
    const { active, nodes, assumes } = this.#shared;
    const faults = [...active.values(), planned].map(({ fault }) => fault);
    if (excess(assumes, faults, nodes) !== null) return null;
    this.#used.add(planned.nemesis);
    if (planned.fault.kind === 'kill') for (const node of planned.fault.nodes) this.#sightings.forget(node);
    return this.hits.begin(now, planned, () => until, effects);
  }

  /** Begins the fault, if any, before the one in its place ends, so that the cluster has no moment to recover. */
  replace(now: Instant, place: Place, planned: MoveFault | null, effects: ScheduleEffects): void {
    const before = this.vacate(place);
    const id = planned && this.begin(now, planned, this.#plan.until, effects);
    if (planned !== null && id !== null) this.#standing.set(place, { id, nodes: planned.nodes });
    if (before !== null) this.hits.release(now, before, effects);
  }

  /** Frees the place. The caller must release the fault that had it. */
  vacate(place: Place): FaultId | null {
    const id = this.#standing.get(place)?.id ?? null;
    this.#standing.delete(place);
    return id;
  }

  /** Lets an operator ask the leader for something. Returns false if there is nothing to ask now. */
  request(now: Instant, effects: ScheduleEffects): boolean {
    const { nodes } = this.#shared;
    const free = nodes.filter((node) => this.hits.stageOf(this.#standing.get(node)?.id) !== 'beginning');
    if (nodes.length - free.length >= mostOpenRequests || this.hits.isAnswerLate(now)) return false;
    const means = this.means();
    // A fault that is ending only waits for its proof.
    const active = means.view.active.filter(({ id }) => this.hits.stageOf(id) !== 'ending');
    const planned = faultOf('request', free, { ...means, view: { ...means.view, active } });
    if (planned === null) return false;
    const { fault } = planned;
    if (fault.kind === 'membership' && fault.leads !== true) this.replace(now, fault.node, planned, effects);
    else this.begin(now, planned, now, effects);
    return true;
  }
}
