/**
 * Runs one nemesis of a schedule in a cycle: pause, inspect the cluster, plan a fault, and wait until it has ended. It has
 * at most one fault at a time. Every stage has a deadline, so it ends even without an answer.
 */
import type { NodeId } from '../core/ids.ts';
import { type Inspection, hasLeadership } from '../core/inspection.ts';
import type { Random } from '../core/random.ts';
import { nanoseconds, plus, type Duration, type Instant } from '../core/time.ts';
import { affectedNodes, type Result, type Fault } from '../environments/faults.ts';
import { explainExcess } from './bounds.ts';
import { type FaultScheduler, earlier } from './scheduler.ts';
import type { ScheduleEffects } from './fault-record.ts';
import { FaultTracker } from './fault-tracker.ts';
import type { NemesisVariant, NemesisView, PlannedFault } from './nemesis.ts';
import type { NemesisSelection } from './selection.ts';
import type { SchedulerContext } from './schedule-state.ts';
import { primary } from './targets.ts';
import { VariantBag } from './variant-bag.ts';

type Stage =
  | { readonly kind: 'pausing'; readonly until: Instant }
  | { readonly kind: 'inspecting'; readonly until: Instant; readonly round: number };

/** Whether a fault of a running program meets a node that is taken out. If that is stopped, nobody can prove the fault. */
const targetsRemovedNode = (faults: readonly Fault[]): boolean =>
  faults.some(
    (removal) =>
      removal.kind === 'membership' &&
      faults.some(
        (other) =>
          !['membership', 'partition', 'packets'].includes(other.kind) && affectedNodes(other).includes(removal.node),
      ),
  );

export class PeriodicScheduler implements FaultScheduler {
  readonly tracker: FaultTracker;
  readonly isExtendable = true;
  readonly #context: SchedulerContext;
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

  constructor(selection: NemesisSelection, context: SchedulerContext, random: Random, first: Instant) {
    this.#context = context;
    this.#name = selection.nemesis.name;
    this.#random = random;
    this.#isBounded = selection.exceedsAssumptions !== true;
    this.#bag = new VariantBag(selection.variants, random.fork('bag'));
    this.#stage = { kind: 'pausing', until: first };
    this.tracker = new FaultTracker(context, (now) => this.#pause(now, this.#jittered(context.interval)));
  }

  get until(): Instant | null {
    return earlier(this.tracker.until, this.#stage?.until ?? null);
  }

  stop(now: Instant, effects: ScheduleEffects): void {
    this.#stopped = true;
    this.#stage = null;
    this.tracker.stop(now, effects);
  }

  expire(now: Instant, effects: ScheduleEffects): void {
    this.tracker.expire(now, effects);
    const stage = this.#stage;
    if (stage === null || stage.until > now) return;
    if (stage.kind === 'pausing') this.#inspect(now, effects);
    else this.#plan(now, effects);
  }

  onInspection(now: Instant, round: number, node: NodeId, result: Result<Inspection>, effects: ScheduleEffects): void {
    if (this.#stage?.kind !== 'inspecting' || this.#stage.round !== round) return;
    if (result.ok) this.#inspections.set(node, result.value);
    this.#hasLeaders ||= result.ok && hasLeadership(result.value);
    this.#missing -= 1;
    if (this.#missing === 0) this.#plan(now, effects);
  }

  #inspect(now: Instant, effects: ScheduleEffects): void {
    const { nodes, inspectTimeout } = this.#context;
    const round = this.#context.nextRound();
    this.#inspections = new Map();
    this.#missing = nodes.length;
    this.#stage = { kind: 'inspecting', until: plus(now, inspectTimeout), round };
    for (const node of nodes) effects.inspect(round, node);
  }

  #plan(now: Instant, effects: ScheduleEffects): void {
    const { nodes, active, assumes, interval } = this.#context;
    const inspections = this.#inspections;
    const view = { nodes, inspections, active: [...active.values()], random: this.#random, assumes };
    const dealt = this.#bag.deal((variant) => this.#planWithin(variant, view));
    if (dealt === null) return this.#pause(now, nanoseconds(Math.ceil(interval / 5)));
    const { variant, planned } = dealt;
    const endTime = (startedAt: Instant): Instant => plus(startedAt, this.#jittered(interval));
    this.#stage = null;
    this.tracker.start(now, { nemesis: this.#name, variant: variant.name, ...planned }, endTime, effects);
  }

  /** Returns null for a fault that would exceed the assumptions together with the active ones. It has to wait. */
  #planWithin(variant: NemesisVariant, view: NemesisView): PlannedFault | null {
    if (this.#lacksLeader(variant, view)) return null;
    const planned = variant.plan(view);
    if (planned === null) return null;
    const together = [...view.active.map(({ fault }) => fault), planned.fault];
    if (this.#context.stopsRemoved === true && targetsRemovedNode(together)) return null;
    return !this.#isBounded || explainExcess(view.assumes, together, view.nodes) === null ? planned : null;
  }

  /** Whether the variant has to wait for an election. In a system without leaders, it chooses a random node instead. */
  #lacksLeader({ name }: NemesisVariant, view: NemesisView): boolean {
    if (this.#context.awaitsLeader?.includes(`${this.#name}:${name}`) !== true) return false;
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
