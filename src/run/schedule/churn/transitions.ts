/**
 * Plans and applies the transitions of quorum churn. A transition chooses the sidelined nodes, the other faults that
 * start at the same instant, and the conditions that start the next transition.
 */
import type { NodeId } from '../../../core/ids.ts';
import type { Random } from '../../../core/random.ts';
import type { Instant } from '../../../core/time.ts';
import { type FaultId, stoppedNodes } from '../../../environments/faults.ts';
import { explainExcess } from '../../../nemesis/bounds.ts';
import type { ShortFaultPlan } from '../fault-rotation.ts';
import { type ScheduleEffects, shortFaultVariant } from '../fault-record.ts';
import type { FaultTracker } from '../fault-tracker.ts';
import { others } from '../../../nemesis/grudge.ts';
import type { NemesisView, PlannedFault, ChurnHooks, ShortFaultContext } from '../../../nemesis/nemesis.ts';
import type { SchedulerContext } from '../scheduler-context.ts';
import type { NemesisSelection } from '../selection.ts';
import { primary } from '../../../nemesis/targets.ts';
import type { ClusterView } from './cluster-view.ts';
import { type ChurnProfile, optionalChance } from './profile.ts';

type HookName = keyof ChurnHooks | 'shortFault';

export interface ChurnFault extends PlannedFault {
  readonly nemesis: string;
  readonly variant: keyof ChurnHooks | typeof shortFaultVariant;
}

export interface Transition {
  /** The new fault that sidelines nodes. Null heals the current sideline fault, and omitting the field keeps it. */
  readonly sideline?: ChurnFault | null;
  /** The new fault that delays messages. Null heals the current lag fault, and omitting the field keeps it. */
  readonly lag?: ChurnFault | null;
  /** The fault that freezes the sidelined nodes until the next transition, if any. */
  readonly freeze: ChurnFault | null;
  /** Faults that end on their own. `duration` is a multiple of the system's longest timeout. */
  readonly shortFaults: readonly { readonly fault: ChurnFault; readonly duration: number }[];
  /** Whether exactly half of the nodes are sidelined. */
  readonly isEvenSplit: boolean;
  /** The state of the leader after the transition; `none` if there is no leader. */
  readonly leader: 'sidelined' | 'active' | 'none';
}

/** The inputs that a nemesis needs to plan a fault. */
export interface PlanningContext
  extends Pick<ShortFaultPlan, 'selections' | 'pace' | 'style'>, Pick<ShortFaultContext, 'isolation'> {
  readonly view: NemesisView;
  /** The nodes of the replication group that the faults aim at. Default: all nodes. */
  readonly groupNodes?: readonly NodeId[] | undefined;
}

export interface ChurnState extends PlanningContext {
  readonly profile: ChurnProfile;
  /** Whether a quorum needs more than two thirds of the nodes. Default: a majority is enough. */
  readonly hasByzantineQuorums?: boolean | undefined;
  /** The number of earlier transitions. */
  readonly transitionCount: number;
  /** Nemeses that have not injected a fault yet. They must do so now, so that the run covers every nemesis. */
  readonly overdue: readonly NemesisSelection[];
  /**
   * `noWrites`: no write has succeeded since the last transition. `stuck`: no write has succeeded for a long time,
   * which can happen because some systems need more than a majority.
   */
  readonly progress: 'ok' | 'noWrites' | 'stuck';
  readonly sidelined: readonly NodeId[];
  /** The members as reported by the most recent leader. */
  readonly members: readonly NodeId[];
  /** The node whose step triggered this transition, and the sender of its input. Empty if there was no trigger. */
  readonly triggerNodes: readonly NodeId[];
}

/** The transition that brings back all sidelined nodes and stops delaying messages. */
export const fullRecovery: Transition = {
  sideline: null,
  lag: null,
  freeze: null,
  shortFaults: [],
  isEvenSplit: false,
  leader: 'none',
};

/** The lag fault is replaced after this many transitions, so that different messages are delayed. */
const transitionsPerLag = 6;

export function drawTransition(state: ChurnState): Transition {
  const { view, profile, transitionCount, overdue, progress, sidelined, triggerNodes } = state;
  const { random } = view;
  const nodes = state.groupNodes ?? view.nodes;
  const changesSides = progress === 'stuck' || random.chance(profile.sideline);
  const healsAll = random.chance({ ok: profile.healAll, noWrites: 0.5, stuck: 0.6 }[progress]);
  const isComplete = optionalChance(random, profile.completePartition);
  const sideline = changesSides && !healsAll ? planSideline(state, isComplete) : null;
  const nextSidelined = changesSides ? (sideline?.nodes ?? []) : sidelined;
  const working = others(nodes, nextSidelined);
  // These nodes belong to both the old and the new majority, so only they can carry state from one to the other.
  const intersection = others(working, sidelined);
  const groups = [
    triggerNodes.slice(0, 1).filter((node) => state.groupNodes?.includes(node) ?? true),
    intersection,
    intersection,
    intersection,
    intersection,
    working,
    [random.pick(nodes)],
  ];
  const targets =
    isComplete && intersection.length > 0 ? intersection : random.pick(groups.filter((group) => group.length > 0));
  const planShort = (
    hook: HookName,
    affected: readonly NodeId[],
    duration: number,
    planning = state,
  ): Transition['shortFaults'] => {
    const fault = planChurnFault(hook, affected, planning);
    return fault === null ? [] : [{ fault, duration }];
  };
  const drawDuration = (): number => 0.1 * 40 ** random.unit();
  const leader = primary(view);
  return {
    leader: leader === null ? 'none' : nextSidelined.includes(leader) ? 'sidelined' : 'active',
    // Count all nodes, not just the group's: half of a group may still fail over with the votes of other groups.
    isEvenSplit: 2 * nextSidelined.length === view.nodes.length,
    ...(changesSides ? { sideline } : {}),
    ...(profile.hasLag && transitionCount % transitionsPerLag === 0
      ? { lag: planChurnFault('lag', nodes, state) }
      : {}),
    freeze:
      nextSidelined.length < working.length && random.chance(profile.freeze)
        ? planChurnFault('freeze', nextSidelined, state)
        : null,
    shortFaults: [
      ...(random.chance(profile.restart) ? planShort('restart', profile.restartsMajority ? working : targets, 0) : []),
      ...(random.chance(profile.stall) ? planShort('stall', working, 1 + random.unit() / 2) : []),
      ...(random.chance(profile.shortFault) ? planShort('shortFault', targets, drawDuration()) : []),
      ...planShort('shortFault', targets, drawDuration(), { ...state, selections: overdue }),
    ],
  };
}

/** See `ChurnProfile.completePartition`. After a trigger, a complete partition also drops the messages in flight. */
function planSideline(state: ChurnState, isComplete: boolean): ChurnFault | null {
  const { view, profile, sidelined, triggerNodes, groupNodes: nodes = view.nodes } = state;
  const selections = state.selections.filter(({ nemesis }) => nemesis.needs.includes('partition'));
  if (!isComplete || selections.length === 0) return planChurnFault('sideline', drawSidelined(state), state);
  const working = view.random.shuffle(others(nodes, sidelined));
  const leaders = working.filter((node) => node === primary(view));
  const size = Math.floor((nodes.length - 1) / (state.hasByzantineQuorums === true ? 3 : 2));
  const candidates = sidelined.filter((node) => view.inspections.get(node)?.role === 'candidate');
  const order = [
    ...(size > 1 && optionalChance(view.random, profile.keepCandidate) ? candidates.slice(0, 1) : []),
    ...(view.random.chance(profile.targetLeader) ? leaders : []),
    ...others(working, leaders),
  ];
  const side = order.slice(0, size);
  const isolation = { severs: triggerNodes.length > 0, isOneWay: optionalChance(view.random, profile.oneWay) };
  return planChurnFault(
    'sideline',
    nodes.filter((node) => side.includes(node)),
    { ...state, selections, isolation },
  );
}

/**
 * Plans a fault with a random nemesis that implements the hook. Returns null if no nemesis implements it, or if the
 * chosen nemesis plans no fault.
 */
export function planChurnFault(
  hook: HookName,
  nodes: readonly NodeId[],
  { view, selections, pace, style, groupNodes, isolation }: PlanningContext,
): ChurnFault | null {
  const capable = selections.filter(({ nemesis }) => hook === 'shortFault' || nemesis.churn?.[hook] !== undefined);
  if (capable.length === 0 || nodes.length === 0) return null;
  // Prefer partitions: a partitioned node still serves clients, so it can do more harm than a node that is down. For
  // stalls, prefer pauses: paused nodes take no steps, so waiting out their timeouts costs no CPU time.
  const [kind, probability] = hook === 'stall' ? (['pause', 1] as const) : (['partition', 0.7] as const);
  const preferred = capable.filter(({ nemesis }) => nemesis.needs.includes(kind));
  const { nemesis, variants } = view.random.pick(
    preferred.length > 0 && view.random.chance(probability) ? preferred : capable,
  );
  // Show the nemesis only the group's nodes, because a short fault may spread to any node in its view. A partition
  // needs all nodes, so that it also cuts the links to other groups.
  const scope = groupNodes === undefined || nemesis.needs.includes('partition') ? view : { ...view, nodes: groupNodes };
  const planned =
    hook === 'shortFault'
      ? nemesis.shortFault?.(view.random.pick(nodes), scope, { pace, variants, ...style.context })
      : nemesis.churn?.[hook]?.(nodes, view, { pace, variants, ...style.context, isolation });
  const variant = hook === 'shortFault' ? shortFaultVariant : hook;
  return planned === undefined || planned === null ? null : { nemesis: nemesis.name, variant, ...planned };
}

/**
 * Chooses the nodes to sideline: the largest minority, mostly from the previous working majority. With an even number
 * of nodes, it sometimes takes half, which leaves no majority. An even split matters most when a trigger started the
 * transition, because the nodes may then disagree about the membership. With Byzantine quorums, it takes f of 3f + 1
 * nodes, and sometimes one more.
 */
function drawSidelined(state: ChurnState): readonly NodeId[] {
  const { view, profile, sidelined, members, triggerNodes, hasByzantineQuorums = false } = state;
  const { nodes, random } = view;
  const leader = primary(view);
  const isTriggered = triggerNodes.length > 0;
  const order = new Set([
    ...(isTriggered && random.chance(leader === null ? 0.8 : 0.15) ? [random.pick(triggerNodes)] : []),
    ...(leader !== null && !sidelined.includes(leader) && random.chance(isTriggered ? 0.85 : profile.targetLeader)
      ? [leader]
      : []),
    ...random.shuffle(others(random.chance(0.8) ? others(nodes, sidelined) : nodes, leader === null ? [] : [leader])),
    ...nodes,
  ]);
  // A leader that has just been asked to remove a node no longer needs that node, so choose it last.
  const [removed] = view.active.slice(-1).flatMap(({ fault }) => (fault.kind === 'membership' ? [fault.node] : []));
  if (isTriggered && removed !== undefined && removed !== leader && order.delete(removed)) order.add(removed);
  const pool = state.groupNodes ?? (random.chance(isTriggered ? 0.5 : 0.9) ? members : nodes);
  const isHalf = random.chance(
    pool.length === 2 ? 0.5 : isTriggered ? Math.max(0.6, profile.evenSplit) : profile.evenSplit,
  );
  const size = hasByzantineQuorums
    ? Math.floor((pool.length - 1) / 3) + Number(isHalf)
    : (pool.length - (isHalf ? 0 : 1)) >> 1;
  const side = [...order].filter((node) => pool.includes(node)).slice(0, size);
  return nodes.filter((node) => side.includes(node));
}

/**
 * Determines when the next transition happens and when clients send requests. Times are multiples of the
 * pace, the system's longest timeout.
 */
export interface WaitPlan {
  /** The next transition happens after this time at the latest. */
  readonly timeout: number;
  /** The next transition also happens once this many writes have succeeded. */
  readonly writes: number;
  /** Whether a leader election, or a node starting a new term, starts the next transition. */
  readonly onNewLeader: boolean;
  readonly onNewTerm: boolean;
  /** Whether a node that handles a rare message, such as a snapshot, starts the next transition. */
  readonly onRareMessage: boolean;
  /** Whether a new leader is left idle until the next transition. See `ChurnProfile.idleLeader`. */
  readonly leaderIdles: boolean;
  /** Delay before clients send requests, unless a new leader appears first. If null, they wait for a new leader. */
  readonly requestDelay: number | null;
}

/** Time in which most systems become available again, as a multiple of the system's longest timeout. */
export const recoveryTime = 3;

/** `isStuck` means that no write has succeeded for a long time, so the cluster gets the full recovery time. */
export function drawWaitPlan(
  transition: Transition,
  isStuck: boolean,
  profile: ChurnProfile,
  random: Random,
): WaitPlan {
  const stall = transition.shortFaults.find(({ fault }) => fault.variant === 'stall')?.duration ?? 0;
  // Give both halves time to elect a leader and accept writes.
  if (transition.isEvenSplit && random.chance(0.7))
    return {
      timeout: stall + 1.8,
      writes: Infinity,
      onNewLeader: false,
      onNewTerm: false,
      onRareMessage: false,
      leaderIdles: false,
      requestDelay: stall + 0.1,
    };
  const conditions = {
    writes: 1 + random.below(profile.maxWrites),
    onNewLeader: !isStuck && random.chance(profile.onNewLeader),
    onNewTerm: !isStuck && random.chance(profile.onNewTerm),
    onRareMessage: !isStuck && optionalChance(random, profile.onRareMessage),
    leaderIdles: !isStuck && transition.leader === 'sidelined' && optionalChance(random, profile.idleLeader),
  };
  if (conditions.leaderIdles) return { ...conditions, timeout: stall + recoveryTime, requestDelay: null };
  if (!isStuck && transition.leader === 'active' && stall === 0 && random.chance(profile.idleClients))
    return { ...conditions, timeout: 1 + random.unit() / 3, requestDelay: null };
  return {
    ...conditions,
    timeout: stall + (!isStuck && random.chance(profile.skipRecovery) ? 1.5 * random.unit() ** 2 : recoveryTime),
    requestDelay: stall + (transition.leader === 'sidelined' ? 1.2 : 0.02 + 0.1 * random.unit()),
  };
}

/**
 * A slot holds one fault until another fault replaces it. Each node also has a slot for its latest membership request.
 */
type Slot = 'sideline' | 'lag' | 'freeze' | NodeId;

export type ChurnFaultsPlan = ShortFaultPlan & Pick<NemesisView, 'membership'> & Pick<PlanningContext, 'groupNodes'>;

/** The maximum number of pending operator requests. The leader would only reject further ones. */
const maxPendingRequests = 2;

/** Injects and heals the faults of quorum churn, staying within the assumptions of the claims. */
export class ChurnFaults {
  readonly tracker: FaultTracker;
  readonly #plan: ChurnFaultsPlan;
  readonly #context: SchedulerContext;
  readonly #cluster: ClusterView;
  readonly #random: Random;
  /** The names of the nemeses that have injected a fault. */
  readonly #used = new Set<string>();
  readonly #slots = new Map<Slot, { readonly id: FaultId; readonly nodes: readonly NodeId[] }>();

  constructor(
    plan: ChurnFaultsPlan,
    context: SchedulerContext,
    tracker: FaultTracker,
    cluster: ClusterView,
    random: Random,
  ) {
    this.tracker = tracker;
    this.#plan = plan;
    this.#context = context;
    this.#cluster = cluster;
    this.#random = random;
  }

  get sidelined(): readonly NodeId[] {
    return this.#slots.get('sideline')?.nodes ?? [];
  }

  /** Whether the working nodes are a majority, and the sidelined nodes cannot disturb them. */
  get leavesMajorityAlone(): boolean {
    const { active, nodes } = this.#context;
    const slot = this.#slots.get('sideline');
    if (slot === undefined) return true;
    const fault = active.get(slot.id)?.fault;
    const down = slot.nodes.length;
    const working = nodes.length - slot.nodes.length;
    if (fault === undefined || down >= working) return false;
    return fault.kind === 'partition' ? fault.cut.length === 2 * down * working : stoppedNodes(fault).length > 0;
  }

  get unused(): readonly NemesisSelection[] {
    return this.#plan.selections.filter(({ nemesis }) => !this.#used.has(nemesis.name));
  }

  planningContext(inspections: NemesisView['inspections'] = this.#cluster.inspections): PlanningContext {
    const { active, nodes, assumes } = this.#context;
    const { selections, pace, style, membership, groupNodes } = this.#plan;
    const view = { nodes, inspections, active: [...active.values()], random: this.#random, assumes, membership };
    return { view, selections, pace, style, groupNodes };
  }

  /**
   * Injects a fault that lasts until `until`. Returns null if the fault would exceed the claims' assumptions. If the
   * sidelined nodes already use up that limit, they must come back first.
   */
  start(now: Instant, planned: ChurnFault, until: Instant, effects: ScheduleEffects): FaultId | null {
    const { active, nodes, assumes } = this.#context;
    const faults = [...active.values(), planned].map(({ fault }) => fault);
    if (explainExcess(assumes, faults, nodes) !== null) return null;
    if (!this.#plan.style.stopsNodesTwice && this.#hitsStoppedNode(planned)) return null;
    this.#used.add(planned.nemesis);
    if (planned.fault.kind === 'kill') for (const node of planned.fault.nodes) this.#cluster.forget(node);
    return this.tracker.start(now, planned, () => until, effects);
  }

  /** Whether the fault kills or pauses a node that is already killed or paused. */
  #hitsStoppedNode(planned: ChurnFault): boolean {
    const lasting = [...this.#context.active.values()].filter(({ id }) => this.tracker.stageOf(id) !== 'ending');
    const stopped = new Set(lasting.flatMap(({ fault }) => stoppedNodes(fault)));
    return stoppedNodes(planned.fault).some((node) => stopped.has(node));
  }

  /**
   * Injects the new fault, if any, before healing the slot's previous fault, so that the cluster has no time to
   * recover.
   */
  replace(now: Instant, slot: Slot, planned: ChurnFault | null, effects: ScheduleEffects): void {
    const previous = this.vacate(slot);
    const id = planned && this.start(now, planned, this.#plan.until, effects);
    if (planned !== null && id !== null) this.#slots.set(slot, { id, nodes: planned.nodes });
    if (previous !== null) this.tracker.release(now, previous, effects);
  }

  /** Empties the slot and returns its fault, which the caller must release. */
  vacate(slot: Slot): FaultId | null {
    const id = this.#slots.get(slot)?.id ?? null;
    this.#slots.delete(slot);
    return id;
  }

  /** Sends an operator request to the leader. Returns false if no request is possible now. */
  request(now: Instant, effects: ScheduleEffects): boolean {
    const { nodes } = this.#context;
    const free = nodes.filter((node) => this.tracker.stageOf(this.#slots.get(node)?.id) !== 'starting');
    if (nodes.length - free.length >= maxPendingRequests || this.tracker.isResultLate(now)) return false;
    const planning = this.planningContext();
    // Ignore faults that are only waiting for their healing to be confirmed.
    const active = planning.view.active.filter(({ id }) => this.tracker.stageOf(id) !== 'ending');
    const planned = planChurnFault('request', free, { ...planning, view: { ...planning.view, active } });
    if (planned === null) return false;
    const { fault } = planned;
    if (fault.kind === 'membership' && fault.leads !== true) this.replace(now, fault.node, planned, effects);
    else this.start(now, planned, now, effects);
    return true;
  }
}
