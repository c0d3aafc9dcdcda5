/** What a move of the shifts consists of: who is away from now on, and what else happens at the same instant. */
import type { NodeId } from '../../core/ids.ts';
import type { Duration } from '../../core/time.ts';
import { others } from '../grudge.ts';
import type { NemesisView, PlannedFault, ChurnHooks } from '../nemesis.ts';
import type { NemesisSelection } from '../selection.ts';
import type { ChurnProfile } from './profile.ts';
import { primary } from '../targets.ts';

type HookName = keyof ChurnHooks | 'strike';

export interface ChurnFault extends PlannedFault {
  readonly nemesis: string;
  readonly variant: HookName;
}

export interface Transition {
  /** What keeps nodes away from now on. Null: nothing does. Absent: the same as before. */
  readonly sideline?: ChurnFault | null;
  /** The same for what makes messages late. */
  readonly lag?: ChurnFault | null;
  /** What keeps the nodes that are away as they are, until the next move. */
  readonly freeze: ChurnFault | null;
  /** Faults that end by themselves. `lasts`: in multiples of the pace. */
  readonly shortFaults: readonly { readonly fault: ChurnFault; readonly duration: number }[];
  /** Whether as many nodes are away as are not. */
  readonly isEvenSplit: boolean;
  /** Whether the leader is away afterwards. */
  readonly leader: 'sidelined' | 'active' | 'none';
}

/** What it takes to ask the nemeses for a fault. */
export interface PlanningContext {
  readonly view: NemesisView;
  readonly selections: readonly NemesisSelection[];
  readonly pace: Duration;
}

export interface ChurnState extends PlanningContext {
  readonly profile: ChurnProfile;
  /** The number of moves before this one. */
  readonly transitionCount: number;
  /** Nemeses that must strike now, or the run would end without a fault of them. */
  readonly overdue: readonly NemesisSelection[];
  /** `fruitless`: no write has succeeded since the last move. `stuck`: none for long; some systems need more than a majority. */
  readonly progress: 'ok' | 'noWrites' | 'stuck';
  readonly sidelined: readonly NodeId[];
  /** As the last leader has shown them. */
  readonly members: readonly NodeId[];
  /** The node whose step was the cue for this move, and the sender of its input. Empty without a cue. */
  readonly triggerNodes: readonly NodeId[];
}

/** Everybody comes back, and no message is late. */
export const fullRecovery: Transition = {
  sideline: null,
  lag: null,
  freeze: null,
  shortFaults: [],
  isEvenSplit: false,
  leader: 'none',
};

/** After so many moves, other messages are late. */
const transitionsPerLag = 6;

export function drawTransition(state: ChurnState): Transition {
  const { view, profile, transitionCount, overdue, progress, sidelined, triggerNodes } = state;
  const { nodes, random } = view;
  const changesSides = progress === 'stuck' || random.chance(profile.sideline);
  const healsAll = random.chance({ ok: profile.healAll, noWrites: 0.5, stuck: 0.6 }[progress]);
  const sideline = changesSides && !healsAll ? planChurnFault('sideline', drawSidelined(state), state) : null;
  const nextSidelined = changesSides ? (sideline?.nodes ?? []) : sidelined;
  const working = others(nodes, nextSidelined);
  // All that the new majority knows of the old one, it knows from these.
  const intersection = others(working, sidelined);
  const groups = [
    triggerNodes.slice(0, 1),
    intersection,
    intersection,
    intersection,
    intersection,
    working,
    [random.pick(nodes)],
  ];
  const targets = random.pick(groups.filter((group) => group.length > 0));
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
    isEvenSplit: nextSidelined.length === working.length,
    ...(changesSides ? { sideline } : {}),
    ...(profile.hasLag && transitionCount % transitionsPerLag === 0
      ? { lag: planChurnFault('lag', nodes, state) }
      : {}),
    freeze:
      nextSidelined.length < working.length && random.chance(profile.freeze)
        ? planChurnFault('freeze', nextSidelined, state)
        : null,
    shortFaults: [
      ...(random.chance(profile.restart) ? planShort('restart', targets, 0) : []),
      ...(random.chance(profile.stall) ? planShort('stall', working, 1 + random.unit() / 2) : []),
      ...(random.chance(profile.strike) ? planShort('strike', targets, drawDuration()) : []),
      ...planShort('strike', targets, drawDuration(), { ...state, selections: overdue }),
    ],
  };
}

/** Asks one of the nemeses that can do it. Null if none can, or not now. */
export function planChurnFault(
  hook: HookName,
  nodes: readonly NodeId[],
  { view, selections, pace }: PlanningContext,
): ChurnFault | null {
  const capable = selections.filter(({ nemesis }) => hook === 'strike' || nemesis.shifts?.[hook] !== undefined);
  if (capable.length === 0 || nodes.length === 0) return null;
  // A node that is cut off still answers its clients, and so can do more wrong than one that is down. Paused nodes take no
  // steps, so they wait for their timeouts at no cost.
  const [kind, probability] = hook === 'stall' ? (['pause', 1] as const) : (['partition', 0.7] as const);
  const preferred = capable.filter(({ nemesis }) => nemesis.needs.includes(kind));
  const { nemesis, variants } = view.random.pick(
    preferred.length > 0 && view.random.chance(probability) ? preferred : capable,
  );
  const planned =
    hook === 'strike'
      ? nemesis.strike?.(view.random.pick(nodes), view, { pace, variants })
      : nemesis.shifts?.[hook]?.(nodes, view, { pace, variants });
  return planned === undefined || planned === null ? null : { nemesis: nemesis.name, variant: hook, ...planned };
}

/**
 * The largest minority, mostly of those that have just worked. Half of an even number leaves no majority, which matters most
 * at a cue, when the nodes may disagree about their members.
 */
function drawSidelined({ view, profile, sidelined, members, triggerNodes }: ChurnState): readonly NodeId[] {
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
  // A leader that has just been asked to remove a node does not need that one any more.
  const [removed] = view.active.slice(-1).flatMap(({ fault }) => (fault.kind === 'membership' ? [fault.node] : []));
  if (isTriggered && removed !== undefined && removed !== leader && order.delete(removed)) order.add(removed);
  const pool = random.chance(isTriggered ? 0.5 : 0.9) ? members : nodes;
  const isHalf = random.chance(
    pool.length === 2 ? 0.5 : isTriggered ? Math.max(0.6, profile.evenSplit) : profile.evenSplit,
  );
  const side = [...order].filter((node) => pool.includes(node)).slice(0, (pool.length - (isHalf ? 0 : 1)) >> 1);
  return nodes.filter((node) => side.includes(node));
}
