/**
 * Runs one nemesis in a loop: pause, inspect the cluster, inject a fault, and wait for it to end. At most one fault is
 * active at a time. Every stage has a deadline, so the loop makes progress even if the environment never responds.
 */
import type { NodeId } from '../../core/ids.ts';
import { type Inspection, hasLeadership } from '../../core/inspection.ts';
import type { Random } from '../../core/random.ts';
import { nanoseconds, plus, type Duration, type Instant } from '../../core/time.ts';
import { affectedNodes, upgradedNodes, type Result, type Fault } from '../../environments/faults.ts';
import { explainExcess, keepsMajorities } from '../../nemesis/bounds.ts';
import type { ScheduleEffects } from './fault-record.ts';
import { GroupRotation } from './group-rotation.ts';
import type { NemesisVariant, NemesisView, PlannedFault } from '../../nemesis/nemesis.ts';
import { FaultScheduler } from './scheduler.ts';
import type { SchedulerContext } from './scheduler-context.ts';
import type { NemesisSelection } from './selection.ts';
import { primary, untouchedBy } from '../../nemesis/targets.ts';

/** The scheduler's state between two faults. It has no stage while a fault is active. */
interface Stage {
  readonly kind: 'pausing' | 'inspecting';
  readonly until: Instant;
}

/**
 * Whether one of the faults needs a running process, but targets a node that has been removed from the cluster. If
 * removed nodes are stopped, such a fault cannot be confirmed.
 */
const targetsRemovedNode = (faults: readonly Fault[]): boolean =>
  faults.some(
    (removal) =>
      removal.kind === 'membership' &&
      faults.some(
        (other) =>
          !['membership', 'partition', 'packets'].includes(other.kind) && affectedNodes(other).includes(removal.node),
      ),
  );

/** Whether the fault can join the active faults. With `isBounded`, they must together stay within the assumptions. */
export function fitsActiveFaults(fault: Fault, context: SchedulerContext, isBounded: boolean): boolean {
  // These faults cannot be confirmed without a running process, and a corrupted node may have exited.
  const needsProcess = fault.kind === 'pause' || fault.kind === 'clock' || fault.kind === 'disk';
  if (needsProcess && fault.nodes.some((node) => context.corrupted.has(node))) return false;
  const together = [...Array.from(context.active.values(), (one) => one.fault), fault];
  if (context.stopsRemoved === true && targetsRemovedNode(together)) return false;
  return !isBounded || explainExcess(context.assumes, together, context.nodes) === null;
}

/** A variant picks random nodes, so it gets this many attempts to find suitable ones. */
const maxAttempts = 10;

export class PeriodicScheduler extends FaultScheduler<Stage> {
  protected override readonly endsAtLastResponse = true;
  override readonly isExtendable = true;
  readonly #name: string;
  readonly #bag: VariantBag;
  /** The variants that the nemesis may use to cause a failover. */
  readonly #variants: readonly NemesisVariant[];
  #count = 0;
  readonly #groups = new GroupRotation();
  readonly #isBounded: boolean;
  /** Whether any inspection so far has shown that the system has leaders. */
  #hasLeaders = false;
  /** Whether any inspection so far has succeeded. */
  #isInspectable = false;

  constructor(selection: NemesisSelection, context: SchedulerContext, random: Random, first: Instant) {
    super(context, random);
    this.#name = selection.nemesis.name;
    this.#isBounded = selection.exceedsAssumptions !== true;
    this.#variants =
      context.anyVariant?.includes(this.#name) === true ? selection.nemesis.variants : selection.variants;
    this.#bag = new VariantBag(selection.variants, random.fork('bag'));
    this.stage = { kind: 'pausing', until: first };
  }

  override expire(now: Instant, effects: ScheduleEffects): void {
    const { held } = this.tracker;
    if (held !== null && this.context.pacing !== undefined)
      this.tracker.holdUntil(this.context.pacing.holdsUntil(held.fault.id, now));
    super.expire(now, effects);
  }

  /** Ends a partition, so that the other nodes can continue without the stalled one. */
  override onThreadStall(now: Instant, _fault: Fault, effects: ScheduleEffects): void {
    const record = this.tracker.held?.fault;
    if (record?.fault.kind === 'partition') this.tracker.release(now, record.id, effects);
  }

  protected override onEnded(now: Instant): void {
    this.#pause(now, this.#jittered(this.context.interval));
  }

  protected endStage(now: Instant, stage: Stage, effects: ScheduleEffects): void {
    if (stage.kind === 'inspecting') this.#plan(now, effects);
    else if (this.context.isQuiet?.(now) === true || this.context.isHeldBack?.() === true)
      this.#pause(now, this.#jittered(this.#retryPause));
    else this.#inspect(now, effects);
  }

  protected override onResponse(_node: NodeId, result: Result<Inspection>): void {
    this.#isInspectable ||= result.ok;
    this.#hasLeaders ||= result.ok && hasLeadership(result.value);
  }

  #inspect(now: Instant, effects: ScheduleEffects): void {
    this.stage = { kind: 'inspecting', until: plus(now, this.context.inspectTimeout) };
    this.poll.open(effects);
  }

  #plan(now: Instant, effects: ScheduleEffects): void {
    const { nodes, clocks, interval, pacing, active, sparing, upgraded } = this.context;
    const seen = this.closePoll();
    // Another nemesis may have injected its fault during the inspection.
    if (pacing?.isQuiet(now) === true) return this.#pause(now, this.#retryPause);
    const unresponsive = this.#isInspectable ? nodes.filter((node) => !seen.inspections.has(node)) : [];
    const view = { ...seen, unresponsive, clocks, upgraded };
    const plan = (variant: NemesisVariant): PlannedFault | null =>
      this.#groups.next(variant, view, (turn) => this.#planWithin(variant, turn));
    const spares = pacing?.sparesMajorities === true && this.#count % 2 === 0;
    const mustSpare = spares || [...active.keys()].some((id) => sparing?.has(id) === true);
    const dealt =
      this.#aimAtLeader(view, plan) ??
      (mustSpare ? this.#bag.deal((variant) => this.#planSparing(() => plan(variant))) : null) ??
      (mustSpare && active.size > 0 ? null : this.#bag.deal(plan));
    if (dealt === null) return this.#pause(now, this.#retryPause);
    const { variant, planned } = dealt;
    const endTime = (startedAt: Instant): Instant => plus(startedAt, this.#jittered(interval));
    this.stage = null;
    this.#count++;
    for (const node of upgradedNodes(planned.fault)) upgraded?.add(node);
    const id = this.tracker.start(now, { nemesis: this.#name, variant: variant.name, ...planned }, endTime, effects);
    if (spares && this.#keepsMajorities([])) sparing?.add(id);
  }

  #aimAtLeader(view: NemesisView, plan: (variant: NemesisVariant) => PlannedFault | null): Dealt<PlannedFault> | null {
    if (this.context.pacing?.aimsAtLeader !== true || view.nodes.length < 3) return null;
    const variant = this.#variants.find(({ name }) => name === (this.#hasLeaders ? 'primary' : 'one'));
    const planned = variant && plan(variant);
    return variant && planned ? { variant, planned } : null;
  }

  #planSparing(plan: () => PlannedFault | null): PlannedFault | null {
    for (let attempt = 0; attempt < maxAttempts; attempt++) {
      const planned = plan();
      if (planned === null || this.#keepsMajorities([planned.fault])) return planned;
    }
    return null;
  }

  #keepsMajorities(added: readonly Fault[]): boolean {
    const { active, nodes, roles = [] } = this.context;
    return keepsMajorities([...Array.from(active.values(), ({ fault }) => fault), ...added], nodes, roles);
  }

  /**
   * Plans a fault. Returns null if the variant has to wait, for example because its fault and the active faults
   * together would exceed the assumptions.
   */
  #planWithin(variant: NemesisVariant, view: NemesisView): PlannedFault | null {
    if (this.#lacksLeader(variant, view)) return null;
    for (let attempt = 0; attempt < maxAttempts; attempt++) {
      const planned = variant.plan(view);
      if (planned !== null && this.#isWasted(planned, view)) continue;
      return planned !== null && fitsActiveFaults(planned.fault, this.context, this.#isBounded) ? planned : null;
    }
    return null;
  }

  /**
   * Whether a network fault would be wasted, because it would hit only nodes that are killed or paused. This is checked
   * only for stores, because their runs have few faults.
   */
  #isWasted({ fault, nodes }: PlannedFault, view: NemesisView): boolean {
    if (this.context.pacing === undefined || (fault.kind !== 'partition' && fault.kind !== 'packets')) return false;
    const running = untouchedBy(['kill', 'pause'], view);
    return nodes.length > 0 && !nodes.some((node) => running.includes(node));
  }

  /**
   * Whether the variant has to wait for a leader election. In a leaderless system, the variant picks a random node
   * instead of waiting.
   */
  #lacksLeader({ name }: NemesisVariant, view: NemesisView): boolean {
    if (this.context.awaitsLeader?.includes(`${this.#name}:${name}`) !== true) return false;
    return primary(view) === null && (this.#hasLeaders || view.inspections.size === 0);
  }

  /** The pause before the next try, if no fault can be injected now. */
  get #retryPause(): Duration {
    return nanoseconds(Math.ceil(this.context.interval / 5));
  }

  #pause(now: Instant, duration: Duration): void {
    if (!this.isStopped) this.stage = { kind: 'pausing', until: plus(now, duration) };
  }

  /** Returns 60% to 140% of the duration, so that the faults of different nemeses overlap in varying ways. */
  #jittered(duration: Duration): Duration {
    return nanoseconds(Math.ceil(duration * (0.6 + 0.8 * this.random.unit())));
  }
}

interface Dealt<T> {
  readonly variant: NemesisVariant;
  readonly planned: T;
}

/**
 * A shuffle bag of variants. It hands them out in cycles, which guarantees that every variant is used; independent
 * random choices would not. A cycle consists of the favored variants in random order, followed by all variants in
 * random order. A variant that cannot be planned yet stays at the front.
 */
export class VariantBag {
  readonly #variants: readonly NemesisVariant[];
  readonly #random: Random;
  #cycle: NemesisVariant[] = [];

  constructor(variants: readonly NemesisVariant[], random: Random) {
    this.#variants = variants;
    this.#random = random;
  }

  /** Returns the first variant of the cycle for which `plan` succeeds, or null if it fails for all variants. */
  deal<T>(plan: (variant: NemesisVariant) => T | null): Dealt<T> | null {
    return this.#takeFirst(plan) ?? (this.#refill(), this.#takeFirst(plan));
  }

  #takeFirst<T>(plan: (variant: NemesisVariant) => T | null): Dealt<T> | null {
    const refused = new Set<NemesisVariant>();
    for (const [index, variant] of this.#cycle.entries()) {
      if (refused.has(variant)) continue;
      const planned = plan(variant);
      if (planned !== null) {
        this.#cycle.splice(index, 1);
        return { variant, planned };
      }
      refused.add(variant);
    }
    return null;
  }

  /**
   * Starts a new cycle. Each variant that could not be planned in the last cycle is carried over once, at the front.
   */
  #refill(): void {
    const favoured = this.#variants.filter((variant) => variant.favoured === true);
    const fresh = [...this.#random.shuffle(favoured), ...this.#random.shuffle(this.#variants)];
    this.#cycle = [...new Set(this.#cycle), ...fresh];
  }
}
