/**
 * Stalls one thread of a server at a time (`pause:thread`). A log line or a sync that a node has not reached for a while
 * marks an unusual step, such as a change of role. A thread that waits there acts on an outdated state afterwards.
 *
 * During a stall, both the stalled node and the others get writes. Their keys are retired soon, so that later writes
 * cannot hide a difference between the replicas.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { type StallSite, identifyStallSite } from '../../core/observed/thread-stalls.ts';
import { type Duration, type Instant, nanoseconds, plus } from '../../core/time.ts';
import type { StallCandidate, ThreadStall } from '../../environments/faults.ts';
import { others } from '../../nemesis/grudge.ts';
import type { ScheduleEffects } from './fault-record.ts';
import { fitsActiveFaults } from './periodic-scheduler.ts';
import { FaultScheduler } from './scheduler.ts';
import type { SchedulerContext } from './scheduler-context.ts';
import type { NemesisSelection } from './selection.ts';

export interface StallPlan {
  readonly selection: NemesisSelection;
  readonly start: Instant;
  /** The time that the store takes to fail over. Default: as measured during the run. */
  readonly pace: Duration | undefined;
  /** If set, threads stall only at these sites, once per entry. */
  readonly sites?: readonly StallSite[] | undefined;
}

/** The scheduler has no stage while it waits for a thread, or for the end of a stall to be confirmed. */
type Stage = { readonly until: Instant } & (
  | { readonly kind: 'resting' }
  | { readonly kind: 'writing'; readonly node: NodeId; readonly end: Instant }
);

/**
 * In multiples of the pace. A site is rare if the node has not reached it for `idle`. If the run has had no stall by
 * `overdue`, any site will do.
 */
const times = { rest: 0.3, idle: 1, overdue: 6, afterSync: 0.1, write: 0.4, short: [0.2, 1], long: [1.5, 3] } as const;

/** The probability of a stall at a rare sync. It is low, because one election has many sites of that kind. */
const syncProbability = 0.02;
/** The number of rare log lines that a store is assumed to have, until the run has seen more. */
const minLines = 8;

/**
 * The probability that a stall waits for a line that follows a sync. Such a line often lies between a change of durable
 * state, such as a vote, and the action that relies on it.
 */
const afterSyncProbability = 0.75;

/** How the next stall chooses its log line. */
interface Aim {
  /** Until this time, only the lines that follow a sync count. */
  readonly afterSyncUntil: number;
  /**
   * The fraction of the known lines to skip first. A fixed probability for each line would favor the first lines of an
   * election, and rarely reach the last.
   */
  readonly skipFraction: number;
  skipped: number;
}

/** Most stalls are long, so that the other nodes can replace a stalled leader. */
const shortProbability = 0.2;

export class StallScheduler extends FaultScheduler<Stage> {
  readonly #plan: StallPlan;
  #hasStalled = false;
  /** The rare log lines that the run has seen. `afterSync` has those that a node has logged just after a sync. */
  readonly #lines = { all: new Set<string>(), afterSync: new Set<string>() };
  readonly #syncedAt = new Map<NodeId, Instant>();
  /** The entries of `StallPlan.sites` at which no thread has stalled yet. */
  readonly #sites: string[] | undefined;
  #aim: Aim = { afterSyncUntil: 0, skipFraction: 0, skipped: 0 };

  constructor(plan: StallPlan, context: SchedulerContext, random: Random) {
    super(context, random);
    this.#plan = plan;
    this.#sites = plan.sites?.map(identifyStallSite);
    this.stage = { kind: 'resting', until: plan.start };
  }

  override get holdsBackOthers(): boolean {
    return this.tracker.until !== null;
  }

  override stop(now: Instant, effects: ScheduleEffects): void {
    effects.watchStalls?.(null);
    super.stop(now, effects);
  }

  protected endStage(now: Instant, stage: Stage, effects: ScheduleEffects): void {
    this.stage = null;
    if (stage.kind === 'resting') {
      const afterSyncUntil = this.random.chance(afterSyncProbability) ? this.#after(now, times.overdue) : now;
      this.#aim = { afterSyncUntil, skipFraction: this.random.unit(), skipped: 0 };
      return effects.watchStalls?.((at, candidate) => this.#accepts(at, candidate));
    }
    effects.replaceKeys?.();
    if (now < stage.end) this.#write(now, stage.node, stage.end, effects);
  }

  #write(now: Instant, node: NodeId, end: Instant, effects: ScheduleEffects): void {
    this.stage = { kind: 'writing', node, end, until: Math.min(end, this.#after(now, times.write)) as Instant };
    const rest = others(this.context.nodes, [node]);
    effects.sendRequest(node, 'write');
    if (rest.length > 0) effects.sendRequest(this.random.pick(rest), 'write');
  }

  #accepts(now: Instant, { node, thread, idle }: StallCandidate): boolean {
    const { context } = this;
    if (thread.call === 'sync') this.#syncedAt.set(node, now);
    const isOverdue =
      this.#sites === undefined && !this.#hasStalled && now >= this.#after(this.#plan.start, times.overdue);
    // The others do not notice a stall on a node that is cut off, and it would end the partition before their election.
    const isCutOff = [...context.active.values()].some(
      ({ fault, nodes }) => fault.kind === 'partition' && nodes.includes(node),
    );
    if ((idle < times.idle * this.#pace || isCutOff) && !isOverdue) return false;
    if (context.isQuiet?.(now) === true || context.isHeldBack?.() === true) return false;
    if (!(isOverdue ? this.random.chance(0.2) : this.#isDue(now, node, thread))) return false;
    const isBounded = this.#plan.selection.exceedsAssumptions !== true;
    return fitsActiveFaults({ kind: 'pause', nodes: [node], thread }, context, isBounded);
  }

  #isDue(now: Instant, node: NodeId, thread: StallSite): boolean {
    if (this.#sites !== undefined) return this.#sites.includes(identifyStallSite(thread));
    const { call, text } = thread;
    if (call === 'sync') return this.random.chance(syncProbability);
    const { all, afterSync } = this.#lines;
    const aim = this.#aim;
    const followsSync = now - (this.#syncedAt.get(node) ?? -Infinity) < times.afterSync * this.#pace;
    all.add(text);
    if (followsSync) afterSync.add(text);
    const needsSync = now < aim.afterSyncUntil;
    if (needsSync && !followsSync) return false;
    return ++aim.skipped > aim.skipFraction * Math.max(minLines, (needsSync ? afterSync : all).size);
  }

  override onThreadStall(now: Instant, fault: ThreadStall, effects: ScheduleEffects): void {
    const [node] = fault.nodes;
    if (this.isStopped || node === undefined) return;
    const [min, max] = this.random.chance(shortProbability) ? times.short : times.long;
    const end = this.#after(now, min + (max - min) * this.random.unit());
    const planned = { fault, targets: `a thread of ${node}`, nodes: fault.nodes };
    this.#hasStalled = true;
    this.#sites?.splice(this.#sites.indexOf(identifyStallSite(fault.thread)), 1);
    this.tracker.start(now, { nemesis: 'pause', variant: 'thread', ...planned }, () => end, effects);
    this.#write(now, node, end, effects);
  }

  protected override onEnded(now: Instant): void {
    if (!this.isStopped) this.stage = { kind: 'resting', until: this.#after(now, times.rest) };
  }

  /** Until a failover has been measured, a long fault is assumed to last as long as four of them. */
  get #pace(): number {
    return this.#plan.pace ?? this.context.pacing?.failover ?? this.context.interval / 4;
  }

  #after(now: Instant, paces: number): Instant {
    return plus(now, nanoseconds(Math.ceil(paces * this.#pace)));
  }
}
