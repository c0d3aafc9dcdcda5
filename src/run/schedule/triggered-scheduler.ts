/**
 * Injects the fault bursts of a store or of real nodes. Such runs are expensive, so each fault waits for a trigger: a
 * write to a file that is not synced yet, a sync, a reply to a client, or a change of leader (compare
 * Lu et al., "CrashTuner", SOSP 2019).
 * After each burst, the keys that were written last are read back before other writes can hide their loss.
 *
 * All times are multiples of `pace`, the time that the store takes to fail over.
 */
import type { NodeId } from '../../core/ids.ts';
import { isLeading } from '../../core/inspection.ts';
import type { Random } from '../../core/random.ts';
import { type Instant, microseconds, plus } from '../../core/time.ts';
import type { Trigger } from '../../environments/faults.ts';
import { type ScheduleEffects, shortFaultVariant } from './fault-record.ts';
import { FaultRotation, type ShortFaultPlan, afterPaces, chooseTarget } from './fault-rotation.ts';
import type { PlannedFault } from '../../nemesis/nemesis.ts';
import { type CompletedOperation, FaultScheduler } from './scheduler.ts';
import type { SchedulerContext } from './scheduler-context.ts';

/**
 * The events that can trigger a fault. `acknowledgement` is the arrival of the reply to a write, and `leader` is a
 * change of leader. The others are kinds of steps that a server takes.
 */
type Moment = 'acknowledgement' | 'leader' | 'write' | 'sync' | 'reply' | 'message';

const isStep = (moment: Moment): boolean => moment !== 'acknowledgement' && moment !== 'leader';

/**
 * The possible triggers of a fault. `first` is for the first fault of a burst, and `later` is for faults that hit the
 * cluster while it recovers.
 */
const moments: { readonly [Position in 'first' | 'later']: readonly Moment[] } = {
  first: [
    'acknowledgement',
    'acknowledgement',
    'acknowledgement',
    'acknowledgement',
    'write',
    'sync',
    'reply',
    'message',
  ],
  later: ['leader', 'leader', 'write', 'sync'],
};

/** `until` is the deadline of the stage. */
type Stage = { readonly until: Instant } & (
  | { readonly kind: 'resting' }
  | { readonly kind: 'awaiting'; readonly moment: Moment }
  | { readonly kind: 'inspecting'; readonly triggerNodes: readonly NodeId[] }
  /** The last fault of a burst is active. */
  | { readonly kind: 'holding' }
  | ({ readonly kind: 'reading' } & ReadBack)
);

interface ReadBack {
  /** The keys still to read. The first key is retried until a read succeeds or the deadline has passed. */
  readonly keys: readonly string[];
  readonly deadline: Instant;
  /** The time until the next attempt, in multiples of the pace. It grows, because a recovery may take long. */
  readonly backoff: number;
}

/** In multiples of the pace. */
const times = { restart: 0.05, minFault: 0.3, maxFault: 2.5, trigger: 2, firstBackoff: 0.2, recovery: 5 };

/** The number of keys that are read back. */
const maxKeys = 3;

export class TriggeredScheduler extends FaultScheduler<Stage> {
  readonly #plan: ShortFaultPlan;
  readonly #rotation: FaultRotation;
  /** The probability that a burst continues after a fault. */
  readonly #continues: number;
  /** The keys of the last acknowledged writes, latest first. */
  #written: readonly string[] = [];

  constructor(plan: ShortFaultPlan, context: SchedulerContext, random: Random) {
    super(context, random);
    this.#plan = plan;
    this.#rotation = new FaultRotation(plan);
    this.#continues = random.fork('style').pick([0, 0.2, 0.5]);
    this.stage = { kind: 'resting', until: plan.first };
  }

  override stop(now: Instant, effects: ScheduleEffects): void {
    effects.pauseClients(now);
    super.stop(now, effects);
  }

  protected endStage(now: Instant, stage: Stage, effects: ScheduleEffects): void {
    switch (stage.kind) {
      case 'resting':
        return this.#await(now, this.random.pick(moments.first), effects);
      case 'awaiting':
        return this.#inspect(now, [], effects);
      case 'inspecting':
        return this.#inject(now, stage.triggerNodes, effects);
      case 'holding':
        return this.#readBack(
          now,
          { keys: this.#written, deadline: afterPaces(now, times.recovery, this.#plan), backoff: times.firstBackoff },
          effects,
        );
      case 'reading':
        return this.#readBack(now, { ...stage, backoff: 1.4 * stage.backoff }, effects);
    }
  }

  override onTrigger(now: Instant, trigger: Trigger, effects: ScheduleEffects): void {
    if (this.stage?.kind !== 'awaiting') return;
    const { moment } = this.stage;
    if (moment === 'leader' && trigger.kind === 'turn' && isLeading(trigger.after))
      this.#inspect(now, [trigger.node], effects);
    if (isStep(moment) && trigger.kind === 'counted') this.#inspect(now, trigger.nodes.slice(0, 1), effects);
  }

  override onOperation(now: Instant, { key, node, result }: CompletedOperation, effects: ScheduleEffects): void {
    if (result === 'write-ok') this.#written = [...new Set([key, ...this.#written])].slice(0, maxKeys);
    const stage = this.stage;
    if (stage?.kind === 'awaiting' && stage.moment === 'acknowledgement' && result === 'write-ok')
      this.#inspect(now, node === undefined ? [] : [node], effects);
    // Any successful operation counts as the read-back, because the workload may be unable to read a key that it no
    // longer uses.
    if (stage?.kind === 'reading' && (result === 'read-ok' || result === 'write-ok'))
      this.#readBack(now, { ...stage, keys: stage.keys.slice(1) }, effects);
  }

  /** Waits for a trigger, and sends a write that is likely to cause it. */
  #await(now: Instant, moment: Moment, effects: ScheduleEffects): void {
    const random = this.random;
    if (now >= this.#plan.until) {
      this.stage = null;
      return effects.pauseClients(now);
    }
    this.stage = {
      kind: 'awaiting',
      moment,
      until: afterPaces(now, moment === 'leader' ? times.trigger : 0.5, this.#plan),
    };
    effects.watchTriggers(0);
    if (isStep(moment)) effects.countSteps({ steps: random.pick([1, 1, 2, 4]), changesOf: null, name: moment });
    if (moment !== 'leader') effects.sendRequest(random.pick(this.context.nodes), 'write');
  }

  /** Inspects the nodes. The simulation responds at once with the last known state of each running node. */
  #inspect(now: Instant, triggerNodes: readonly NodeId[], effects: ScheduleEffects): void {
    this.stage = { kind: 'inspecting', until: plus(now, microseconds(1)), triggerNodes };
    this.poll.open(effects);
  }

  #inject(now: Instant, triggerNodes: readonly NodeId[], effects: ScheduleEffects): void {
    const random = this.random;
    const view = this.closePoll();
    const drawn = this.#rotation.next(view, () => chooseTarget(view, triggerNodes));
    if (drawn === null) {
      this.stage = { kind: 'holding', until: afterPaces(now, times.minFault, this.#plan) };
      return;
    }
    const { nemesis, planned } = drawn;
    const until = afterPaces(now, this.#drawDuration(planned), this.#plan);
    // Pause the clients. No call can succeed without a majority, and a write right after the restart would hide a lost
    // write.
    if (planned.fault.kind === 'kill' && 2 * planned.nodes.length > view.nodes.length)
      effects.pauseClients(this.#plan.until);
    this.tracker.start(now, { nemesis, variant: shortFaultVariant, ...planned }, () => until, effects);
    if (random.chance(this.#continues)) this.#await(now, random.pick(moments.later), effects);
    else this.stage = { kind: 'holding', until };
  }

  /** Most killed nodes restart at once. Most other faults last long enough for a failover. */
  #drawDuration({ fault, nodes }: PlannedFault): number {
    const isTotal = nodes.length === this.context.nodes.length;
    if (fault.kind === 'kill' && (isTotal || this.random.chance(0.5))) return times.restart;
    return times.minFault + (times.maxFault - times.minFault) * this.random.unit();
  }

  /** Reads the next key. Once all have been read, the clients resume, and the next burst follows shortly. */
  #readBack(now: Instant, { keys, deadline, backoff }: ReadBack, effects: ScheduleEffects): void {
    const [key] = keys;
    if (key === undefined || now >= deadline) {
      this.stage = { kind: 'resting', until: afterPaces(now, 0.1 + 0.4 * this.random.unit(), this.#plan) };
      return effects.pauseClients(now);
    }
    this.stage = { kind: 'reading', until: afterPaces(now, backoff, this.#plan), keys, deadline, backoff };
    effects.sendRequest(this.random.pick(this.context.nodes), 'read', key);
  }
}
