/**
 * Runs one nemesis of a schedule in a cycle: pause, inspect the cluster, plan a fault, and wait until it has ended. It has
 * at most one fault at a time. Every stage has a deadline, so it ends even without an answer.
 */
import type { NodeId } from '../core/ids.ts';
import { type Inspection, hasLeadership } from '../core/inspection.ts';
import type { Random } from '../core/random.ts';
import { nanoseconds, plus, type Duration, type Instant } from '../core/time.ts';
import { affectedNodes, type Result, type Fault } from '../environments/faults.ts';
import { excess } from './bounds.ts';
import { type FaultLane, earlier } from './fault-lane.ts';
import type { ScheduleEffects } from './fault-record.ts';
import { Hits } from './hits.ts';
import type { NemesisVariant, NemesisView, PlannedFault } from './nemesis.ts';
import type { NemesisSelection } from './selection.ts';
import type { Shared } from './schedule-state.ts';
import { primary } from './targets.ts';
import { VariantBag } from './variant-bag.ts';

type Stage =
  | { readonly kind: 'pausing'; readonly until: Instant }
  | { readonly kind: 'inspecting'; readonly until: Instant; readonly round: number };

/** Whether a fault of a running program meets a node that is taken out. If that is stopped, nobody can prove the fault. */
const hitsRemoved = (faults: readonly Fault[]): boolean =>
  faults.some(
    (removal) =>
      removal.kind === 'membership' &&
      faults.some(
        (other) =>
          !['membership', 'partition', 'packets'].includes(other.kind) && affectedNodes(other).includes(removal.node),
      ),
  );

export class Lane implements FaultLane {
  readonly hits: Hits;
  readonly isFlexible = true;
  readonly #shared: Shared;
  readonly #name: string;
  readonly #random: Random;
  readonly #bag: VariantBag;
  readonly #isBounded: boolean;
  /** Null while there is a fault, and after `stop`. */
  #stage: Stage | null;
  #stopped = false;
  /** The answers of nodes in the current round. */
  #inspections = new Map<NodeId, Inspection>();
  /** Number of nodes that have not answered yet. */
  #missing = 0;
  /** Whether any inspection so far has shown that the system has leaders. */
  #hasLeaders = false;

  constructor(selection: NemesisSelection, shared: Shared, random: Random, first: Instant) {
    this.#shared = shared;
    this.#name = selection.nemesis.name;
    this.#random = random;
    this.#isBounded = selection.goesBeyond !== true;
    this.#bag = new VariantBag(selection.variants, random.fork('bag'));
    this.#stage = { kind: 'pausing', until: first };
    this.hits = new Hits(shared, (now) => this.#pause(now, this.#jittered(shared.interval)));
  }

  get until(): Instant | null {
    return earlier(this.hits.until, this.#stage?.until ?? null);
  }

  stop(now: Instant, effects: ScheduleEffects): void {
    this.#stopped = true;
    this.#stage = null;
    this.hits.stop(now, effects);
  }

  expire(now: Instant, effects: ScheduleEffects): void {
    this.hits.expire(now, effects);
    const stage = this.#stage;
    if (stage === null || stage.until > now) return;
    if (stage.kind === 'pausing') this.#inspect(now, effects);
    else this.#plan(now, effects);
  }

  inspected(now: Instant, round: number, node: NodeId, answer: Result<Inspection>, effects: ScheduleEffects): void {
    if (this.#stage?.kind !== 'inspecting' || this.#stage.round !== round) return;
    if (answer.ok) this.#inspections.set(node, answer.value);
    this.#hasLeaders ||= answer.ok && hasLeadership(answer.value);
    this.#missing -= 1;
    if (this.#missing === 0) this.#plan(now, effects);
  }

  #inspect(now: Instant, effects: ScheduleEffects): void {
    const { nodes, inspectTimeout } = this.#shared;
    const round = this.#shared.nextRound();
    this.#inspections = new Map();
    this.#missing = nodes.length;
    this.#stage = { kind: 'inspecting', until: plus(now, inspectTimeout), round };
    for (const node of nodes) effects.inspect(round, node);
  }

  #plan(now: Instant, effects: ScheduleEffects): void {
    const { nodes, active, assumes, interval } = this.#shared;
    const inspections = this.#inspections;
    const view = { nodes, inspections, active: [...active.values()], random: this.#random, assumes };
    const dealt = this.#bag.deal((variant) => this.#planWithin(variant, view));
    if (dealt === null) return this.#pause(now, nanoseconds(Math.ceil(interval / 5)));
    const { variant, planned } = dealt;
    const endOf = (begunAt: Instant): Instant => plus(begunAt, this.#jittered(interval));
    this.#stage = null;
    this.hits.begin(now, { nemesis: this.#name, variant: variant.name, ...planned }, endOf, effects);
  }

  /** Returns null for a fault that would exceed the assumptions together with the active ones. It has to wait. */
  #planWithin(variant: NemesisVariant, view: NemesisView): PlannedFault | null {
    if (this.#lacksLeader(variant, view)) return null;
    const planned = variant.plan(view);
    if (planned === null) return null;
    const together = [...view.active.map(({ fault }) => fault), planned.fault];
    if (this.#shared.stopsRemoved === true && hitsRemoved(together)) return null;
    return !this.#isBounded || excess(view.assumes, together, view.nodes) === null ? planned : null;
  }

  /** Whether the variant has to wait for an election. In a system without leaders, it chooses a random node instead. */
  #lacksLeader({ name }: NemesisVariant, view: NemesisView): boolean {
    if (this.#shared.awaitsLeader?.includes(`${this.#name}:${name}`) !== true) return false;
    return primary(view) === null && (this.#hasLeaders || view.inspections.size === 0);
  }

  #pause(now: Instant, duration: Duration): void {
    if (!this.#stopped) this.#stage = { kind: 'pausing', until: plus(now, duration) };
  }

  /** Between 60% and 140% of the duration, so that faults of different nemeses overlap in varying ways. */
  #jittered(duration: Duration): Duration {
    return nanoseconds(Math.ceil(duration * (0.6 + 0.8 * this.#random.unit())));
  }
}
