/**
 * Runs the transitions of quorum churn, and reacts to cluster events between them. The timing follows the cluster's
 * progress: the next transition happens after a few acknowledged writes, or at a trigger. Delays are counted in node
 * steps, so a transition can fall between any two messages, however fast the network is.
 */
import type { NodeId } from '../../../core/ids.ts';
import { isLeading } from '../../../core/inspection.ts';
import type { Random } from '../../../core/random.ts';
import { type Duration, type Instant, microseconds, nanoseconds, plus } from '../../../core/time.ts';
import type { Trigger } from '../../../environments/faults.ts';
import type { ScheduleEffects } from '../fault-record.ts';
import type { NemesisView } from '../../../nemesis/nemesis.ts';
import { type CompletedOperation, earlier } from '../scheduler.ts';
import { afterPaces, paces } from '../fault-rotation.ts';
import { primary } from '../../../nemesis/targets.ts';
import { ChurnClients } from './clients.ts';
import type { ClusterView } from './cluster-view.ts';
import { type ChurnPreset, type ChurnProfile, drawChurnProfile, optionalChance } from './profile.ts';
import {
  type ChurnScenario,
  deposeLeader,
  fallBehind,
  interruptRepair,
  isolateIdleLeader,
  regainLeadership,
  repeatElection,
  splitVote,
  restoreMembers,
  competingReconfigurations,
} from './scenarios.ts';
import {
  type ChurnFaults,
  type ChurnFaultsPlan,
  type WaitPlan,
  drawWaitPlan,
  type PlanningContext,
  type Transition,
  type ChurnState,
  drawTransition,
  planChurnFault,
  fullRecovery,
  recoveryTime,
} from './transitions.ts';

type ControllerPlan = ChurnFaultsPlan &
  Pick<ChurnState, 'hasByzantineQuorums'> & { readonly transitions: number; readonly preset?: ChurnPreset | undefined };

/**
 * The condition that starts the next transition early, before `due`. `batches` is how many more batches of operations
 * the clients may send to reach the required number of writes.
 */
type WaitCondition =
  | ({ readonly kind: 'progress'; readonly batches: number } & Omit<WaitPlan, 'timeout' | 'requestDelay'>)
  | { readonly kind: 'steps' | 'write' | 'reply' | 'nothing' };

/** Upper bounds on latencies in the simulation. */
const maxLatency = {
  /** Time for a client request to reach its node. */
  request: microseconds(300),
  /** Time for a transition's old faults to be healed and its restarted nodes to come up. */
  transition: microseconds(700),
  /** Time for the messages sent in a step to leave their node. */
  sync: microseconds(1000),
};
/** The further time after which a majority seems stalled, as a multiple of the system's longest timeout. */
const stallPaces = 10;
const noDelay = nanoseconds(0);

export class ChurnController {
  readonly #plan: ControllerPlan;
  readonly #faults: ChurnFaults;
  readonly #cluster: ClusterView;
  readonly #random: Random;
  /** The profile drawn for this run. */
  readonly #baseProfile: ChurnProfile;
  /** The base profile with the current scenario's overrides. Applies until the next transition. */
  #profile: ChurnProfile;
  /** The remaining entries of the current scenario. */
  #scenario: ChurnScenario = [];
  readonly #clients: ChurnClients;
  readonly #progress: ProgressMonitor;
  readonly #timers = new TimerQueue();
  #awaited: WaitCondition = { kind: 'nothing' };
  #due: Instant;
  #triggerNodes: readonly NodeId[] = [];
  #nextBatchAt: Instant | null = null;
  #members: readonly NodeId[];
  /** Whether the last transition consisted only of an operator request. */
  #wasRequestOnly = false;
  /** The function of the last acknowledged write. */
  #writeFunction: string | undefined;
  /** The number of the last transition that `checkStall` has prolonged. */
  #prolonged = 0;

  constructor(now: Instant, plan: ControllerPlan, faults: ChurnFaults, cluster: ClusterView, random: Random) {
    this.#plan = plan;
    this.#faults = faults;
    this.#cluster = cluster;
    this.#random = random;
    const canReconfigure = plan.selections.some(({ nemesis }) => nemesis.churn?.request !== undefined);
    const withLeaders = plan.style.pollsRoles ? 'store' : canReconfigure ? 'reconfiguring' : 'leaderBased';
    const kind = cluster.hasLeaders ? withLeaders : 'leaderless';
    this.#profile = this.#baseProfile = drawChurnProfile(kind, random.fork('style'), plan.preset);
    this.#clients = new ChurnClients(
      cluster,
      () => faults.sidelined,
      () => this.#profile,
      random,
    );
    this.#progress = new ProgressMonitor(now, plan.pace);
    this.#due = now;
    this.#members = cluster.nodes;
  }

  get transitionCount(): number {
    return this.#progress.transitionCount;
  }

  /** When the next transition is due. */
  get due(): Instant {
    return this.#due;
  }

  get until(): Instant | null {
    return earlier(earlier(this.#due, this.#nextBatchAt), this.#timers.until);
  }

  start(effects: ScheduleEffects): void {
    effects.pauseClients(this.#plan.until);
    effects.watchTriggers(this.#profile.triggerFraction);
  }

  expire(now: Instant, effects: ScheduleEffects): void {
    this.#timers.expire(now, effects);
    if (this.#nextBatchAt === null || this.#nextBatchAt > now) return;
    this.#nextBatchAt = afterPaces(now, 0.2 + 0.6 * this.#random.unit(), this.#plan);
    this.#clients.maybeSendBatch(effects);
  }

  /**
   * Called when a transition is due. A transition would often end a stall and so hide it, so a majority that has served
   * no write is first given more time.
   */
  checkStall(now: Instant, effects: ScheduleEffects): 'none' | 'waiting' | 'stalled' {
    const faults = this.#faults;
    if (this.#awaited.kind !== 'progress' || !this.#progress.isOverdue(now) || !faults.leavesMajorityAlone)
      return 'none';
    if (this.#prolonged === this.transitionCount) return 'stalled';
    this.#prolonged = this.transitionCount;
    faults.replace(now, 'lag', null, effects);
    this.#awaited = { ...this.#awaited, writes: 1 };
    this.#due = afterPaces(now, stallPaces, this.#plan);
    this.#nextBatchAt = afterPaces(now, 0.1, this.#plan);
    return 'waiting';
  }

  /** Performs the next transition. `inspections` covers the nodes that have just responded. */
  advance(now: Instant, inspections: NemesisView['inspections'], effects: ScheduleEffects): void {
    const faults = this.#faults;
    const random = this.#random;
    const isInScenario = this.#scenario.length > 0;
    this.#advanceScenario(this.#scenario);
    const state = this.#state(now, inspections);
    const leader = primary(state.view);
    this.#progress.recordTransition(now);
    this.#triggerNodes = [];
    const frozen = faults.vacate('freeze');
    if (frozen !== null)
      this.#timers.add(plus(now, maxLatency.transition), (at, next) => faults.tracker.release(at, frozen, next));
    const triesRequest =
      !isInScenario && !this.#wasRequestOnly && leader !== null && random.chance(0.7 * this.#profile.request);
    this.#wasRequestOnly = triesRequest && faults.request(now, effects) && random.chance(0.7);
    if (this.#wasRequestOnly) return this.#interruptSoon(now, effects);
    // If a fault is slow to complete, let the cluster recover before that fault times out. Some faults, such as
    // membership changes, need a working cluster.
    const transition = faults.tracker.isResultLate(now) ? fullRecovery : drawTransition(state);
    this.#apply(now, transition, leader !== null && state.triggerNodes.includes(leader), effects);
    this.#scheduleReads(now);
    if (state.progress !== 'stuck' && this.#chance(this.#profile.afterFewSteps))
      return this.#interruptSoon(now, effects);
    if (state.progress !== 'stuck' && (this.#maybeAwaitReads(now) || this.#maybeAwaitWrite(now, effects))) return;
    this.#exerciseMinority(now, transition.leader === 'sidelined' ? leader : null, isInScenario, effects);
    const { timeout, requestDelay, ...wait } = drawWaitPlan(
      transition,
      state.progress === 'stuck',
      this.#profile,
      random,
    );
    this.#awaited = { kind: 'progress', ...wait, batches: Number.isFinite(wait.writes) ? 2 * wait.writes + 2 : 1 };
    if (wait.onRareMessage) effects.countSteps({ steps: 1, changesOf: null, isRare: true });
    this.#due = afterPaces(now, timeout, this.#plan);
    this.#nextBatchAt = requestDelay === null ? null : afterPaces(now, requestDelay, this.#plan);
  }

  onTrigger(now: Instant, trigger: Trigger, effects: ScheduleEffects): void {
    const awaited = this.#awaited;
    const random = this.#random;
    const drawDelay = (): Duration => (random.chance(0.5) ? noDelay : maxLatency.sync);
    if ((trigger.kind === 'setback' || trigger.kind === 'rarity') && this.#progress.at(now) === 'stuck') return;
    switch (trigger.kind) {
      case 'turn': {
        const { node, before, after } = trigger;
        if (this.#profile.readsOnNewRole && this.#cluster.servesReads(node)) effects.sendRequest(node, 'read');
        if (isLeading(before)) return;
        if (isLeading(after)) return this.#onLeaderElected(now, node, effects);
        const isAwaited = awaited.kind === 'progress' && awaited.onNewTerm && after.term !== before.term;
        if (!isAwaited || !random.chance(0.7)) return;
        this.#scenario = splitVote;
        return this.#scheduleTransition(now, noDelay, [node]);
      }
      case 'counted':
        if (awaited.kind === 'write') return this.#scheduleTransition(now, noDelay, trigger.nodes);
        // Pass no trigger nodes, so that the partition does not drop messages in flight and the reply still arrives.
        if (awaited.kind === 'reply') return this.#scheduleTransition(now, noDelay, []);
        if (awaited.kind === 'steps') return this.#scheduleTransition(now, drawDelay(), trigger.nodes);
        if (awaited.kind !== 'progress' || !awaited.onRareMessage) return;
        return this.#chance(this.#profile.restartOnRareMessage)
          ? this.#restart(afterPaces(now, 0.1 * random.unit() ** 2, this.#plan), trigger.nodes.slice(0, 1))
          : this.#scheduleTransition(now, drawDelay(), trigger.nodes);
      case 'broadcast':
        return undefined;
      case 'setback':
        return random.chance(0.3) ? this.#scheduleTransition(now, drawDelay(), trigger.nodes) : undefined;
      case 'rarity':
        return trigger.draw < 0.3
          ? this.#scheduleTransition(now, drawDelay(), trigger.nodes)
          : this.#restart(now, trigger.nodes.slice(0, 1));
    }
  }

  onOperation(now: Instant, operation: CompletedOperation, effects: ScheduleEffects): void {
    const awaited = this.#awaited;
    const clients = this.#clients;
    if (operation.result === 'read-ok') clients.maybeReadAgain(effects, operation);
    if (operation.result === 'read-ok' || operation.result === 'read-not-ok') return;
    if (operation.result === 'write-ok') {
      this.#progress.recordWrite(now);
      this.#writeFunction = operation.f;
      // Unfreeze the node once the read has arrived, so that it handles the read before it can learn of the write.
      if (clients.readBack(effects, operation))
        this.#timers.add(plus(now, maxLatency.request), (at, next) => this.#faults.replace(at, 'freeze', null, next));
    }
    const isRefusal = operation.isRefused === true && this.#plan.style.countsRefusals;
    if (isRefusal) {
      this.#progress.recordWrite(now);
      // Read the key, so that the clients learn its current value. If they expect an outdated value, every further cas
      // would be refused too.
      clients.sendRead(effects, operation.key);
    }
    if (awaited.kind !== 'progress') return;
    const writes = awaited.writes - (operation.result === 'write-ok' || isRefusal ? 1 : 0);
    if (writes === 0) return this.#onWritesDone(now, effects);
    const sendsMore = clients.recordCompletion() && awaited.batches > 0;
    this.#awaited = { ...awaited, writes, batches: awaited.batches - (sendsMore ? 1 : 0) };
    if (sendsMore) clients.sendBatch(effects);
  }

  #advanceScenario([first, ...rest]: ChurnScenario): void {
    this.#profile = { ...this.#baseProfile, ...first };
    this.#scenario = rest;
  }

  #state(now: Instant, inspections: NemesisView['inspections']): ChurnState {
    const planning = this.#faults.planningContext(inspections);
    this.#members = this.#currentMembers(planning);
    return {
      ...planning,
      profile: this.#profile,
      hasByzantineQuorums: this.#plan.hasByzantineQuorums,
      transitionCount: this.transitionCount,
      overdue: 2 * (this.transitionCount + 1) < this.#plan.transitions ? [] : this.#faults.unused,
      progress: this.#progress.at(now),
      sidelined: this.#faults.sidelined,
      members: this.#members,
      triggerNodes: this.#triggerNodes,
    };
  }

  /** Returns the members that the leader reports, or the last known members if there is no leader. */
  #currentMembers({ view }: PlanningContext): readonly NodeId[] {
    const leader = primary(view);
    const inspection = leader === null ? undefined : view.inspections.get(leader);
    return (inspection && view.membership?.members(inspection)) ?? this.#members;
  }

  /**
   * Injects a transition's faults. `hasPendingRequest` means that a request may be on its way to the leader. The leader
   * should then not be frozen until the request has arrived.
   */
  #apply(now: Instant, transition: Transition, hasPendingRequest: boolean, effects: ScheduleEffects): void {
    const faults = this.#faults;
    for (const slot of ['sideline', 'lag'] as const)
      if (transition[slot] !== undefined) faults.replace(now, slot, transition[slot], effects);
    for (const { fault, duration } of transition.shortFaults)
      faults.start(now, fault, afterPaces(now, duration, this.#plan), effects);
    const at = plus(now, hasPendingRequest && transition.leader === 'sidelined' ? maxLatency.request : noDelay);
    if (transition.freeze !== null)
      this.#timers.add(at, (then, next) => faults.replace(then, 'freeze', transition.freeze, next));
  }

  /** Sends requests to nodes that have no majority. `deposed` is the leader if it has just been sidelined. */
  #exerciseMinority(now: Instant, deposed: NodeId | null, isInScenario: boolean, effects: ScheduleEffects): void {
    const { sidelined } = this.#faults;
    const random = this.#random;
    const minority = deposed === null ? (this.#cluster.hasLeaders ? [] : sidelined) : [deposed];
    if (minority.length > 0 && random.chance(this.#profile.minorityWrites))
      this.#clients.sendToMinority(effects, minority);
    const mayRequest = minority.length > 0 || (isInScenario && sidelined.length === 0);
    if (mayRequest && random.chance(this.#profile.request)) this.#faults.request(now, effects);
  }

  /**
   * Sometimes schedules the next transition so that only reads, and no writes, happen before it. Returns whether it
   * did.
   */
  #maybeAwaitReads(now: Instant): boolean {
    if (!this.#chance(this.#profile.onlyReads)) return false;
    this.#awaited = { kind: 'nothing' };
    this.#due = afterPaces(now, 0.05 + 0.25 * this.#random.unit(), this.#plan);
    this.#nextBatchAt = null;
    return true;
  }

  /** Sometimes schedules the next transition for the step in which a node receives a write. Returns whether it did. */
  #maybeAwaitWrite(now: Instant, effects: ScheduleEffects): boolean {
    if (this.#writeFunction === undefined || !this.#chance(this.#profile.interruptWrite)) return false;
    this.#awaited = { kind: 'write' };
    this.#due = afterPaces(now, 1, this.#plan);
    this.#nextBatchAt = afterPaces(now, 0.02 + 0.1 * this.#random.unit(), this.#plan);
    const steps = 1 + this.#random.below(this.#profile.maxBatchSize);
    effects.countSteps({ steps, changesOf: null, name: `request ${this.#writeFunction}` });
    return true;
  }

  #chance(probability: number): boolean {
    return optionalChance(this.#random, probability);
  }

  #scheduleReads(now: Instant): void {
    for (let left = this.#profile.readsPerTransition; left > 0; left--) {
      const at = afterPaces(plus(now, maxLatency.transition), 0.1 * this.#random.unit() ** 2, this.#plan);
      this.#timers.add(at, (_at, effects) => this.#clients.sendRead(effects));
    }
  }

  /** Schedules the next transition within a few messages, for example while an operator request is being replicated. */
  #interruptSoon(now: Instant, effects: ScheduleEffects): void {
    this.#due = afterPaces(now, 0.5, this.#plan);
    this.#nextBatchAt = afterPaces(now, 0.02 + 0.1 * this.#random.unit(), this.#plan);
    this.#countSteps(2, effects);
  }

  /** Leaves a new leader idle, and then schedules the next transition for a moment when a reply is on its way to it. */
  #awaitReply(now: Instant, leader: NodeId): void {
    const awaited = (this.#awaited = { kind: 'reply' });
    const at = afterPaces(now, 0.3 + this.#random.unit(), this.#plan);
    this.#due = afterPaces(at, 1, this.#plan);
    this.#nextBatchAt = null;
    this.#timers.add(at, (_at, effects) => {
      if (this.#awaited === awaited) effects.countSteps({ steps: 1, changesOf: null, from: leader });
    });
  }

  #onLeaderElected(now: Instant, leader: NodeId, effects: ScheduleEffects): void {
    const awaited = this.#awaited;
    const profile = this.#profile;
    const random = this.#random;
    if (awaited.kind === 'progress' && awaited.leaderIdles) return this.#awaitReply(now, leader);
    if (random.chance(profile.writeToNewLeader)) this.#clients.sendToNewLeader(effects, leader);
    else this.#nextBatchAt = afterPaces(now, 0.05 + 0.2 * random.unit(), this.#plan);
    if (random.chance(profile.request)) this.#faults.request(now, effects);
    // If this term already had another leader, do not interrupt the new leader. It should accept writes, so that
    // clients can observe the damage.
    if (awaited.kind !== 'progress' || !awaited.onNewLeader || this.#cluster.isSecondLeader(leader)) return;
    if (random.chance(profile.immediate)) return this.#scheduleTransition(now, noDelay, [leader]);
    if (random.chance(0.6)) return this.#countSteps(3, effects);
    this.#awaited = { kind: 'steps' };
    effects.countSteps({ steps: 1 + random.below(2), changesOf: leader });
  }

  /**
   * Called when the awaited writes have succeeded. Schedules the next transition either for a quiet moment, or for the
   * middle of a heartbeat, a read or further writes.
   */
  #onWritesDone(now: Instant, effects: ScheduleEffects): void {
    const random = this.#random;
    if (random.chance(this.#profile.quiescent)) {
      if (this.#scenario.length === 0) this.#scenario = this.#drawScenario();
      return this.#scheduleTransition(
        now,
        random.chance(0.5) ? maxLatency.request : paces(0.3 * random.unit(), this.#plan),
        [],
      );
    }
    this.#countSteps(2, effects);
    const kind = random.unit();
    if (kind < 0.3) this.#nextBatchAt = null;
    else if (kind < 0.5) this.#clients.sendRead(effects);
    else this.#clients.sendBatch(effects);
  }

  #drawScenario(): ChurnScenario {
    const random = this.#random;
    if (this.#chance(this.#profile.regainLeadership)) return regainLeadership;
    if (this.#chance(this.#profile.isolateIdleLeader)) return isolateIdleLeader;
    if (this.#chance(this.#profile.fallBehind)) return fallBehind;
    if (this.#chance(this.#profile.repeatElection)) return repeatElection;
    if (this.#chance(this.#profile.interruptRepair)) return interruptRepair;
    const members = this.#currentMembers(this.#faults.planningContext());
    if (random.chance(this.#profile.competingReconfigurations))
      return members.length < this.#cluster.nodes.length ? restoreMembers : competingReconfigurations;
    return random.chance(this.#profile.deposeLeader) ? deposeLeader : [];
  }

  /**
   * Restarts the nodes, usually just after the messages of the current step have left. The nodes then lose any
   * unpersisted state that their peers already rely on.
   */
  #restart(now: Instant, nodes: readonly NodeId[]): void {
    this.#timers.add(plus(now, this.#random.chance(0.8) ? maxLatency.sync : noDelay), (at, effects) => {
      const fault = planChurnFault('restart', nodes, this.#faults.planningContext());
      if (fault !== null) this.#faults.start(at, fault, at, effects);
    });
  }

  /** Schedules the next transition after a random number of steps, at most `perNode` times the number of nodes. */
  #countSteps(perNode: number, effects: ScheduleEffects): void {
    this.#awaited = { kind: 'steps' };
    effects.countSteps({ steps: 1 + this.#random.below(perNode * this.#cluster.nodes.length), changesOf: null });
  }

  #scheduleTransition(now: Instant, delay: Duration, triggerNodes: readonly NodeId[]): void {
    if (this.#awaited.kind === 'nothing') return;
    this.#awaited = { kind: 'nothing' };
    this.#due = plus(now, delay);
    this.#triggerNodes = triggerNodes;
  }
}

/**
 * The cluster is given time to recover once no write has succeeded for `paces` times the system's longest timeout, or
 * for more than `transitions` transitions.
 */
const stuckAfter = { paces: 8, transitions: 6 };

/** Counts transitions and detects when no writes succeed between them. */
class ProgressMonitor {
  readonly #pace: Duration;
  #transitionCount = 0;
  #lastTransitionAt: Instant;
  /** The time of the last successful write, and the number of transitions before it. */
  #lastWrite: { readonly at: Instant; readonly transitionCount: number };

  constructor(now: Instant, pace: Duration) {
    this.#pace = pace;
    this.#lastTransitionAt = now;
    this.#lastWrite = { at: now, transitionCount: 0 };
  }

  get transitionCount(): number {
    return this.#transitionCount;
  }

  recordTransition(now: Instant): void {
    this.#transitionCount++;
    this.#lastTransitionAt = now;
  }

  recordWrite(now: Instant): void {
    this.#lastWrite = { at: now, transitionCount: this.#transitionCount };
  }

  at(now: Instant): ChurnState['progress'] {
    const idleTransitions = this.#transitionCount - this.#lastWrite.transitionCount;
    if (now - this.#lastWrite.at > stuckAfter.paces * this.#pace || idleTransitions > stuckAfter.transitions)
      return 'stuck';
    return this.isOverdue(now) ? 'noWrites' : 'ok';
  }

  /** Whether the usual recovery time has passed since the last transition, without a write. */
  isOverdue(now: Instant): boolean {
    return (
      this.#transitionCount > this.#lastWrite.transitionCount &&
      now - this.#lastTransitionAt >= recoveryTime * this.#pace
    );
  }
}

type Action = (now: Instant, effects: ScheduleEffects) => void;

/** A queue of delayed actions. */
class TimerQueue {
  #items: readonly { readonly at: Instant; readonly act: Action }[] = [];

  /** The time at which the next action is due, or null if the queue is empty. */
  get until(): Instant | null {
    return this.#items.reduce<Instant | null>((first, { at }) => earlier(first, at), null);
  }

  add(at: Instant, act: Action): void {
    this.#items = [...this.#items, { at, act }];
  }

  /** Runs the actions that are due, in insertion order. */
  expire(now: Instant, effects: ScheduleEffects): void {
    const due = this.#items.filter(({ at }) => at <= now);
    this.#items = this.#items.filter(({ at }) => at > now);
    for (const { act } of due) act(now, effects);
  }
}
