/** What a move of the shifts consists of: who is away from now on, and what else happens at the same instant. */
import type { NodeId } from '../core/ids.ts';
import type { Duration } from '../core/time.ts';
import { others } from './grudge.ts';
import type { NemesisView, PlannedFault, ShiftParts } from './nemesis.ts';
import type { NemesisSelection } from './selection.ts';
import type { ShiftStyle } from './shift-style.ts';
import { primary, untouchedBy } from './targets.ts';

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
  /** Faults that end by themselves. `lasts`: in multiples of the pace. */
  readonly brief: readonly { readonly fault: MoveFault; readonly lasts: number }[];
  /** Whether it takes the leader away. Default: it does not. */
  readonly deposes?: boolean;
  /** When the next move must follow, in multiples of the pace. Default: when the cluster has reacted. */
  readonly nextWithin?: number;
}

export interface Position {
  readonly view: NemesisView;
  readonly selections: readonly NemesisSelection[];
  readonly pace: Duration;
  readonly style: ShiftStyle;
  /** The number of moves before this one. */
  readonly made: number;
  /** Nemeses that must strike now, or the run would end without a fault of them. */
  readonly overdue: readonly NemesisSelection[];
  /** Whether no write has succeeded for long. Some systems need more than a majority. */
  readonly isStuck: boolean;
  readonly away: readonly NodeId[];
  /** The node whose step was the cue for this move, and the sender of its input. Empty without a cue. */
  readonly cued: readonly NodeId[];
}

/** After so many moves, other messages are late. */
const movesPerLag = 6;

export function drawMove(position: Position): Move {
  const { view, style, made, overdue, isStuck, away, cued } = position;
  const { nodes, random } = view;
  const isShift = isStuck || random.chance(style.sideline);
  const isReunion = away.length > 0 && random.chance(isStuck ? 0.6 : style.reunions);
  const sideline = isShift && !isReunion ? faultOf('sideline', drawSide(position), position) : null;
  const working = others(nodes, isShift ? (sideline?.nodes ?? []) : away);
  // All that the new majority knows of the old one, it knows from these.
  const shared = others(working, away);
  const groups = [cued.slice(0, 1), shared, shared, working, [random.pick(nodes)]];
  const aimed = random.pick(groups.filter((group) => group.length > 0));
  const requested = random.chance(style.request) ? drawRequest(position, sideline) : null;
  if (requested !== null) return requested;
  const brief = (part: Part, hit: readonly NodeId[], lasts: number, from = position): Move['brief'] => {
    const fault = faultOf(part, hit, from);
    return fault === null ? [] : [{ fault, lasts }];
  };
  const length = (): number => 0.1 * 40 ** random.unit();
  return {
    deposes: sideline?.nodes.some((node) => node === primary(view)) === true,
    ...(isShift ? { sideline } : {}),
    ...(style.lags && made % movesPerLag === 0 ? { lag: faultOf('lag', nodes, position) } : {}),
    brief: [
      ...(random.chance(style.restart) ? brief('restart', aimed, 0) : []),
      ...(random.chance(style.stall) ? brief('stall', working, 1 + random.unit() / 2) : []),
      ...(random.chance(style.strike) ? brief('strike', aimed, length()) : []),
      ...brief('strike', aimed, length(), { ...position, selections: overdue }),
    ],
  };
}

/** A request to a leader that may just lose its majority, or one that the next move often interrupts. Null if there is none. */
function drawRequest(position: Position, sideline: MoveFault | null): Move | null {
  const { nodes, random } = position.view;
  const isShift = sideline !== null && random.chance(0.5);
  const fault = faultOf('request', others(nodes, isShift ? sideline.nodes : position.away), position);
  if (fault === null) return null;
  const brief = [{ fault, lasts: 0.5 * 16 ** random.unit() }];
  if (isShift) return { sideline, brief };
  return random.chance(0.7) ? { brief, nextWithin: 0.004 * 20 ** random.unit() } : { brief };
}

/** Asks one of the nemeses that can do it. Null if none can, or not now. */
function faultOf(part: Part, nodes: readonly NodeId[], { view, selections, pace }: Position): MoveFault | null {
  const able = selections.filter(({ nemesis }) => part === 'strike' || nemesis.shifts?.[part] !== undefined);
  if (able.length === 0 || nodes.length === 0) return null;
  // A node that is cut off still answers its clients, and so can do more wrong than one that is down.
  const cutting = able.filter(({ nemesis }) => nemesis.needs.includes('partition'));
  const { nemesis, variants } = view.random.pick(cutting.length > 0 && view.random.chance(0.6) ? cutting : able);
  const planned =
    part === 'strike'
      ? nemesis.strike?.(view.random.pick(nodes), view, { pace, variants })
      : nemesis.shifts?.[part]?.(nodes, view, { pace, variants });
  return planned === undefined || planned === null ? null : { nemesis: nemesis.name, variant: part, ...planned };
}

/** The largest minority or, of an even number, often half of the nodes. Mostly those that have just worked. */
function drawSide({ view, style, away, cued }: Position): readonly NodeId[] {
  const { nodes, random } = view;
  const leader = primary(view);
  const order = new Set([
    ...(cued.length > 0 && random.chance(leader === null ? 0.5 : 0.15) ? [random.pick(cued)] : []),
    ...(leader !== null && !away.includes(leader) && random.chance(cued.length > 0 ? 0.85 : style.leaders)
      ? [leader]
      : []),
    ...random.shuffle(random.chance(0.8) ? others(nodes, away) : nodes),
  ]);
  // A removal that was asked for may not be in effect.
  const members = random.chance(0.35) ? untouchedBy(['membership'], view) : nodes;
  const size = Math.floor((members.length - (members === nodes && random.chance(0.7) ? 0 : 1)) / 2);
  const side = [...order].filter((node) => members.includes(node)).slice(0, size);
  return nodes.filter((node) => side.includes(node));
}
