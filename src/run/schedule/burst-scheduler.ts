/**
 * Injects fault bursts: short faults in quick succession, singly or several at once, mostly aimed at the leader. Long
 * faults rarely hit states that exist only briefly; for example, they rarely cut off a leader just after it has
 * responded. All times are multiples of `pace`, the longest timeout of the system.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { type Instant, nanoseconds, plus } from '../../core/time.ts';
import { type ScheduleEffects, shortFaultVariant } from './fault-record.ts';
import { FaultRotation, type ShortFaultPlan, afterPaces, chooseTarget } from './fault-rotation.ts';
import type { NemesisView } from '../../nemesis/nemesis.ts';
import { FaultScheduler } from './scheduler.ts';
import type { SchedulerContext } from './scheduler-context.ts';

interface Stage {
  readonly kind: 'pausing' | 'inspecting';
  readonly until: Instant;
  readonly burst: Burst;
}

/** A group of faults that follow each other closely. */
interface Burst {
  /** Number of faults still to inject. */
  readonly remaining: number;
  /**
   * The nodes involved in the previous fault or in the triggering input. The next fault is likely to target one of
   * them. May be empty.
   */
  readonly relatedNodes: readonly NodeId[];
}

/** Minimum duration of a fault, as a multiple of the system's longest timeout. */
const minDuration = 0.05;

/**
 * The settings that a run uses for all of its bursts. Each setting is drawn at random and independently, because no
 * single value suits every bug.
 */
interface BurstProfile {
  /** Number of faults in a burst. */
  readonly burst: number;
  /** Maximum duration of a fault, as a multiple of the system's longest timeout. */
  readonly maxDuration: number;
  /** Probability that a killed node restarts immediately. */
  readonly quickRestarts: number;
  /** Probability that a fault is triggered by a node input, such as the arrival of a vote, and not only by a timer. */
  readonly onInput: number;
  /** Whether a background fault degrades the network for most of the run. */
  readonly background: boolean;
}

const drawBurstProfile = (random: Random): BurstProfile => ({
  burst: random.pick([1, 1, 2, 2, 3, 4]),
  maxDuration: random.pick([1, 2.5, 2.5, 5]),
  quickRestarts: random.pick([0.2, 0.8]),
  onInput: random.pick([0, 0.5, 1]),
  background: random.chance(0.5),
});

export class BurstScheduler extends FaultScheduler<Stage> {
  readonly #plan: ShortFaultPlan;
  readonly #profile: BurstProfile;
  readonly #rotation: FaultRotation;
  /** The ID of the latest `awaitInput` request. */
  #inputRequestId = 0;
  #hasBackground = false;

  constructor(plan: ShortFaultPlan, context: SchedulerContext, random: Random) {
    super(context, random);
    this.#plan = plan;
    this.#rotation = new FaultRotation(plan);
    this.#profile = drawBurstProfile(random.fork('style'));
    this.stage = { kind: 'pausing', until: plan.first, burst: this.#newBurst() };
  }

  protected endStage(now: Instant, stage: Stage, effects: ScheduleEffects): void {
    if (stage.kind === 'pausing') this.#inspect(now, stage, effects);
    else this.#injectNext(now, stage, effects);
  }

  /** Ends the current pause, so that the next fault starts now and is likely to target one of these nodes. */
  override onInput(now: Instant, requestId: number, nodes: readonly NodeId[]): void {
    if (requestId !== this.#inputRequestId || this.stage?.kind !== 'pausing') return;
    this.stage = { kind: 'pausing', until: now, burst: { ...this.stage.burst, relatedNodes: nodes } };
  }

  /**
   * Inspects the nodes. Healthy nodes respond immediately, and the short deadline keeps unresponsive nodes from
   * delaying the fault.
   */
  #inspect(now: Instant, { burst }: Stage, effects: ScheduleEffects): void {
    this.stage = { kind: 'inspecting', until: afterPaces(now, 0.002, this.#plan), burst };
    this.poll.open(effects);
  }

  #injectNext(now: Instant, { burst }: Stage, effects: ScheduleEffects): void {
    const random = this.random;
    const view = this.closePoll();
    if (!this.#hasBackground) this.#startBackground(now, view, effects);
    const drawn = this.#rotation.next(view, () => chooseTarget(view, burst.relatedNodes));
    if (drawn === null) return this.#pause(now, 0.2, this.#newBurst(), effects);
    const { nemesis, planned } = drawn;
    const isQuick = planned.fault.kind === 'kill' && random.chance(this.#profile.quickRestarts);
    const duration = isQuick ? minDuration : this.#drawDuration();
    const rest = this.#rotation.hasUsedAll ? 0.2 + 1.3 * random.unit() : 0.2;
    const remaining = burst.remaining - 1;
    // Gaps within a burst are log-uniform, so that short and long gaps are equally likely.
    if (remaining > 0)
      this.#pause(now, 0.01 * 150 ** random.unit(), { remaining, relatedNodes: planned.nodes }, effects);
    else this.#pause(now, duration + rest, this.#newBurst(), effects);
    const until = afterPaces(now, duration, this.#plan);
    this.tracker.start(now, { nemesis, variant: shortFaultVariant, ...planned }, () => until, effects);
  }

  #newBurst(): Burst {
    return { remaining: this.#profile.burst, relatedNodes: [] };
  }

  /** Pauses before the next fault. Depending on the profile, a node input may end the pause early. */
  #pause(now: Instant, paces: number, burst: Burst, effects: ScheduleEffects): void {
    const until = afterPaces(now, paces, this.#plan);
    this.stage = until < this.#plan.until ? { kind: 'pausing', until, burst } : null;
    if (this.stage === null || !this.random.chance(this.#profile.onInput)) return;
    this.#inputRequestId = this.context.nextRequestId();
    effects.awaitInput?.(this.#inputRequestId, this.random.fork(`moment ${this.#inputRequestId}`));
  }

  #startBackground(now: Instant, view: NemesisView, effects: ScheduleEffects): void {
    this.#hasBackground = true;
    if (!this.#profile.background) return;
    const { selections, pace, until: last } = this.#plan;
    // End background faults early, so that some operations run without any fault.
    const until = plus(now, nanoseconds(Math.ceil(0.8 * (last - now))));
    for (const { nemesis, variants } of selections) {
      const planned = nemesis.background?.(view, { pace, variants });
      if (planned === undefined) continue;
      this.tracker.start(now, { nemesis: nemesis.name, variant: 'background', ...planned }, () => until, effects);
    }
  }

  /**
   * Draws a log-uniform duration, so that short and long faults are equally likely. Faults are kept short until every
   * nemesis has injected one, so that the run covers all nemeses.
   */
  #drawDuration(): number {
    const maxDuration = this.#rotation.hasUsedAll ? this.#profile.maxDuration : Math.min(1, this.#profile.maxDuration);
    return minDuration * (maxDuration / minDuration) ** this.random.unit();
  }
}
