/** Lays out the drawing of an incident, in pixels, so that nothing covers a label or a marked item. */
import type { Arrow, FaultBand, Item, Lane, Scene, Span } from '../../incidents/scene.ts';
import { type PlacedText, Occupied, type Measure, Labels, type Box } from './labels.ts';
import { type Break, TimeAxis } from './time-axis.ts';

export interface Picture {
  readonly width: number;
  readonly height: number;
  /** `left` and `right` are the x coordinates of the ends of the time axis, and `bottom` is its y coordinate. */
  readonly left: number;
  readonly right: number;
  readonly bottom: number;
  readonly lanes: readonly PlacedLane[];
  readonly bars: readonly PlacedBar[];
  readonly faults: readonly PlacedFault[];
  readonly arrows: readonly PlacedArrow[];
  readonly texts: readonly PlacedText[];
  readonly ticks: readonly number[];
  readonly breaks: readonly Break[];
}

export interface PlacedLane {
  readonly lane: Lane;
  readonly top: number;
  readonly height: number;
  readonly barTop: number;
  readonly barHeight: number;
}

export interface PlacedBar {
  readonly item: Item;
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly height: number;
}

export interface PlacedFault {
  readonly fault: FaultBand;
  readonly left: number;
  readonly right: number;
  /** The lanes of the affected nodes. */
  readonly lanes: readonly PlacedLane[];
}

export interface PlacedArrow {
  readonly arrow: Arrow;
  readonly path: string;
  readonly tip: string;
  /**
   * The badge with the arrow's number and dependency kind, centered at `x` and `y`. Null if there is no room for it.
   */
  readonly badge: { readonly text: string; readonly x: number; readonly y: number; readonly width: number } | null;
}

const narrowBelow = 620;
const minBarWidth = 14;
const faultRow = 17;

export function layOut(scene: Scene, width: number, measure: Measure): Picture {
  const narrow = width < narrowBelow;
  const occupied = new Occupied();
  const labels = new Labels(occupied, measure);
  const edge = narrow ? 10 : 28;
  const names = scene.lanes.map(({ name, subtitle }) => Math.max(measure(name, 'name'), measure(subtitle, 'more')));
  const left = Math.min(width * 0.34, edge + Math.max(0, ...names) + (narrow ? 8 : 24));
  const right = width - (narrow ? 6 : 16);
  const items = scene.lanes.flatMap((lane) => lane.items);
  const axis = new TimeAxis(axisInstants(scene, items, right - left), scene.quiet, left, right);

  const faults = scene.faults.map((fault) => ({
    fault,
    left: axis.x(fault.from),
    right: fault.ends ? axis.x(fault.to) : width,
  }));
  let rows = 0;
  for (const band of faults) {
    const { label: caption, colour } = band.fault;
    const maxWidth = width - edge;
    const length = Math.min(maxWidth, measure(caption, 'fault'));
    const x = Math.max(edge / 2, Math.min(band.left + 6, width - 4 - length));
    let row = 0;
    while (row < faults.length && !labels.place(caption, 'fault', colour, [{ x, y: 15 + row * faultRow, maxWidth }]))
      row++;
    rows = Math.max(rows, row + 1);
  }

  const lanes = placeLanes(scene.lanes, 8 + faultRow * rows);
  const bars = lanes.flatMap((lane) => placeBars(lane, axis, right));
  for (const { top, height, left: start, right: end, item } of bars) {
    if (isSolid(item)) occupied.take({ left: start, right: end, top, bottom: top + height });
  }
  for (const { lane, barTop, barHeight } of lanes) {
    const middle = barTop + barHeight / 2;
    const maxWidth = left - edge;
    labels.place(lane.name, 'name', lane.offending ? 'offending' : '', [
      { x: edge, y: middle + (lane.subtitle === '' ? 4.5 : -2), maxWidth },
    ]);
    labels.place(lane.subtitle, 'more', '', [{ x: edge, y: middle + 14, maxWidth }]);
  }
  const plot = { left, right: width - 4 };
  for (const bar of bars.toSorted((one, other) => importance(one.item) - importance(other.item))) {
    placeLabel(bar, labels, plot);
  }
  const last = lanes.at(-1);
  const bottom = last === undefined ? 20 : last.top + last.height + 2;
  const arrows = routeArrows(scene.arrows, bars, lanes, occupied, labels, width);
  const ticks = scene.isUntimed === true ? [] : placeTicks(scene, items, axis, labels, bottom, width);
  return {
    width,
    height: bottom + 24,
    left,
    right,
    bottom,
    lanes,
    bars,
    arrows,
    ticks,
    texts: labels.placed,
    faults: faults.map((band) => ({ ...band, lanes: lanes.filter(({ lane }) => isHit(lane, band.fault)) })),
    breaks: axis.breaks,
  };
}

/** The width in pixels that the axis needs per instant. */
const widthPerInstant = 34;

const endpoints = (spans: readonly Span[]): readonly number[] => spans.flatMap(({ from, to }) => [from, to]);

/**
 * Returns the instants that need distinct positions on the time axis. Role changes are included only if there is room
 * for all of them, because some nodes change roles constantly.
 */
function axisInstants({ faults }: Scene, items: readonly Item[], maxWidth: number): readonly number[] {
  const all = new Set(endpoints([...faults, ...items]));
  if (all.size * widthPerInstant <= maxWidth) return [...all];
  const ends = [Math.min(...all), Math.max(...all)];
  return [...ends, ...endpoints([...faults, ...items.filter(isSolid)])];
}

const isHit = ({ kind, name }: Lane, { nodes }: FaultBand): boolean => kind === 'node' && nodes.includes(name);

/** Whether labels and arrows must avoid the item. Bars that show a node's role are background, and may be covered. */
const isSolid = ({ look }: Item): boolean => look === 'impossible' || look === 'also' || look === 'operation';

const order: readonly Item['look'][] = ['impossible', 'also', 'operation', 'leads', 'down', 'role'];
const importance = ({ look }: Item): number => order.indexOf(look);

/**
 * The heights in pixels of the space above a lane's bars, the bars themselves, and the space below. Drawings with many
 * operation lanes use `low`.
 */
const heights = { tall: [26, 18, 6], low: [20, 16, 4], node: [4, 15, 4] } as const;
const maxTallLanes = 5;

function placeLanes(lanes: readonly Lane[], from: number): readonly PlacedLane[] {
  const operationHeights =
    lanes.filter(({ kind }) => kind === 'operations').length > maxTallLanes ? heights.low : heights.tall;
  let top = from;
  return lanes.map((lane, index) => {
    if (lane.kind === 'node' && lanes[index - 1]?.kind === 'operations') top += 6;
    const [above, barHeight, below] = lane.kind === 'operations' ? operationHeights : heights.node;
    const placed = { lane, top, height: above + barHeight + below, barTop: top + above, barHeight };
    top += placed.height;
    return placed;
  });
}

/**
 * Places the bars of a lane. Short bars are widened to stay visible, and moved left if they would overlap the next bar
 * or the edge.
 */
function placeBars({ lane, barTop, barHeight }: PlacedLane, axis: TimeAxis, end: number): readonly PlacedBar[] {
  const row = { top: barTop, height: barHeight };
  const roles = lane.items.filter((item) => !isSolid(item));
  const solid = lane.items.filter(isSolid).toSorted((one, other) => one.from - other.from);
  let limit = end;
  const bars = solid.toReversed().map((item): PlacedBar => {
    const left = Math.min(axis.x(item.from), limit - minBarWidth);
    const right = Math.min(limit, Math.max(axis.x(item.to), left + minBarWidth));
    limit = left - 2;
    return { item, left, right, ...row };
  });
  return [
    ...roles.map((item) => ({ item, left: axis.x(item.from), right: axis.x(item.to), ...row })),
    ...bars.toReversed(),
  ];
}

function placeLabel(
  { item, left, right, top, height }: PlacedBar,
  labels: Labels,
  plot: { readonly left: number; readonly right: number },
): void {
  const y = top + height / 2 + 4;
  if (!isSolid(item)) {
    const from = Math.max(left, plot.left);
    labels.place(item.label, 'role', item.look, [{ x: from + 6, y, maxWidth: right - from - 10 }]);
    return;
  }
  const offending = item.look === 'impossible';
  const colour = offending ? 'offending' : '';
  const above = (text: string) => ({
    x: Math.max(plot.left, Math.min(left, plot.right - labels.width(text, 'value'))),
    y: top - 5,
    maxWidth: plot.right - plot.left,
  });
  const spots = (text: string) => [
    { x: right + 6, y, maxWidth: plot.right - right - 6 },
    { x: left - 6, y, side: 'end' as const, maxWidth: left - 6 - plot.left },
    above(text),
  ];
  const crossed = offending || item.look === 'also';
  const inside = right - left - (crossed ? 34 : 16);
  if (labels.width(item.label, 'value') <= inside) {
    const isLight = item.open || item.look === 'also';
    labels.put(item.label, 'value', isLight ? 'inside light' : 'inside', left + (crossed ? 26 : 8), y);
    return;
  }
  const full = `${item.label} ${item.verdict}`.trimEnd();
  if (labels.width(full, 'value') > (plot.right - plot.left) / 2)
    labels.place(item.label, 'value', colour, spots(item.label));
  else labels.place(full, 'value', colour, spots(full));
}

/** Labels the most important instants below the axis, as far as space allows. */
function placeTicks(
  { faults }: Scene,
  items: readonly Item[],
  axis: TimeAxis,
  labels: Labels,
  bottom: number,
  width: number,
): readonly number[] {
  const offending = items.filter(({ look }) => look === 'impossible').map(({ from }) => from);
  const ofFaults = faults.flatMap(({ from, to, starts, ends }) => [...(starts ? [from] : []), ...(ends ? [to] : [])]);
  const itemStarts = items.toSorted((one, other) => importance(one) - importance(other)).map(({ from }) => from);
  const first = Math.min(...items.filter((item) => !isSolid(item)).map(({ from }) => from));
  const candidates = [...new Set([...offending, ...ofFaults, ...itemStarts])].filter((at) => at !== first);
  return candidates.flatMap((seconds) => {
    const text = `${seconds.toFixed(3)} s`;
    const length = labels.width(text, 'tick');
    const at = axis.x(seconds);
    const x = Math.max(2, Math.min(at - length / 2, width - length - 2));
    return labels.placeWhole(text, 'tick', '', [{ x, y: bottom + 17, maxWidth: length }]) ? [at] : [];
  });
}

const radius = 8;
/** The vertical offsets from the top of a lane at which an arrow may run horizontally, in order of preference. */
const tracks = [10, 4, 16, 7, 13, 1, 19] as const;

/** Routes arrows between operations through the free space above the target lane, avoiding all labels. */
function routeArrows(
  arrows: readonly Arrow[],
  bars: readonly PlacedBar[],
  lanes: readonly PlacedLane[],
  occupied: Occupied,
  labels: Labels,
  maxX: number,
): readonly PlacedArrow[] {
  const ends = new Map<number, number>();
  return arrows.flatMap((arrow) => {
    const [from, to] = [arrow.before, arrow.after].map((id) => bars.find(({ item }) => item.operation === id));
    const lane = lanes.find(({ barTop }) => barTop === to?.top);
    if (from === undefined || to === undefined || lane === undefined) return [];
    const incoming = ends.get(arrow.after) ?? 0;
    ends.set(arrow.after, incoming + 1);
    const startX = Math.max(from.left + 3, from.right - 5);
    const endX = Math.min(to.right - 3, to.left + 5 + 7 * incoming);
    const [low, high] = startX < endX ? [startX, endX] : [endX, startX];
    const text = `${arrow.number} ${arrow.dependency}`.trim();
    const width = arrow.dependency === '' ? 2 * radius : labels.width(text, 'badge') + radius + 2;
    const { y, badge } = findTrack({ low, high, top: lane.top }, { width, maxX }, occupied);
    occupied.take({ left: low, right: high, top: y - 1, bottom: y + 1 });
    if (badge !== null) {
      occupied.take(badgeBox(badge, y, width));
      const left = badge + width / 2 + 4;
      labels.placeWhole(arrow.gap, 'more', '', [{ x: left, y: y - 5.5, maxWidth: high - left - 2 }]);
    }
    const startY = from.top >= to.top ? from.top : from.top + from.height;
    return [
      {
        arrow,
        path: roundedPath(startX, startY, y, endX, to.top - 6),
        tip: `M${endX} ${to.top - 1}l-4-7h8z`,
        badge: badge === null ? null : { text, x: badge, y, width },
      },
    ];
  });
}

const badgeBox = (x: number, y: number, width: number): Box => ({
  left: x - width / 2,
  right: x + width / 2,
  top: y - radius,
  bottom: y + radius,
});

/** Finds a free y for an arrow and a free x for its badge. `badge` is null if it fits nowhere. */
function findTrack(
  { low, high, top }: { readonly low: number; readonly high: number; readonly top: number },
  { width, maxX }: { readonly width: number; readonly maxX: number },
  occupied: Occupied,
): { readonly y: number; readonly badge: number | null } {
  const free = tracks
    .map((track) => top + track)
    .filter((y) => occupied.isFree({ left: low, right: high, top: y - 1, bottom: y + 1 }));
  const candidates = [0.5, 0.3, 0.7, 0.15, 0.85, 0, 1].map((fraction) =>
    Math.min(low + (high - low) * fraction, maxX - width / 2),
  );
  for (const y of free) {
    const badge = candidates.find((x) => occupied.isFree(badgeBox(x, y, width)));
    if (badge !== undefined) return { y, badge };
  }
  return { y: free[0] ?? top + tracks[0], badge: null };
}

/** Returns an SVG path that runs vertically, horizontally and then down, with rounded corners. */
function roundedPath(x1: number, y1: number, turn: number, x2: number, y2: number): string {
  const side = x2 > x1 ? 1 : -1;
  const r = Math.min(6, Math.abs(x2 - x1) / 2, Math.abs(turn - y1) / 2, Math.abs(y2 - turn) / 2);
  const one = turn > y1 ? -r : r;
  return `M${x1} ${y1}V${turn + one}Q${x1} ${turn} ${x1 + side * r} ${turn}H${x2 - side * r}Q${x2} ${turn} ${x2} ${turn + r}V${y2}`;
}
