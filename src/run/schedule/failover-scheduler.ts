/**
 * Causes one change of leader after another (`--fault-pattern failovers`). At most one node is cut off at a time. A round
 * has up to four steps:
 *
 * 1. If admin calls are selected, admin functions are called in quick succession, usually while a follower is cut off. A
 *    call that times out is repeated, as an operator would do, because the store may not have cleaned up after the first.
 * 2. The leader is cut off, and at once gets a write from most of its clients. It appends them to its log, but cannot
 *    commit them.
 * 3. The other nodes get fewer writes than that, and time to compact their logs.
 * 4. The partition heals. With many clients, the old leader now needs a snapshot that ends before its own log does.
 *
 * All times are multiples of `pace`, the time that the store takes to fail over.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { type Instant, microseconds, plus } from '../../core/time.ts';
import type { FaultId, ThreadStall } from '../../environments/faults.ts';
import { between, others } from '../../nemesis/grudge.ts';
import { anyPrimary } from '../../nemesis/targets.ts';
import { type FaultRecord, type ScheduleEffects, shortFaultVariant } from './fault-record.ts';
import { type ShortFaultPlan, afterPaces } from './fault-rotation.ts';
import { type CompletedOperation, FaultScheduler } from './scheduler.ts';
import type { SchedulerContext } from './scheduler-context.ts';
import type { NemesisSelection } from './selection.ts';

export interface FailoverPlan extends ShortFaultPlan {
  /** The number of clients that send their calls to each node. It limits the writes that a cut-off leader gets. */
  readonly clientsPerNode: number;
  readonly admin: NemesisSelection | undefined;
}

/** `until` is the end of the stage. The scheduler has no stage while it waits for an admin call to return. */
type Stage = { readonly until: Instant } & (
  | { readonly kind: 'resting' | 'compacting' }
  /** A thread has just stalled, often in the middle of an election. */
  | { readonly kind: 'awaiting-leader' }
  /** The leader is being looked up, for the first step of a round or, after the admin calls, for the second. */
  | { readonly kind: 'inspecting'; readonly hasCalled: boolean }
  | { readonly kind: 'calling'; readonly series: CallSeries }
  /** The nodes other than `deposed` must acknowledge `left` more writes, unless `deadline` comes first. */
  | { readonly kind: 'writing'; readonly deposed: NodeId; readonly left: number; readonly deadline: Instant }
);

/** The admin calls of one round. Each node in turn gets a call of every function. */
interface CallSeries {
  /** The follower that is cut off, if any. */
  readonly absent: NodeId | null;
  readonly node: NodeId;
  /** The functions that have yet to be called on `node`. Never empty. */
  readonly names: readonly string[];
  readonly left: number;
  /** How many calls in a row have timed out. */
  readonly timeouts: number;
}

const maxCalls = 16;
/** The probability that no node is cut off during a series of admin calls. Some functions succeed only with all nodes. */
const connectedProbability = 0.2;
/** After this many timeouts in a row, the node is deposed with that work unfinished. */
const maxTimeouts = 2;
/** After this many acknowledgments, the majority gets one more concurrent write. */
const writesPerStep = 8;

/** In multiples of the pace. An admin call that fails after more than `slowCall` is taken to have timed out. */
const times = { slowCall: 0.2, retry: 0.25, writing: 6, rest: 0.3, settle: 0.3, maxCut: 100 };

/** The time that a slow round takes, in multiples of the pace. */
export const failoverRoundPaces = 8;

export class FailoverScheduler extends FaultScheduler<Stage> {
  readonly #plan: FailoverPlan;
  /** The active partition, if any. */
  #cut: FaultId | null = null;
  #pendingCall: { readonly id: FaultId; readonly series: CallSeries } | null = null;
  /** The node that is most likely to lag: the leader that the previous round has cut off, or a node with a stalled thread. */
  #lagging: NodeId | null = null;

  constructor(plan: FailoverPlan, context: SchedulerContext, random: Random) {
    super(context, random);
    this.#plan = plan;
    this.stage = { kind: 'resting', until: plan.first };
  }

  protected endStage(now: Instant, stage: Stage, effects: ScheduleEffects): void {
    switch (stage.kind) {
      case 'resting':
        if (this.context.isHeldBack?.() === true) return this.#rest(now);
        // End the main phase right after the last round, because many more writes could repair a replica that is stuck.
        if (now >= this.#plan.until) return (this.stop(now, effects), effects.finished());
        return this.#inspect(now, false, effects);
      case 'awaiting-leader':
        return this.#inspect(now, false, effects);
      case 'inspecting':
        return this.#actOnLeader(now, stage.hasCalled, effects);
      case 'calling':
        return this.#call(now, stage.series, effects);
      case 'writing':
        return this.#write(now, stage, 1, effects);
      case 'compacting':
        this.#cutOff(now, null, effects);
        return this.#rest(now);
    }
  }

  /**
   * Ends the round, so that the other nodes can continue without the stalled one. With admin calls, the next round starts
   * at once instead. In a cluster of three, the calls then usually have to wait for the stalled node.
   */
  override onThreadStall(now: Instant, { nodes }: ThreadStall, effects: ScheduleEffects): void {
    if (this.isStopped) return;
    this.#pendingCall = null;
    this.round.close();
    this.#cutOff(now, null, effects);
    this.#lagging = nodes[0] ?? null;
    if (this.#plan.admin === undefined || now >= this.#plan.until) this.#rest(now);
    else this.stage = { kind: 'awaiting-leader', until: this.#after(now, times.settle * this.random.unit()) };
  }

  #rest(now: Instant): void {
    this.stage = { kind: 'resting', until: this.#after(now, times.rest + 0.5 * this.random.unit()) };
  }

  #inspect(now: Instant, hasCalled: boolean, effects: ScheduleEffects): void {
    this.stage = { kind: 'inspecting', hasCalled, until: plus(now, microseconds(1)) };
    this.round.open(effects);
  }

  #actOnLeader(now: Instant, hasCalled: boolean, effects: ScheduleEffects): void {
    const { random, context } = this;
    const leader = anyPrimary(this.closeRound()) ?? random.pick(context.nodes);
    const { admin } = this.#plan;
    if (admin === undefined || hasCalled || (this.#lagging !== null && random.chance(0.2)))
      return this.#depose(now, leader, effects);
    // Keep the lagging node connected, so that the leader needs it for a quorum.
    const followers = others(context.nodes, [leader, this.#lagging ?? leader]);
    const absent = random.chance(connectedProbability) ? null : random.pick(followers);
    this.#cutOff(now, absent, effects);
    const series = { absent, node: leader, names: this.#shuffleFunctions(), left: maxCalls, timeouts: 0 };
    this.stage = { kind: 'calling', series, until: this.#after(now, 0.3 * random.unit()) };
  }

  #call(now: Instant, series: CallSeries, effects: ScheduleEffects): void {
    const { node, names, left, timeouts } = series;
    if (timeouts >= maxTimeouts) return this.#depose(now, node, effects);
    if (left === 0) return this.#inspect(now, true, effects);
    const [nodes, name] = [[node], names[0] as string];
    const planned = { fault: { kind: 'admin', nodes, name }, targets: `${name} on ${node}`, nodes } as const;
    this.stage = null;
    const id = this.tracker.start(now, { nemesis: 'admin', variant: name, ...planned }, (at) => at, effects);
    this.#pendingCall = { id, series };
  }

  protected override onEnded(now: Instant, { id, confirmation, startAt }: FaultRecord): void {
    if (this.#pendingCall?.id !== id || this.isStopped) return;
    const { random } = this;
    const last = this.#pendingCall.series;
    const hasTimedOut = confirmation?.ok === false && now > this.#after(startAt, times.slowCall);
    const next = hasTimedOut ? { timeouts: last.timeouts + 1 } : { timeouts: 0, ...this.#chooseNextCall(last) };
    const series = { ...last, ...next, left: last.left - 1 };
    this.stage = { kind: 'calling', series, until: this.#after(now, 0.02 + 0.06 * random.unit()) };
  }

  #chooseNextCall({ absent, node, names }: CallSeries): Pick<CallSeries, 'node' | 'names'> {
    if (names.length > 1) return { node, names: names.slice(1) };
    // Move on to another node, because a call may have moved the leadership there.
    const next = this.random.pick(others(this.context.nodes, [absent ?? node, node]));
    return { node: next, names: this.#shuffleFunctions() };
  }

  #shuffleFunctions(): readonly string[] {
    return this.random.shuffle(this.#plan.admin?.variants.map(({ name }) => name) ?? []);
  }

  #depose(now: Instant, deposed: NodeId, effects: ScheduleEffects): void {
    this.#cutOff(now, deposed, effects);
    this.#lagging = deposed;
    const flood = Math.ceil(this.#plan.clientsPerNode * (0.6 + 0.4 * this.random.unit()));
    for (let sent = 0; sent < flood; sent++) effects.sendRequest(deposed, 'write');
    const left = Math.ceil(flood * (0.2 + 0.4 * this.random.unit()));
    const deadline = this.#after(now, times.writing);
    this.stage = { kind: 'writing', deposed, left, deadline, until: this.#after(now, 1) };
  }

  /** Sends `count` writes to the majority, or ends the stage. Each acknowledgment causes further writes. */
  #write(now: Instant, stage: Stage & { kind: 'writing' }, count: number, effects: ScheduleEffects): void {
    if (stage.left <= 0 || now >= stage.deadline) {
      this.stage = { kind: 'compacting', until: this.#after(now, 0.2 + this.random.unit()) };
      return;
    }
    this.stage = { ...stage, until: this.#after(now, times.retry) };
    for (let sent = 0; sent < count; sent++)
      effects.sendRequest(this.random.pick(others(this.context.nodes, [stage.deposed])), 'write');
  }

  override onOperation(now: Instant, { result, isRefused }: CompletedOperation, effects: ScheduleEffects): void {
    // A refused cas is usually an entry of the log too.
    if (this.stage?.kind !== 'writing' || (result !== 'write-ok' && isRefused !== true)) return;
    const left = this.stage.left - 1;
    this.#write(now, { ...this.stage, left }, left % writesPerStep === 0 ? 2 : 1, effects);
  }

  /** Heals the active partition, and cuts off `node` unless it is null. */
  #cutOff(now: Instant, node: NodeId | null, effects: ScheduleEffects): void {
    if (this.#cut !== null) this.tracker.release(now, this.#cut, effects);
    this.#cut = null;
    if (node === null) return;
    const rest = others(this.context.nodes, [node]);
    const fault = { kind: 'partition', cut: between([[node], rest]) } as const;
    const planned = { nemesis: 'partition', variant: shortFaultVariant, fault, nodes: [node] };
    const targets = `${node} | ${rest.join(' ')}`;
    this.#cut = this.tracker.start(now, { ...planned, targets }, (at) => this.#after(at, times.maxCut), effects);
  }

  #after(now: Instant, paces: number): Instant {
    return afterPaces(now, paces, this.#plan);
  }
}
