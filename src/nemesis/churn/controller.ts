/**
 * The moves of the shifts, and the reactions between them. The cluster sets the tempo: the next move comes when a few writes
 * have succeeded, or at a cue. Moves are timed in steps of the nodes, so that they fall between any two messages, however
 * fast the network is.
 */
import type { NodeId } from '../../core/ids.ts';
import { isLeading } from '../../core/inspection.ts';
import type { Random } from '../../core/random.ts';
import { type Duration, type Instant, microseconds, nanoseconds, plus } from '../../core/time.ts';
import type { Trigger } from '../../environments/faults.ts';
import { TimerQueue } from '../agenda.ts';
import { type CompletedOperation, earlier } from '../scheduler.ts';
import type { ScheduleEffects } from '../fault-record.ts';
import type { NemesisView } from '../nemesis.ts';
import { ChurnClients } from './clients.ts';
import type { ChurnFaults } from '../shift-faults.ts';
import { type Scenario, deposeLeader, splitVote, restoreMembers, competingReconfigurations } from '../shift-gambits.ts';
import {
  type PlanningContext,
  type Transition,
  type ChurnState,
  drawTransition,
  planChurnFault,
  fullRecovery,
} from './transitions.ts';
import { ProgressMonitor } from '../shift-progress.ts';
import type { ClusterView } from './cluster-view.ts';
import { type ChurnProfile, drawChurnProfile } from './profile.ts';
import { type WaitPlan, drawWaitPlan } from '../shift-tempo.ts';
import type { ShortFaultPlan } from '../burst-scheduler.ts';
import { primary } from '../targets.ts';

type ControllerPlan = ShortFaultPlan & { readonly transitions: number };

/** What brings the next move before `due`. `volleys`: how many more may be sent for the writes. */
type WaitCondition =
  | ({ readonly kind: 'progress'; readonly batches: number } & Pick<WaitPlan, 'writes' | 'onNewLeader' | 'onNewTerm'>)
  | { readonly kind: 'steps' | 'nothing' };

/** How long things take in the simulation, at most. */
const maxLatency = {
  /** Until a request of a client has arrived. */
  request: microseconds(300),
  /** Until the faults that a move has ended are over, and the nodes that it has restarted are up. */
  transition: microseconds(700),
  /** Until what a step has sent leaves its node. */
  sync: microseconds(1000),
};
const noDelay = nanoseconds(0);

export class ChurnController {
  readonly #plan: ControllerPlan;
  readonly #faults: ChurnFaults;
  readonly #cluster: ClusterView;
  readonly #random: Random;
  /** Of the run. */
  readonly #baseProfile: ChurnProfile;
  /** Until the next move. */
  #profile: ChurnProfile;
  /** What is left of it for the next moves. */
  #scenario: Scenario = [];
  readonly #clients: ChurnClients;
  readonly #progress: ProgressMonitor;
  readonly #timers = new TimerQueue();
  #awaited: WaitCondition = { kind: 'nothing' };
  #due: Instant;
  #triggerNodes: readonly NodeId[] = [];
  #nextBatchAt: Instant | null = null;
  #members: readonly NodeId[];
  /** Whether the last move was only a request of an operator. */
  #wasRequestOnly = false;

  constructor(now: Instant, plan: ControllerPlan, faults: ChurnFaults, cluster: ClusterView, random: Random) {
    this.#plan = plan;
    this.#faults = faults;
    this.#cluster = cluster;
    this.#random = random;
    const canReconfigure = plan.selections.some(({ nemesis }) => nemesis.shifts?.request !== undefined);
    const kind = !cluster.hasLeaders ? 'leaderless' : canReconfigure ? 'reconfiguring' : 'leaderBased';
    this.#profile = this.#baseProfile = drawChurnProfile(kind, random.fork('style'));
    this.#clients = new ChurnClients(cluster, () => faults.sidelined, this.#profile, random);
    this.#progress = new ProgressMonitor(now, plan.pace);
    this.#due = now;
    this.#members = cluster.nodes;
  }

  /** The number of moves so far. */
  get transitionCount(): number {
    return this.#progress.transitionCount;
  }

  /** When the next move is due. */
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
    this.#nextBatchAt = this.#after(now, 0.2 + 0.6 * this.#random.unit());
    this.#clients.maybeSendBatch(effects);
  }

  /** `inspections`: of the nodes that have just answered. */
  advance(now: Instant, inspections: NemesisView['inspections'], effects: ScheduleEffects): void {
    const [faults, random] = [this.#faults, this.#random];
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
    if (this.#wasRequestOnly) return this.#interruptRequest(now, effects);
    // A fault that needs a working cluster, such as a change of members, gets one before its time is over.
    const transition = faults.tracker.isResultLate(now) ? fullRecovery : drawTransition(state);
    this.#apply(now, transition, leader !== null && state.triggerNodes.includes(leader), effects);
    this.#exerciseMinority(now, transition.leader === 'sidelined' ? leader : null, isInScenario, effects);
    const { timeout, requestDelay, ...wait } = drawWaitPlan(
      transition,
      state.progress === 'stuck',
      this.#profile,
      random,
    );
    this.#awaited = { kind: 'progress', ...wait, batches: Number.isFinite(wait.writes) ? 2 * wait.writes + 2 : 1 };
    this.#due = this.#after(now, timeout);
    this.#nextBatchAt = requestDelay === null ? null : this.#after(now, requestDelay);
  }

  onTrigger(now: Instant, trigger: Trigger, effects: ScheduleEffects): void {
    const [awaited, random] = [this.#awaited, this.#random];
    const drawDelay = (): Duration => (random.chance(0.5) ? noDelay : maxLatency.sync);
    if ((trigger.kind === 'setback' || trigger.kind === 'rarity') && this.#progress.at(now) === 'stuck') return;
    switch (trigger.kind) {
      case 'turn': {
        const { node, before, after } = trigger;
        if (isLeading(before)) return;
        if (isLeading(after)) return this.#onLeaderElected(now, node, effects);
        const isAwaited = awaited.kind === 'progress' && awaited.onNewTerm && after.term !== before.term;
        if (!isAwaited || !random.chance(0.7)) return;
        this.#scenario = splitVote;
        return this.#scheduleTransition(now, noDelay, [node]);
      }
      case 'counted':
        return awaited.kind === 'steps' ? this.#scheduleTransition(now, drawDelay(), trigger.nodes) : undefined;
      case 'setback':
        return random.chance(0.3) ? this.#scheduleTransition(now, drawDelay(), trigger.nodes) : undefined;
      case 'rarity':
        return trigger.draw < 0.3
          ? this.#scheduleTransition(now, drawDelay(), trigger.nodes)
          : this.#restart(now, trigger.nodes.slice(0, 1));
    }
  }

  onOperation(now: Instant, operation: CompletedOperation, effects: ScheduleEffects): void {
    const [awaited, clients] = [this.#awaited, this.#clients];
    if (operation.result === 'read-ok') clients.maybeReadAgain(effects, operation);
    if (operation.result === 'read-ok' || operation.result === 'read-not-ok') return;
    if (operation.result === 'write-ok') {
      this.#progress.recordWrite(now);
      // A frozen node wakes up with the read waiting, and before it can hear of the write.
      if (clients.readBack(effects, operation))
        this.#timers.add(plus(now, maxLatency.request), (at, next) => this.#faults.replace(at, 'freeze', null, next));
    }
    if (awaited.kind !== 'progress') return;
    const writes = awaited.writes - (operation.result === 'write-ok' ? 1 : 0);
    if (writes === 0) return this.#onWritesDone(now, effects);
    const sendsMore = clients.recordCompletion() && awaited.batches > 0;
    this.#awaited = { ...awaited, writes, batches: awaited.batches - (sendsMore ? 1 : 0) };
    if (sendsMore) clients.sendBatch(effects);
  }

  #advanceScenario([first, ...rest]: Scenario): void {
    this.#profile = { ...this.#baseProfile, ...first };
    this.#scenario = rest;
  }

  #state(now: Instant, inspections: NemesisView['inspections']): ChurnState {
    const planning = this.#faults.planningContext(inspections);
    this.#members = this.#currentMembers(planning);
    return {
      ...planning,
      profile: this.#profile,
      transitionCount: this.transitionCount,
      overdue: 2 * (this.transitionCount + 1) < this.#plan.transitions ? [] : this.#faults.unused,
      progress: this.#progress.at(now),
      sidelined: this.#faults.sidelined,
      members: this.#members,
      triggerNodes: this.#triggerNodes,
    };
  }

  /** As the leader shows them, or else the last one did. */
  #currentMembers({ view }: PlanningContext): readonly NodeId[] {
    const leader = primary(view);
    const inspection = leader === null ? undefined : view.inspections.get(leader);
    return (inspection && view.membership?.members(inspection)) ?? this.#members;
  }

  /** `isGreeted`: a request may be on its way to the leader, which should take it before it freezes. */
  #apply(now: Instant, transition: Transition, hasPendingRequest: boolean, effects: ScheduleEffects): void {
    const faults = this.#faults;
    for (const slot of ['sideline', 'lag'] as const)
      if (transition[slot] !== undefined) faults.replace(now, slot, transition[slot], effects);
    for (const { fault, duration } of transition.shortFaults)
      faults.start(now, fault, this.#after(now, duration), effects);
    const at = plus(now, hasPendingRequest && transition.leader === 'sidelined' ? maxLatency.request : noDelay);
    if (transition.freeze !== null)
      this.#timers.add(at, (then, next) => faults.replace(then, 'freeze', transition.freeze, next));
  }

  /** Gives nodes without a majority something to do. `deposed`: the leader, if it has just gone away. */
  #exerciseMinority(now: Instant, deposed: NodeId | null, isInScenario: boolean, effects: ScheduleEffects): void {
    const [{ sidelined }, random] = [this.#faults, this.#random];
    const minority = deposed === null ? (this.#cluster.hasLeaders ? [] : sidelined) : [deposed];
    if (minority.length > 0 && random.chance(this.#profile.minorityWrites))
      this.#clients.sendToMinority(effects, minority);
    const mayRequest = minority.length > 0 || (isInScenario && sidelined.length === 0);
    if (mayRequest && random.chance(this.#profile.request)) this.#faults.request(now, effects);
  }

  /** The next move comes while the request of an operator spreads. */
  #interruptRequest(now: Instant, effects: ScheduleEffects): void {
    this.#due = this.#after(now, 0.5);
    this.#nextBatchAt = this.#after(now, 0.02 + 0.1 * this.#random.unit());
    this.#countSteps(2, effects);
  }

  #onLeaderElected(now: Instant, leader: NodeId, effects: ScheduleEffects): void {
    const [awaited, profile, random] = [this.#awaited, this.#profile, this.#random];
    if (random.chance(profile.writeToNewLeader)) this.#clients.sendToNewLeader(effects, leader);
    else this.#nextBatchAt = this.#after(now, 0.05 + 0.2 * random.unit());
    if (random.chance(profile.request)) this.#faults.request(now, effects);
    // A second leader of a term is left to write, so that clients can see what comes of it.
    if (awaited.kind !== 'progress' || !awaited.onNewLeader || this.#cluster.isSecondLeader(leader)) return;
    if (random.chance(profile.immediate)) return this.#scheduleTransition(now, noDelay, [leader]);
    if (random.chance(0.6)) return this.#countSteps(3, effects);
    this.#awaited = { kind: 'steps' };
    effects.countSteps({ steps: 1 + random.below(2), changesOf: leader });
  }

  /** The move comes in a calm moment, or in the middle of a heartbeat, a read or more writes. */
  #onWritesDone(now: Instant, effects: ScheduleEffects): void {
    const random = this.#random;
    if (random.chance(this.#profile.quiescent)) {
      if (this.#scenario.length === 0) this.#scenario = this.#drawScenario();
      return this.#scheduleTransition(
        now,
        random.chance(0.5) ? maxLatency.request : this.#paces(0.3 * random.unit()),
        [],
      );
    }
    this.#countSteps(2, effects);
    const kind = random.unit();
    if (kind < 0.3) this.#nextBatchAt = null;
    else if (kind < 0.5) this.#clients.sendRead(effects);
    else this.#clients.sendBatch(effects);
  }

  #drawScenario(): Scenario {
    const random = this.#random;
    const members = this.#currentMembers(this.#faults.planningContext());
    if (random.chance(this.#profile.competingReconfigurations))
      return members.length < this.#cluster.nodes.length ? restoreMembers : competingReconfigurations;
    return random.chance(this.#profile.deposeLeader) ? deposeLeader : [];
  }

  /** Mostly after the node has sent what the step caused, so that it forgets what others rely on. */
  #restart(now: Instant, nodes: readonly NodeId[]): void {
    this.#timers.add(plus(now, this.#random.chance(0.8) ? maxLatency.sync : noDelay), (at, effects) => {
      const fault = planChurnFault('restart', nodes, this.#faults.planningContext());
      if (fault !== null) this.#faults.start(at, fault, at, effects);
    });
  }

  /** The next move comes within so many steps for each node. */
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

  #after(now: Instant, paces: number): Instant {
    return plus(now, this.#paces(paces));
  }

  #paces(paces: number): Duration {
    return nanoseconds(Math.ceil(paces * this.#plan.pace));
  }
}
