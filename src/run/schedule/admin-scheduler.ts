/**
 * Calls a store's admin functions one after another, and aims the selected kills and power losses at some of the calls.
 * A call takes milliseconds, so independent faults would almost never interrupt one. A kill is timed by the duration of
 * the function's last successful call, which needs no help from the environment.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { type Instant, nanoseconds, plus } from '../../core/time.ts';
import type { NemesisVariant, NemesisView, PlannedFault } from '../../nemesis/nemesis.ts';
import type { FaultRecord, ScheduleEffects } from './fault-record.ts';
import { VariantBag, fitsActiveFaults } from './periodic-scheduler.ts';
import { FaultScheduler } from './scheduler.ts';
import type { SchedulerContext } from './scheduler-context.ts';
import type { NemesisSelection } from './selection.ts';

export interface AdminPlan {
  readonly admin: NemesisSelection;
  /** All selections of the run. */
  readonly selections: readonly NemesisSelection[];
  readonly start: Instant;
  /** Whether the first call waits for another fault. Quorum churn needs a warmup without faults. */
  readonly awaitsFault: boolean;
}

/** The scheduler has no stage while it waits for its call and its kill to end. */
type Stage = { readonly until: Instant } & (
  | { readonly kind: 'pausing' | 'inspecting' }
  | { readonly kind: 'aiming'; readonly nodes: readonly NodeId[]; readonly view: NemesisView }
);

/** In multiples of the nemesis interval. */
const times = { pause: 0.15, downtime: 0.05, recovery: 0.7 };

/**
 * The probabilities that a call gets a kill, that the kill is timed for the call itself, and that it takes down as few
 * nodes as the selected variants allow.
 */
const probabilities = { kill: 0.4, during: 0.7, fewest: 0.7 };

/** A late kill comes within this multiple of the call's duration, when work in the background may be unfinished. */
const maxLateness = 5;

/** A variant picks random nodes, so it gets this many attempts per node to pick the node of the call. */
const attemptsPerNode = 5;

export class AdminScheduler extends FaultScheduler<Stage> {
  protected override readonly endsAtLastResponse = true;
  readonly #admin: NemesisSelection;
  readonly #kills: readonly NemesisSelection[];
  readonly #bag: VariantBag;
  /** The duration of each function's last successful call, in nanoseconds. */
  readonly #durations = new Map<string, number>();
  #awaitsFault: boolean;
  #hasKilled = false;

  constructor({ admin, selections, start, awaitsFault }: AdminPlan, context: SchedulerContext, random: Random) {
    super(context, random);
    this.#admin = admin;
    this.#awaitsFault = awaitsFault;
    this.#kills = selections.filter(({ nemesis }) => nemesis.needs.includes('kill'));
    this.#bag = new VariantBag(admin.variants, random.fork('bag'));
    this.#pauseIfIdle(start);
  }

  protected endStage(now: Instant, stage: Stage, effects: ScheduleEffects): void {
    this.stage = null;
    this.#awaitsFault &&= this.context.active.size === 0;
    if (stage.kind === 'aiming') this.#kill(now, stage.nodes, stage.view, effects);
    else if (stage.kind === 'inspecting') this.#call(now, effects);
    else if (!this.#awaitsFault && this.context.isQuiet?.(now) !== true) {
      this.stage = { kind: 'inspecting', until: plus(now, this.context.inspectTimeout) };
      this.poll.open(effects);
    }
    this.#pauseIfIdle(now);
  }

  #call(now: Instant, effects: ScheduleEffects): void {
    const random = this.random;
    const view = this.closePoll();
    const dealt = this.#bag.deal((variant) => variant.plan(view));
    if (dealt === null) return;
    const { variant, planned } = dealt;
    const duration = this.#durations.get(variant.name);
    if (duration !== undefined && this.#kills.length > 0 && random.chance(probabilities.kill)) {
      const factor = random.chance(probabilities.during) ? random.unit() : maxLateness ** random.unit();
      const until = plus(now, nanoseconds(Math.ceil(Math.min(factor * duration, duration + this.context.interval))));
      this.stage = { kind: 'aiming', until, nodes: planned.nodes, view };
    }
    const call = { nemesis: this.#admin.nemesis.name, variant: variant.name, ...planned };
    this.tracker.start(now, call, (returnedAt) => returnedAt, effects);
  }

  /** Kills the node of the call, unless no selected variant may hit it now. */
  #kill(now: Instant, nodes: readonly NodeId[], seen: NemesisView, effects: ScheduleEffects): void {
    const random = this.random;
    const view = { ...seen, active: [...this.context.active.values()] };
    const { nemesis, variants, exceedsAssumptions } = random.pick(this.#kills);
    const candidates = random.shuffle(variants).flatMap((variant) => {
      const planned = planOn(nodes, variant, view);
      const fits = planned !== null && fitsActiveFaults(planned.fault, this.context, exceedsAssumptions !== true);
      return fits ? { nemesis: nemesis.name, variant: variant.name, ...planned } : [];
    });
    if (random.chance(probabilities.fewest)) candidates.sort((one, other) => one.nodes.length - other.nodes.length);
    const [kill] = candidates;
    if (kill === undefined) return;
    this.#hasKilled = true;
    this.tracker.start(now, kill, (killedAt) => this.#after(killedAt, times.downtime), effects);
  }

  protected override onEnded(now: Instant, { fault, variant, confirmation, startAt }: FaultRecord): void {
    if (fault.kind === 'admin' && confirmation?.ok === true) this.#durations.set(variant, now - startAt);
    this.#pauseIfIdle(now);
  }

  #pauseIfIdle(now: Instant): void {
    if (this.isStopped || this.until !== null) return;
    this.stage = { kind: 'pausing', until: this.#after(now, this.#hasKilled ? times.recovery : times.pause) };
    this.#hasKilled = false;
  }

  #after(now: Instant, intervals: number): Instant {
    return plus(now, nanoseconds(Math.ceil(intervals * this.context.interval * (0.5 + this.random.unit()))));
  }
}

/** Plans a kill of the variant that includes one of the nodes. */
function planOn(nodes: readonly NodeId[], variant: NemesisVariant, view: NemesisView): PlannedFault | null {
  for (let attempt = 0; attempt < attemptsPerNode * view.nodes.length; attempt++) {
    const planned = variant.plan(view);
    if (planned?.fault.kind === 'kill' && planned.nodes.some((node) => nodes.includes(node))) return planned;
  }
  return null;
}
