/** What a move of the shifts consists of: who is away from now on, and what else happens at the same instant. */
import type { NodeId } from '../core/ids.ts';
import type { Duration } from '../core/time.ts';
import { others } from './grudge.ts';
import type { NemesisView, PlannedFault, ShiftParts } from './nemesis.ts';
import type { NemesisSelection } from './selection.ts';
import type { ShiftStyle } from './shift-style.ts';
import { primary } from './targets.ts';

type Part = keyof ShiftParts | 'strike';

export interface MoveFault extends PlannedFault {
  readonly nemesis: string;
  readonly variant: Part;
}

export interface Move {
  /** What keeps nodes away from now on. Null: nothing does. Absent: the same as before. */
  readonly sideline?: MoveFault | null;
  /** The same for what makes messages late. */
  readonly lag?: MoveFault | null;
  /** What keeps the nodes that are away as they are, until the next move. */
  readonly freeze: MoveFault | null;
  /** Faults that end by themselves. `lasts`: in multiples of the pace. */
  readonly brief: readonly { readonly fault: MoveFault; readonly lasts: number }[];
  /** Whether as many nodes are away as are not. */
  readonly isEven: boolean;
  /** Whether the leader is away afterwards. */
  readonly leader: 'goes' | 'stays' | 'none';
}

/** What it takes to ask the nemeses for a fault. */
export interface Means {
  readonly view: NemesisView;
  readonly selections: readonly NemesisSelection[];
  readonly pace: Duration;
}

export interface Position extends Means {
  readonly style: ShiftStyle;
  /** The number of moves before this one. */
  readonly made: number;
  /** Nemeses that must strike now, or the run would end without a fault of them. */
  readonly overdue: readonly NemesisSelection[];
  /** `fruitless`: no write has succeeded since the last move. `stuck`: none for long; some systems need more than a majority. */
  readonly progress: 'fine' | 'fruitless' | 'stuck';
  readonly away: readonly NodeId[];
  /** As the last leader has shown them. */
  readonly members: readonly NodeId[];
  /** The node whose step was the cue for this move, and the sender of its input. Empty without a cue. */
  readonly cued: readonly NodeId[];
}

/** Everybody comes back, and no message is late. */
export const truce: Move = { sideline: null, lag: null, freeze: null, brief: [], isEven: false, leader: 'none' };

/** After so many moves, other messages are late. */
const movesPerLag = 6;

export function drawMove(position: Position): Move {
  const { view, style, made, overdue, progress, away, cued } = position;
  const { nodes, random } = view;
  const isShift = progress === 'stuck' || random.chance(style.sideline);
  const isReunion = random.chance({ fine: style.reunions, fruitless: 0.5, stuck: 0.6 }[progress]);
  const sideline = isShift && !isReunion ? faultOf('sideline', drawSide(position), position) : null;
  const gone = isShift ? (sideline?.nodes ?? []) : away;
  const working = others(nodes, gone);
  // All that the new majority knows of the old one, it knows from these.
  const shared = others(working, away);
  const groups = [cued.slice(0, 1), shared, shared, shared, shared, working, [random.pick(nodes)]];
  const aimed = random.pick(groups.filter((group) => group.length > 0));
  const brief = (part: Part, hit: readonly NodeId[], lasts: number, means = position): Move['brief'] => {
    const fault = faultOf(part, hit, means);
    return fault === null ? [] : [{ fault, lasts }];
  };
  const length = (): number => 0.1 * 40 ** random.unit();
  const leader = primary(view);
  return {
    leader: leader === null ? 'none' : gone.includes(leader) ? 'goes' : 'stays',
    isEven: gone.length === working.length,
    ...(isShift ? { sideline } : {}),
    ...(style.lags && made % movesPerLag === 0 ? { lag: faultOf('lag', nodes, position) } : {}),
    freeze: gone.length < working.length && random.chance(style.freeze) ? faultOf('freeze', gone, position) : null,
    brief: [
      ...(random.chance(style.restart) ? brief('restart', aimed, 0) : []),
      ...(random.chance(style.stall) ? brief('stall', working, 1 + random.unit() / 2) : []),
      ...(random.chance(style.strike) ? brief('strike', aimed, length()) : []),
      ...brief('strike', aimed, length(), { ...position, selections: overdue }),
    ],
  };
}

/** Asks one of the nemeses that can do it. Null if none can, or not now. */
export function faultOf(part: Part, nodes: readonly NodeId[], { view, selections, pace }: Means): MoveFault | null {
  const able = selections.filter(({ nemesis }) => part === 'strike' || nemesis.shifts?.[part] !== undefined);
  if (able.length === 0 || nodes.length === 0) return null;
  // A node that is cut off still answers its clients, and so can do more wrong than one that is down. Paused nodes take no
  // steps, so they wait for their timeouts at no cost.
  const [kind, share] = part === 'stall' ? (['pause', 1] as const) : (['partition', 0.7] as const);
  const best = able.filter(({ nemesis }) => nemesis.needs.includes(kind));
  const { nemesis, variants } = view.random.pick(best.length > 0 && view.random.chance(share) ? best : able);
  const planned =
    part === 'strike'
      ? nemesis.strike?.(view.random.pick(nodes), view, { pace, variants })
      : nemesis.shifts?.[part]?.(nodes, view, { pace, variants });
  return planned === undefined || planned === null ? null : { nemesis: nemesis.name, variant: part, ...planned };
}

/**
 * The largest minority, mostly of those that have just worked. Half of an even number leaves no majority, which matters most
 * at a cue, when the nodes may disagree about their members.
 */
function drawSide({ view, style, away, members, cued }: Position): readonly NodeId[] {
  const { nodes, random } = view;
  const leader = primary(view);
  const isCued = cued.length > 0;
  const order = new Set([
    ...(isCued && random.chance(leader === null ? 0.8 : 0.15) ? [random.pick(cued)] : []),
    ...(leader !== null && !away.includes(leader) && random.chance(isCued ? 0.85 : style.leaders) ? [leader] : []),
    ...random.shuffle(others(random.chance(0.8) ? others(nodes, away) : nodes, leader === null ? [] : [leader])),
    ...nodes,
  ]);
  // A leader that has just been asked to remove a node does not need that one any more.
  const [spare] = view.active.slice(-1).flatMap(({ fault }) => (fault.kind === 'membership' ? [fault.node] : []));
  if (isCued && spare !== undefined && spare !== leader && order.delete(spare)) order.add(spare);
  const among = random.chance(isCued ? 0.5 : 0.9) ? members : nodes;
  const isHalf = random.chance(among.length === 2 ? 0.5 : isCued ? Math.max(0.6, style.halves) : style.halves);
  const side = [...order].filter((node) => among.includes(node)).slice(0, (among.length - (isHalf ? 0 : 1)) >> 1);
  return nodes.filter((node) => side.includes(node));
}
