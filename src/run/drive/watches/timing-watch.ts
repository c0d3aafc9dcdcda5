/**
 * Measures a store's latency, failover time and restart time. It measures during the run itself, so the operations
 * involved are in the history, and a fast store needs no extra time.
 *
 * Unless the user has set the nemesis interval, long faults also wait for the measurements. The first fault starts only
 * after a write has succeeded, and lasts until clients have used the new leader. The next fault waits until the store
 * has fully recovered.
 */
import { effectsOf } from 'knossos-ts';
import { traitsOf } from '../../../core/environment-traits.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import { quantile } from '../../../core/quantile.ts';
import { isRaceCommand } from '../../../core/race.ts';
import { type Duration, type Instant, instant, nanoseconds, seconds } from '../../../core/time.ts';
import { type FaultId, type FaultKind, isThreadStall } from '../../../environments/faults.ts';
import { keepsMajorities, largestConnectedGroup } from '../../../nemesis/bounds.ts';
import { isStateless } from '../../../protocol/store-accessors.ts';
import {
  type StoreTiming,
  deadlinesOf,
  maxFailoverWait,
  retryTimeout,
  roundTime,
} from '../../../protocol/store-timing.ts';
import type { Call } from '../../../protocol/client.ts';
import { type RunPlan, type Test, faultNemesisNames, nodesByRole } from '../../plan/plan.ts';
import { openTimes, withTiming } from '../../plan/timing.ts';
import type { Mark } from '../../history/marks.ts';
import type { Pacing } from '../../schedule/scheduler-context.ts';
import { type Failover, FailoverWatch } from './failover-watch.ts';
import type { CallTimeouts, EndedOperation } from '../operations.ts';
import { finalLimit, tick } from '../time-limits.ts';

/** The number of calls of each kind from which the latency is estimated. */
const samples = { min: 3, max: 100 };
/**
 * How long a fault continues after the failover that it caused: `fraction` of the failover time, but at least `min`.
 * During this time, both the old and the new leader get calls.
 */
const afterFailover = { fraction: 0.5, min: seconds(1) };
/** The first fault that takes out a leader lasts until the remaining nodes have acknowledged this many writes. */
const minWritesAfterFailover = 10;
/** A store whose faults last longer than this gets only a few of them in a run. */
const slowInterval = seconds(10);
/** The maximum factor by which the main phase is extended so that every nemesis can inject a fault. */
const maxStretch = 3;

interface PendingFailover extends Failover {
  readonly fault: FaultId;
  /** When the fault was confirmed. */
  readonly confirmedAt: number;
}

interface Healing {
  readonly at: Instant;
  readonly kind: FaultKind;
}

export class TimingWatch implements Pacing {
  readonly #test: Test;
  readonly #timing: StoreTiming;
  /** Whether the faults are long ones, which the schedule times by the nemesis interval. */
  readonly #hasLongFaults: boolean;
  readonly #open: ReturnType<typeof openTimes>;
  #plan: { readonly value: RunPlan; readonly of: StoreTiming['current'] };
  readonly #latencies = new Map<string, number[]>();
  readonly #servedProcesses = new Set<number>();
  readonly #leaders = new FailoverWatch();
  readonly #active = new Map<FaultId, Extract<Mark, { mark: 'begin' }>['fault']>();
  /** The nemeses that have not injected a fault yet. */
  readonly #waitingNemeses: Set<string>;
  readonly #createdAt: Instant;
  #mainAt = instant(Infinity);
  #finalAt: Instant | null = null;
  #hasFaults = false;
  /** When the latest successful write was invoked. */
  #wroteAt = -Infinity;
  #failover: PendingFailover | null = null;
  #held: { readonly fault: FaultId; readonly until: number } | null = null;
  /**
   * The first failover that replaces a leader. Unlike `#failover`, it is tracked even if the failover time is already
   * known. `writes` is the number of writes that must still succeed under the new leader before the fault may end.
   */
  #takeover: (Failover & { readonly fault: FaultId; writes: number }) | undefined;
  /** The time that was spent waiting for a failover that did not come. */
  #lost = 0;
  /** Set from the end of the last active fault until the recovery. */
  #healed: Healing | null = null;
  readonly #recoveredFrom = new Set<FaultKind>();
  /** The nodes that have not responded since a fault on them ended, or since they exited by themselves. */
  readonly #absent = new Map<string, 'healed' | 'exited'>();

  constructor(test: Test, timing: StoreTiming, now: Instant) {
    this.#createdAt = now;
    const { plan } = test;
    this.#test = test;
    this.#timing = timing;
    this.#open = openTimes(test);
    this.#waitingNemeses = new Set(faultNemesisNames(test));
    this.#hasLongFaults = plan.pattern.kind === 'long';
    this.#plan = { value: plan, of: timing.current };
  }

  /** The run's plan, with its timing adjusted to the latest measurements. */
  get #current(): RunPlan {
    const { current } = this.#timing;
    if (this.#plan.of !== current) this.#plan = { value: withTiming(this.#test, current), of: current };
    return this.#plan.value;
  }

  /**
   * The store's current deadlines. The recovery deadline normally allows time for a node to start. That time is left
   * out if all unresponsive nodes have exited for good.
   */
  get deadlines(): StoreTiming['deadlines'] {
    const { deadlines, current } = this.#timing;
    if (!this.hasLostNode || [...this.#absent.values()].includes('healed')) return deadlines;
    return { ...deadlines, recovery: deadlinesOf({ ...current, start: seconds(0) }).recovery };
  }

  /**
   * Whether a node has exited and stays down. Always false in a simulation, which can afford to wait and detects lost
   * nodes itself.
   */
  get hasLostNode(): boolean {
    return !traitsOf(this.#test.plan.environment).hasVirtualTime && [...this.#absent.values()].includes('exited');
  }

  get interval(): Duration {
    return this.#current.nemesisInterval;
  }

  /**
   * Whether faults wait for the store to fail over and recover. True for long faults, unless the user has set the
   * nemesis interval.
   */
  get #waits(): boolean {
    return this.#hasLongFaults && this.#open.includes('nemesisInterval');
  }

  get aimsAtLeader(): boolean {
    return this.#waits && (!this.#hasFaults || this.#lacksFailover);
  }

  /**
   * Whether a fault other than a kill should measure the failover time. True if all of these hold:
   * - The environment restarts killed nodes by itself, so a kill is too brief to cause a failover.
   * - The failover time is unknown, and no measurement is in progress or has timed out.
   * - The run has a nemesis that does not kill nodes.
   */
  get #lacksFailover(): boolean {
    const { plan, selections } = this.#test;
    const isUnknown = this.#timing.current.failover === undefined && this.#failover === null && this.#lost === 0;
    return (
      traitsOf(plan.environment).restartsKilledNodes &&
      isUnknown &&
      selections.some(({ nemesis }) => !nemesis.needs.includes('kill'))
    );
  }

  get sparesMajorities(): boolean {
    if (isStateless(this.#test.system)) return false;
    return this.deadlines.interval > slowInterval || nodesByRole(this.#test).length > 1;
  }

  /** Caps `wait` at a third of the time limit, if the user has set that limit. */
  #bound(wait: Duration): number {
    return this.#open.includes('timeLimit') ? wait : Math.min(wait, this.#test.plan.timeLimit / 3);
  }

  isQuiet(now: Instant): boolean {
    if (!this.#waits) return false;
    if (!this.#hasFaults) return this.#wroteAt < 0 && now - this.#mainAt < this.#bound(this.deadlines.outage);
    const isHeld = this.#held !== null && (now < this.#held.until || this.#awaitsClients(this.#held.fault, now));
    return this.#failover !== null || isHeld || this.#awaitsRestart(now);
  }

  /**
   * Whether `fault` took out a leader, and must continue because too few writes have succeeded under the new leader.
   */
  #awaitsClients(fault: FaultId, now: Instant): boolean {
    const takeover = this.#takeover;
    return takeover?.fault === fault && takeover.writes > 0 && now - takeover.since < this.#bound(maxFailoverWait);
  }

  #awaitsRestart(now: Instant): boolean {
    const healed = this.#healed;
    if (healed === null) return false;
    const isKnown = this.#timing.isGiven('restart') || this.#recoveredFrom.has(healed.kind);
    return (!isKnown || (this.hasLostNode && this.#isDown)) && now - healed.at < this.#bound(this.deadlines.recovery);
  }

  /** Whether no write has succeeded since the last fault ended. */
  get #isDown(): boolean {
    return this.#waits && this.#healed !== null && this.#wroteAt < this.#healed.at;
  }

  /** Whether the store has been down for long enough to count as an outage. */
  isRecovering(now: Instant): boolean {
    return this.#isDown && now - this.#wroteAt > this.deadlines.outage;
  }

  /** Whether the store has missed its deadline for recovery, so that a longer main phase would not help. */
  staysDown(now: Instant): boolean {
    return this.recoveryLeft(now) <= 0;
  }

  /** The time until the store misses its deadline for recovery. Infinity unless it is down. */
  recoveryLeft(now: Instant): number {
    return this.#isDown ? this.deadlines.recovery - this.recoveringFor(now) : Infinity;
  }

  /** The time for which the cluster has been recovering from its last fault. */
  recoveringFor(now: Instant): number {
    return now - (this.#healed?.at ?? now);
  }

  holdsUntil(fault: FaultId, now: Instant): Instant {
    if (this.#waits && (this.#failover?.fault === fault || this.#awaitsClients(fault, now))) return instant(now + tick);
    return instant(this.#waits && this.#held?.fault === fault ? this.#held.until : 0);
  }

  get #isExtendable(): boolean {
    return this.#hasLongFaults && this.#open.includes('timeLimit');
  }

  get #timeLimit(): Duration {
    return this.#isExtendable ? nanoseconds(this.#current.timeLimit + this.#lost) : this.#test.plan.timeLimit;
  }

  /**
   * Returns the length of the main phase, as far as it is known now. The phase is extended while a measurement is in
   * progress. It is also extended until every nemesis has injected a fault, because measurements delay the faults. It
   * ends at once if the store stays down after the exit of a node.
   */
  mainLength(now: Instant): Duration {
    if (this.#isExtendable && this.hasLostNode && this.staysDown(now)) return seconds(0);
    const isMeasuring = this.#failover !== null || (this.#isDown && this.#awaitsRestart(now));
    const isOwed = this.#waitingNemeses.size > 0 && now - this.#mainAt < maxStretch * this.#timeLimit;
    const isTakingOver = this.#takeover !== undefined && this.#awaitsClients(this.#takeover.fault, now);
    const isBusy = isMeasuring || isTakingOver || (isOwed && !this.staysDown(now));
    const needed = this.#isExtendable && this.#waits && isBusy ? now + tick - this.#mainAt : 0;
    return nanoseconds(Math.max(this.#timeLimit, needed));
  }

  /**
   * Returns the timeouts of a call. In the final phase, the timeout of a read grows with the time spent in that phase.
   * A final call that may write, such as draining a queue, is never retried, so it gets a long timeout from the start.
   */
  timeouts({ f, key, value: input }: Call, now: Instant): CallTimeouts {
    const { attemptTimeout, operationTimeout } = this.#current;
    if (this.#finalAt === null || !this.#open.includes('attemptTimeout')) return { attemptTimeout, operationTimeout };
    const isRetried = effectsOf({ f, key, input, type: 'info', output: null }).readOnly;
    const wait = isRetried ? retryTimeout(now - this.#finalAt) : Math.max(finalLimit, this.deadlines.recovery) / 2;
    return {
      attemptTimeout: nanoseconds(Math.max(attemptTimeout, wait)),
      operationTimeout: nanoseconds(Math.max(operationTimeout, this.#open.includes('operationTimeout') ? wait : 0)),
    };
  }

  /** Must be called with every mark of the history. */
  marked(now: Instant, mark: Mark): void {
    if (mark.mark === 'phase' && mark.phase === 'main') {
      this.#mainAt = now;
      // The environment measured only how long the nodes took to start. Add the setup, which may include an election.
      this.#timing.record('start', (this.#timing.current.start ?? 0) + now - this.#createdAt);
    }
    if (mark.mark === 'phase' && mark.phase === 'final') this.#finalAt = now;
    if (mark.mark === 'phase' && mark.phase === 'resume') this.#finalAt = null;
    if (mark.mark === 'begin') this.#waitingNemeses.delete(mark.nemesis);
    if (mark.mark === 'begin' && mark.fault.kind !== 'admin' && !isThreadStall(mark.fault)) {
      this.#hasFaults = true;
      this.#healed = null;
      this.#active.set(mark.id, mark.fault);
      this.#expectFailover(mark.id, now);
    }
    if (mark.mark === 'end' && this.#takeover?.fault === mark.id) this.#takeover.writes = 0;
    if (mark.mark === 'begun' && this.#failover?.fault === mark.id)
      this.#failover = mark.held ? { ...this.#failover, confirmedAt: now } : null;
    if (mark.mark === 'end' && this.#failover?.fault === mark.id) this.#failover = null;
    const ending = mark.mark === 'end' ? this.#active.get(mark.id) : undefined;
    if (ending !== undefined && 'nodes' in ending) for (const node of ending.nodes) this.#absent.set(node, 'healed');
    if (mark.mark === 'finding' && mark.kind === 'exit') this.#absent.set(mark.node, 'exited');
    const kind = mark.mark === 'ended' ? this.#active.get(mark.id)?.kind : undefined;
    if (mark.mark === 'ended' && kind !== undefined && this.#active.delete(mark.id) && this.#active.size === 0)
      this.#healed = { at: now, kind };
  }

  /** Starts to wait for a failover if the active faults cut off a leader and leave a majority that can replace it. */
  #expectFailover(fault: FaultId, since: Instant): void {
    const { nodes: all } = this.#test.plan;
    const faults = [...this.#active.values()];
    const known = this.#timing.current.failover;
    const nodes = largestConnectedGroup(faults, all);
    const hasMajorities = !isStateless(this.#test.system) && keepsMajorities(faults, all, nodesByRole(this.#test));
    const isPossible = hasMajorities && nodes.length < all.length && known !== null && this.#lost === 0;
    // If the environment restarts a killed leader at once, the node may remain leader. Only a partition or a pause then
    // causes a failover that can be measured.
    const isBrief =
      traitsOf(this.#test.plan.environment).restartsKilledNodes && faults.some(({ kind }) => kind === 'kill');
    const failover = isPossible && !isBrief ? this.#leaders.expect(since, nodes) : null;
    // Abandon any measurement in progress, because the new fault would distort the failover time.
    const isMeasured = failover !== null && this.#failover === null && known === undefined;
    this.#failover = isMeasured ? { ...failover, fault, confirmedAt: Infinity } : null;
    if (!hasMajorities && this.#takeover !== undefined) this.#takeover.writes = 0;
    if (failover !== null && failover.lost.length > 0)
      this.#takeover ??= { ...failover, fault, writes: minWritesAfterFailover };
  }

  inspected(node: NodeId, seen: Inspection | null): void {
    if (seen !== null) this.#absent.delete(node);
    this.#leaders.inspected(node, seen);
  }

  ended(
    now: Instant,
    { process, home, node = home, call, invokedAt, outcome }: EndedOperation & { readonly process: number },
  ): void {
    const { f, key, value: input } = call;
    const isOk = outcome.type === 'ok';
    if (!this.#hasFaults && (isOk || now - invokedAt >= this.#current.attemptTimeout))
      this.#addLatency(this.#servedProcesses.has(process) ? f : '', now - invokedAt);
    if (!this.#hasFaults && isOk) this.#servedProcesses.add(process);
    if (!isOk || effectsOf({ f, key, input, type: 'ok', output: outcome.value }).readOnly) return;
    this.#wroteAt = Math.max(this.#wroteAt, invokedAt);
    // One call repeats a race for up to a minute, which must not count as time that the store needed to recover.
    if (isRaceCommand(input) && input.fault === undefined && this.#healed !== null && invokedAt >= this.#healed.at)
      this.#endRecovery(this.#healed, invokedAt);
    const failover = this.#failover;
    const takeover = this.#takeover;
    if (
      takeover !== undefined &&
      takeover.writes > 0 &&
      takeover.nodes.includes(node) &&
      this.#leaders.isOver(takeover)
    )
      takeover.writes--;
    // Without leaders to watch, a failover is over once the remaining nodes accept a write.
    if (failover?.lost.length === 0 && failover.nodes.includes(home) && invokedAt > failover.confirmedAt)
      this.#endFailover(failover, now);
  }

  /**
   * Records a latency sample. Calls that timed out are sampled too, so the timeouts that are derived from the latency
   * grow until most calls succeed.
   */
  #addLatency(kind: string, time: number): void {
    const times = this.#latencies.get(kind) ?? [];
    if (times.length >= samples.max) return;
    this.#latencies.set(
      kind,
      [...times, time].toSorted((one, other) => one - other),
    );
    const medians = [...this.#latencies.values()].flatMap((all) =>
      all.length < samples.min ? [] : (quantile(all, 0.5) ?? []),
    );
    if (medians.length > 0) this.#timing.record('latency', Math.max(...medians));
  }

  /** Must be called on every tick. `isReady` says whether all nodes respond and agree on their leaders. */
  advance(now: Instant, isReady: () => boolean): void {
    const failover = this.#failover;
    const healed = this.#healed;
    if (failover !== null && this.#leaders.isOver(failover)) this.#endFailover(failover, now);
    else if (failover !== null && now - failover.since >= this.#bound(maxFailoverWait)) {
      this.#failover = null;
      this.#lost = roundTime(now - failover.since);
      if (this.#lost >= maxFailoverWait) this.#timing.record('failover', null);
    }
    if (healed !== null && this.#wroteAt >= healed.at && isReady()) this.#endRecovery(healed, now);
  }

  #endRecovery(healed: Healing, now: Instant): void {
    this.#healed = null;
    this.#recoveredFrom.add(healed.kind);
    this.#timing.record('restart', Math.max(now - healed.at, this.#timing.current.restart ?? 0));
  }

  #endFailover({ fault, since }: PendingFailover, now: Instant): void {
    this.#failover = null;
    this.#held = { fault, until: now + Math.max(afterFailover.min, Math.ceil(afterFailover.fraction * (now - since))) };
    this.#timing.record('failover', now - since);
  }

  /** The store's failover time, if it is known. */
  get failover(): Duration | undefined {
    return this.#timing.current.failover ?? undefined;
  }

  /** Returns the record of the measurements, for the end of the history. */
  toMark(): Mark {
    return { mark: 'timing', ...this.#timing.current, timeLimit: this.#timeLimit };
  }
}
