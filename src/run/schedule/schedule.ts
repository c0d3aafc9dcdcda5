/**
 * Decides when each fault is injected and healed, and records the results. By default, each selected nemesis has its
 * own scheduler (periodic-scheduler.ts). These start one after another so that their faults overlap, and faults on the
 * same nodes are extended to end together. With fault bursts (burst-scheduler.ts, broadcast-scheduler.ts, or triggered-scheduler.ts for a store)
 * or quorum churn (churn/), the nemeses that support short faults share one scheduler instead. Admin calls,
 * corruption and stalls of threads have their own (admin-scheduler.ts, corruption-scheduler.ts, stall-scheduler.ts). A workload with
 * rounds asks for each fault itself (event-scheduler.ts).
 *
 * The schedule is a synchronous state machine that only requests effects, so the same code runs in simulation and
 * against real processes. After `stop`, it ends every fault before it reports `done`.
 */
import { invariant } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { Random } from '../../core/random.ts';
import { Serial } from '../../core/serial.ts';
import { milliseconds, nanoseconds, plus, seconds, type Duration, type Instant } from '../../core/time.ts';
import type { Result, ThreadStall, Trigger, FaultId } from '../../environments/faults.ts';
import { noLimits } from '../../nemesis/bounds.ts';
import { AdminScheduler } from './admin-scheduler.ts';
import { BroadcastScheduler } from './broadcast-scheduler.ts';
import { BurstScheduler } from './burst-scheduler.ts';
import { ChurnScheduler, type ChurnOptions } from './churn/scheduler.ts';
import { CorruptionScheduler } from './corruption-scheduler.ts';
import { EventScheduler } from './event-scheduler.ts';
import { type FailoverOptions, servesFailovers } from './failovers/plan.ts';
import { FailoverScheduler } from './failovers/scheduler.ts';
import type { ScheduleEffects } from './fault-record.ts';
import type { Assumptions, BoundedClocks } from '../../nemesis/nemesis.ts';
import { PeriodicScheduler } from './periodic-scheduler.ts';
import { QuietPeriods } from './quiet-periods.ts';
import { type FaultOrder, type FaultScheduler, type CompletedOperation, earlier } from './scheduler.ts';
import type { Pacing, SchedulerContext } from './scheduler-context.ts';
import { type ScriptedFault, ScriptedScheduler } from './scripted-scheduler.ts';
import { type NemesisSelection, callsAdmin, changesMembers, corruptsData, stallsThreads } from './selection.ts';
import { StallScheduler } from './stall-scheduler.ts';
import { overlap } from '../../nemesis/targets.ts';
import { TriggeredScheduler } from './triggered-scheduler.ts';
import { type ShortFaultStyle, shortFaultStyles } from './short-fault-style.ts';

export interface SchedulePlan {
  readonly selections: readonly NemesisSelection[];
  readonly nodes: readonly NodeId[];
  /** The nodes of each fixed role (default: all nodes have the same role). */
  readonly roles?: readonly (readonly NodeId[])[];
  /** The mean duration of a fault, and of the pause between two faults. */
  readonly interval: Duration;
  readonly pacing?: Pacing | undefined;
  /** The nemeses that were selected without naming a variant (default: none). */
  readonly anyVariant?: readonly string[];
  readonly random: Random;
  /** Timeout for inspecting the nodes (default 500 ms). */
  readonly inspectTimeout?: Duration;
  /** Timeout for injecting or healing a fault (default 25 s). */
  readonly resultTimeout?: Duration;
  /** Limits for the faults (default: none). */
  readonly assumes?: Assumptions;
  readonly clocks?: BoundedClocks | undefined;
  /** Whether a node is stopped while it is removed from the cluster, as with third-party stores (default: false). */
  readonly stopsRemoved?: boolean;
  /** The variants that wait until there is a leader, such as `kill:primary` (default: none). */
  readonly awaitsLeader?: readonly string[];
  /** Whether the workload asks for the faults, one in each of its rounds (default: false). */
  readonly waitsForWorkload?: boolean;
  /** Whether periodic faults wait while writes keep failing (default: false). */
  readonly hasQuietPeriods?: boolean;
  /** If set, the nemeses that support short faults inject those instead of their periodic faults. */
  readonly shortFaults?: ShortFaultOptions | undefined;
  /**
   * Returns the exact faults to inject, given the start time of the schedule. If set, the selected nemeses are ignored.
   */
  readonly script?: ((start: Instant) => readonly ScriptedFault[]) | undefined;
  /** Whether the faults of `script` hit the nodes with the recorded roles instead of the named nodes (default: false). */
  readonly matchesRoles?: boolean | undefined;
  /**
   * From this time on, each scheduler stops as soon as its next fault has ended. The schedule is done when all
   * schedulers have stopped. Default: they run until `stop`.
   */
  readonly lastFaultsFrom?: Instant;
  /** Collects the upgraded nodes. The schedules of one run share it. */
  readonly upgraded?: Set<NodeId>;
  /** The highest fault ID that the run has already used (default 0). */
  readonly lastFaultId?: FaultId;
}

export interface ShortFaultOptions {
  /** The longest timeout of the system. */
  readonly pace: Duration;
  /** Short faults are injected only for this long after the schedule starts. */
  readonly within: Duration;
  /** Default: the style of a simulated protocol. */
  readonly style?: ShortFaultStyle;
  /** Whether the bursts kill nodes just after their broadcasts. `kill` must be the only nemesis with short faults. */
  readonly followsBroadcasts?: boolean;
  /** If set, the scenarios of `--fault-pattern failovers` replace the bursts. */
  readonly failovers?: FailoverOptions;
  /** If set, short faults are injected as quorum churn. Otherwise they come in bursts. */
  readonly churn?: ChurnOptions;
}

export type ScheduleInput =
  /** The first tick starts the schedule; later ticks respond to `wakeAt`. Extra ticks are harmless. */
  | { readonly kind: 'tick' }
  | {
      readonly kind: 'inspected';
      readonly requestId: number;
      readonly node: NodeId;
      readonly result: Result<Inspection>;
    }
  | { readonly kind: 'nodeInput'; readonly requestId: number; readonly nodes: readonly NodeId[] }
  | { readonly kind: 'triggered'; readonly trigger: Trigger }
  | { readonly kind: 'stalled'; readonly fault: ThreadStall }
  | { readonly kind: 'started'; readonly id: FaultId; readonly result: Result<string> }
  | { readonly kind: 'ended'; readonly id: FaultId; readonly result: Result<string> }
  /** The effect of a fault has ended by itself. */
  | { readonly kind: 'expired'; readonly id: FaultId }
  | ({ readonly kind: 'completed' } & CompletedOperation)
  | ({ readonly kind: 'order' } & FaultOrder)
  /** Ends every active fault and injects no more. */
  | { readonly kind: 'stop' };

/** The part of a schedule that its host uses. */
export type FaultSchedule = Pick<Schedule, 'step' | 'observesOperations'>;

export class Schedule {
  readonly #plan: SchedulePlan;
  readonly #context: SchedulerContext;
  readonly #serial: Serial<ScheduleInput, ScheduleEffects>;
  /** Null before the first step. */
  #schedulers: readonly FaultScheduler[] | null = null;
  readonly #quiet: QuietPeriods | undefined;
  #stage: 'running' | 'stopping' | 'done' = 'running';
  #armed: Instant | null = null;

  constructor(plan: SchedulePlan) {
    const { nodes, interval, pacing, inspectTimeout = milliseconds(500), resultTimeout = seconds(25) } = plan;
    const { assumes = noLimits, stopsRemoved = false, awaitsLeader = [] } = plan;
    invariant(interval > 0 && nodes.length > 0, () => `interval ${interval}, ${nodes.length} nodes`);
    let requests = 0;
    let faults = plan.lastFaultId ?? 0;
    this.#plan = plan;
    this.#quiet = plan.hasQuietPeriods === true ? new QuietPeriods(() => this.#context.interval) : undefined;
    this.#context = {
      nodes,
      roles: plan.roles,
      pacing,
      anyVariant: plan.anyVariant,
      sparing: new Set(),
      get interval() {
        return pacing?.interval ?? interval;
      },
      get inspectTimeout() {
        return nanoseconds(Math.max(inspectTimeout, (pacing?.deadlines.poll ?? 0) / 2));
      },
      get resultTimeout() {
        return nanoseconds(Math.max(resultTimeout, 2 * (pacing?.deadlines.hook ?? 0)));
      },
      assumes,
      clocks: plan.clocks,
      stopsRemoved,
      awaitsLeader,
      active: new Map(),
      corrupted: new Set(),
      upgraded: plan.upgraded,
      isQuiet: (now) => this.#quiet?.isQuiet(now) === true || pacing?.isQuiet(now) === true,
      isHeldBack: () => this.#schedulers?.some(({ holdsBackOthers }) => holdsBackOthers) === true,
      nextRequestId: () => ++requests,
      nextFault: () => ++faults,
    };
    this.#serial = new Serial((now, input, effects) => this.#handle(now, input, effects));
  }

  /** Number of faults that have been requested and not yet confirmed as healed. */
  get active(): number {
    return this.#context.active.size;
  }

  /** Whether the schedule needs a `completed` input for every client operation. */
  get observesOperations(): boolean {
    const { shortFaults, selections } = this.#plan;
    return (
      this.#plan.waitsForWorkload === true ||
      selections.some(corruptsData) ||
      this.#quiet !== undefined ||
      (shortFaults?.churn ?? shortFaults?.failovers) !== undefined ||
      shortFaults?.style?.pollsRoles === true
    );
  }

  step(now: Instant, input: ScheduleInput, effects: ScheduleEffects): void {
    this.#serial.step(now, input, effects);
  }

  #handle(now: Instant, input: ScheduleInput, effects: ScheduleEffects): void {
    this.#schedulers ??= this.#createSchedulers(now);
    if (input.kind === 'completed') this.#quiet?.onOperation(now, input);
    if (input.kind === 'ended' && now >= (this.#plan.lastFaultsFrom ?? Infinity)) {
      this.#schedulers.find(({ tracker }) => tracker.stageOf(input.id) !== null)?.stop(now, effects);
      if (this.#stage === 'running') this.#stage = 'stopping';
    }
    for (const scheduler of this.#schedulers) dispatch(scheduler, now, input, effects);
    if (input.kind === 'started') extendOverlapping(this.#schedulers, input.id, this.#context.nodes.length);
    if (input.kind === 'ended' && input.result.ok) this.#context.active.delete(input.id);
    if (input.kind === 'stop' && this.#stage === 'running') this.#stage = 'stopping';
    // A real timer may fire slightly early. Clearing the deadline makes #arm request it again.
    if (input.kind === 'tick') this.#armed = null;
    for (const scheduler of this.#schedulers)
      if (scheduler.until !== null && scheduler.until <= now) scheduler.expire(now, effects);
    this.#quiet?.onFaults(now, this.active);
    this.#arm(effects);
  }

  /** The first periodic fault starts a third of an interval into the run, so that short runs have faults too. */
  #createSchedulers(now: Instant): readonly FaultScheduler[] {
    const { selections, interval, random, shortFaults, script, matchesRoles, nodes, roles = [nodes] } = this.#plan;
    if (script !== undefined) return [new ScriptedScheduler(script(now), this.#context, random, matchesRoles)];
    const withShortFaults = selections.filter((selection) => this.#hasShortFaults(selection));
    const faulty = selections.filter(({ variants }) => variants.length > 0);
    const inRounds = faulty.filter(
      (one) => this.#plan.waitsForWorkload === true && !stallsThreads(one) && !corruptsData(one),
    );
    const periodic = faulty.filter(
      (selection) => !withShortFaults.includes(selection) && !inRounds.includes(selection),
    );
    const awaitsFault = shortFaults?.churn !== undefined;
    const schedulers = periodic.map((selection, index) => {
      if (callsAdmin(selection))
        return new AdminScheduler(
          { admin: selection, selections, start: now, awaitsFault },
          this.#context,
          random.fork('admin'),
        );
      if (stallsThreads(selection))
        return new StallScheduler(
          {
            selection,
            start: now,
            pace: shortFaults?.pace,
            sites: shortFaults?.failovers?.repeats?.flatMap(({ stalls }) => stalls),
          },
          this.#context,
          random.fork('stalls'),
        );
      if (corruptsData(selection))
        return new CorruptionScheduler(
          { selection, roles, changesMembers: selections.some(changesMembers), start: now },
          this.#context,
          random.fork('corrupt'),
        );
      const first = nanoseconds(Math.ceil(interval / 3 + (interval * index) / periodic.length));
      return new PeriodicScheduler(selection, this.#context, random.fork(selection.nemesis.name), plus(now, first));
    });
    if (inRounds.length > 0) return [...schedulers, new EventScheduler(inRounds, this.#context, random.fork('events'))];
    if (shortFaults === undefined || withShortFaults.length === 0) return schedulers;
    const { pace, within, style = shortFaultStyles.protocol, followsBroadcasts, churn, failovers } = shortFaults;
    const plan = {
      selections: withShortFaults,
      pace,
      style,
      first: plus(now, nanoseconds(Math.ceil(pace / 2))),
      until: plus(now, within),
    };
    if (failovers !== undefined) {
      const own = { ...plan, ...failovers, hasThreadStalls: selections.some(stallsThreads) };
      return [...schedulers, new FailoverScheduler(own, this.#context, random.fork('failovers'))];
    }
    if (churn !== undefined)
      return [...schedulers, new ChurnScheduler({ ...plan, ...churn }, this.#context, random.fork('shifts'))];
    const Bursts = style.pollsRoles
      ? TriggeredScheduler
      : followsBroadcasts === true
        ? BroadcastScheduler
        : BurstScheduler;
    return [...schedulers, new Bursts(plan, this.#context, random.fork('strikes'))];
  }

  #hasShortFaults(selection: NemesisSelection): boolean {
    const { shortFaults, anyVariant = [] } = this.#plan;
    if (shortFaults?.failovers !== undefined)
      return servesFailovers(selection, anyVariant, shortFaults.style?.context.isStore === true);
    return shortFaults !== undefined && selection.nemesis.shortFault !== undefined;
  }

  #arm(effects: ScheduleEffects): void {
    let next: Instant | null = null;
    for (const { until } of this.#schedulers ?? []) next = earlier(next, until);
    if (next !== null && next !== this.#armed) {
      this.#armed = next;
      effects.wakeAt(next);
    }
    if (next !== null || this.#stage !== 'stopping') return;
    this.#stage = 'done';
    effects.done();
  }
}

/**
 * Extends the active faults that share targets with the new fault `id`, so that they last until the new fault ends.
 * Otherwise the faults would overlap only by chance, and usually too briefly for the cluster to react: a leader
 * election takes seconds.
 */
function extendOverlapping(all: readonly FaultScheduler[], id: FaultId, count: number): void {
  const schedulers = all.filter(({ isExtendable }) => isExtendable);
  const latest = schedulers.find(({ tracker }) => tracker.held?.fault.id === id)?.tracker.held ?? null;
  if (latest === null) return;
  for (const { tracker } of schedulers) {
    const { held } = tracker;
    if (held !== null && overlap(held.fault.nodes, latest.fault.nodes, count)) tracker.holdUntil(latest.until);
  }
}

function dispatch(scheduler: FaultScheduler, now: Instant, input: ScheduleInput, effects: ScheduleEffects): void {
  switch (input.kind) {
    case 'inspected':
      return scheduler.onInspection(now, input.requestId, input.node, input.result, effects);
    case 'nodeInput':
      return scheduler.onInput?.(now, input.requestId, input.nodes, effects);
    case 'triggered':
      return scheduler.onTrigger?.(now, input.trigger, effects);
    case 'stalled':
      return scheduler.onThreadStall?.(now, input.fault, effects);
    case 'completed':
      return scheduler.onOperation?.(now, input, effects);
    case 'order':
      return scheduler.onOrder?.(now, input, effects);
    case 'started':
      return scheduler.tracker.onStarted(now, input.id, input.result, effects);
    case 'ended':
      return scheduler.tracker.onEnded(now, input.id, input.result, effects);
    case 'expired':
      return scheduler.tracker.release(now, input.id, effects);
    case 'stop':
      return scheduler.stop(now, effects);
    case 'tick':
      return undefined;
  }
}
