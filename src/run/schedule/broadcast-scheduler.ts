/**
 * Injects fault bursts that kill nodes just after they have sent messages. It is used for systems in which a crash can
 * interrupt a broadcast. The first kill of a burst is triggered by a routine broadcast, that is, a kind that also
 * occurs without faults. The second kill interrupts the recovery: it is triggered by a kind of broadcast that was seen
 * after the first kill of earlier bursts. All times are multiples of `pace`, the longest timeout of the system.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { type Instant, microseconds, plus } from '../../core/time.ts';
import type { Trigger } from '../../environments/faults.ts';
import { explainExcess } from '../../nemesis/bounds.ts';
import { type ScheduleEffects, shortFaultVariant } from './fault-record.ts';
import { type ShortFaultPlan, afterPaces } from './fault-rotation.ts';
import { FaultScheduler } from './scheduler.ts';
import type { SchedulerContext } from './scheduler-context.ts';

/**
 * `until` is the deadline of the stage. `first` and `second` are the kinds of broadcasts that trigger the two kills.
 */
type Stage = { readonly until: Instant } & (
  | { readonly kind: 'starting' | 'learning' | 'resting' }
  | { readonly kind: 'awaiting'; readonly first: string }
  | { readonly kind: 'first-kill'; readonly first: string; readonly node: NodeId }
  | { readonly kind: 'recovering'; readonly first: string; readonly node: NodeId; readonly second: string | null }
  | { readonly kind: 'second-kill'; readonly node: NodeId }
);

/** Durations in multiples of the pace. `outage` is long enough for the other nodes to detect the crash by a timeout. */
const times = { learning: 0.5, awaiting: 0.15, restart: 0.005, outage: 1.3, recovery: 0.1 };

export class BroadcastScheduler extends FaultScheduler<Stage> {
  readonly #plan: ShortFaultPlan;
  /** The probability that the first node of a burst restarts immediately. */
  readonly #quickRestarts: number;
  /** The kinds of broadcasts that occurred before the first kill. */
  readonly #routine = new Set<string>();
  /**
   * Maps each kind of recovery broadcast to its possible causes: the kinds of routine broadcasts that were interrupted
   * just before it was seen.
   */
  readonly #causes = new Map<string, Set<string>>();

  constructor(plan: ShortFaultPlan, context: SchedulerContext, random: Random) {
    super(context, random);
    this.#plan = plan;
    this.#quickRestarts = random.pick([0.3, 0.9, 1]);
    this.stage = { kind: 'starting', until: plan.first };
  }

  protected endStage(now: Instant, stage: Stage, effects: ScheduleEffects): void {
    this.stage = this.#advance(now, stage, effects);
  }

  override onTrigger(now: Instant, trigger: Trigger): void {
    const stage = this.stage;
    if (trigger.kind !== 'broadcast' || stage === null) return;
    const { node, name } = trigger;
    const until = plus(now, microseconds(1));
    if (stage.kind === 'learning') this.#routine.add(name);
    if (stage.kind === 'awaiting' && name === stage.first)
      this.stage = { kind: 'first-kill', first: name, node, until };
    if (stage.kind !== 'recovering' || node === stage.node || this.#routine.has(name)) return;
    this.#causes.set(name, (this.#causes.get(name) ?? new Set<string>()).add(stage.first));
    if (name === stage.second) this.stage = { kind: 'second-kill', node, until };
  }

  /** Ends a stage and returns the next one, or null if no time is left. */
  #advance(now: Instant, stage: Stage, effects: ScheduleEffects): Stage | null {
    const random = this.random;
    if (stage.kind === 'starting') {
      effects.watchTriggers(0);
      return { kind: 'learning', until: afterPaces(now, times.learning, this.#plan) };
    }
    if (now >= this.#plan.until) return null;
    if (stage.kind === 'first-kill') return this.#startBurst(now, stage.first, stage.node, effects);
    if (stage.kind !== 'second-kill' && this.#routine.size > 0) {
      const first = pickWeighted([...this.#routine], (name) => (1 + this.#novelty(name)) ** 2, random);
      return { kind: 'awaiting', first, until: afterPaces(now, times.awaiting, this.#plan) };
    }
    // Usually restart the node at once. It may then reveal its decision before the other nodes decide without it.
    const duration = random.chance(0.7) ? times.restart : times.outage;
    // This is either the second kill, or no broadcast has been seen because the node has no peers. In the latter case,
    // kill a random node without waiting for a trigger.
    this.#kill(now, stage.kind === 'second-kill' ? stage.node : random.pick(this.context.nodes), duration, effects);
    return { kind: 'resting', until: afterPaces(now, duration + times.recovery, this.#plan) };
  }

  #startBurst(now: Instant, first: string, node: NodeId, effects: ScheduleEffects): Stage {
    const random = this.random;
    const duration = random.chance(this.#quickRestarts) ? times.restart : times.outage;
    this.#kill(now, node, duration, effects);
    const others = this.context.nodes.filter((other) => other !== node);
    // Sometimes kill a second node at a random time instead of after a broadcast. A node may act on a timeout during
    // the outage without sending anything.
    if (duration === times.outage && others.length > 0 && random.chance(0.7))
      return { kind: 'second-kill', node: random.pick(others), until: afterPaces(now, random.unit(), this.#plan) };
    const effectsOfFirst = this.#effectsOf(first);
    const second =
      effectsOfFirst.length === 0 ? null : pickWeighted(effectsOfFirst, (name) => this.#rarity(name), random);
    return { kind: 'recovering', first, node, second, until: afterPaces(now, duration + times.recovery, this.#plan) };
  }

  #effectsOf(first: string): readonly string[] {
    return [...this.#causes].flatMap(([name, causes]) => (causes.has(first) ? [name] : []));
  }

  /**
   * Returns the weight of a recovery broadcast: 1 if it has been seen after only one kind of interrupted broadcast, and
   * less if after several.
   */
  #rarity(name: string): number {
    return 1 / (this.#causes.get(name)?.size ?? 1) ** 2;
  }

  #novelty(first: string): number {
    return this.#effectsOf(first).reduce((sum, name) => sum + this.#rarity(name), 0);
  }

  #kill(now: Instant, node: NodeId, duration: number, effects: ScheduleEffects): void {
    const { active, assumes, nodes } = this.context;
    const fault = { kind: 'kill', nodes: [node] } as const;
    if (explainExcess(assumes, [...[...active.values()].map((one) => one.fault), fault], nodes) !== null) return;
    const until = Math.min(afterPaces(now, duration, this.#plan), this.#plan.until) as Instant;
    const planned = { nemesis: 'kill', variant: shortFaultVariant, fault, targets: node, nodes: fault.nodes };
    this.tracker.start(now, planned, () => until, effects);
  }
}

/** Picks a name with a probability that is proportional to its weight. */
function pickWeighted(names: readonly string[], weight: (name: string) => number, random: Random): string {
  let left = random.unit() * names.reduce((sum, name) => sum + weight(name), 0);
  return names.find((name) => (left -= weight(name)) < 0) ?? random.pick(names);
}
