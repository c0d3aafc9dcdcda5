/** Lays out the drawing of an incident, in pixels, so that nothing covers a label or a marked item. */
import type { Arrow, FaultBand, Item, Lane, Scene, Span } from '../../incidents/scene.ts';
import { countWords } from '../../words.ts';
import { type PlacedText, Occupied, type Measure, Labels, type Box, type Spot } from './labels.ts';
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
  /** The lanes of the affected nodes, each with the part of the band in which the fault affected that node. */
  readonly lanes: readonly (PlacedLane & { readonly left: number; readonly right: number })[];
}

export interface PlacedArrow {
  readonly arrow: Arrow;
  readonly path: string;
  readonly tip: string;
  /**
   * The badge with the arrow's label, centered at `x` and `y`. Null if there is no room for it.
   */
  readonly badge: { readonly text: string; readonly x: number; readonly y: number; readonly width: number } | null;
}

const narrowBelow = 620;
const minBarWidth = 14;
const faultRow = 17;

export function layOut(scene: Scene, width: number, measure: Measure, maxWords: number = Infinity): Picture {
  const narrow = width < narrowBelow;
  const occupied = new Occupied();
  const labels = new Labels(occupied, measure, maxWords);
  const edge = narrow ? 10 : 28;
  const names = scene.lanes.map(({ name, title = name, subtitle }) =>
    Math.max(measure(title, 'name'), measure(subtitle, 'more')),
  );
  const left = Math.min(width * 0.34, edge + Math.max(0, ...names) + (narrow ? 8 : 24));
  const right = width - (narrow ? 6 : 16);
  const items = scene.lanes.flatMap((lane) => lane.items);
  const axis = new TimeAxis(axisInstants(scene, items, right - left), scene.quiet, left, right);

  const faults = scene.faults.map((fault) => ({
    fault,
    left: axis.x(fault.from),
    right: fault.ends ? axis.x(fault.to) : width,
  }));
  const lanes = placeLanes(scene.lanes, 6 + faultRow * placeFaultLabels(faults, labels, width, edge));
  const bars = lanes.flatMap((lane) => placeBars(lane, axis, right));
  for (const { top, height, left: start, right: end, item } of bars) {
    if (isSolid(item)) occupied.take({ left: start, right: end, top, bottom: top + height });
  }
  const laneSpot = ({ barTop, barHeight }: PlacedLane, below: number): readonly Spot[] => [
    { x: edge, y: barTop + barHeight / 2 + below, maxWidth: left - edge },
  ];
  const plot = { left, right: width - 4 };
  // Later items come first, because they are closer to the failure.
  const label = (...looks: readonly Item['look'][]): void => {
    for (const bar of bars.toSorted((one, other) => other.right - one.right))
      if (looks.includes(bar.item.look)) placeLabel(bar, labels, plot);
  };
  for (const placed of lanes) {
    const { name, title = name, offending, subtitle } = placed.lane;
    labels.place(title, 'name', offending ? 'offending' : '', laneSpot(placed, subtitle === '' ? 4.5 : -3));
  }
  label('impossible');
  label('operation');
  for (const placed of lanes) labels.place(placed.lane.subtitle, 'more', '', laneSpot(placed, 13));
  label('leads', 'down');
  const last = lanes.at(-1);
  const bottom = last === undefined ? 20 : last.top + last.height + 2;
  const arrows = routeArrows(scene.arrows, bars, lanes, occupied, labels, width);
  const ticks = scene.isUntimed === true ? [] : placeTicks(scene, items, axis, labels, bottom, width);
  placeRoleLabels(bars, labels);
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
    faults: faults.map((band) => ({ ...band, lanes: placeHits(band.fault, lanes, axis) })),
    breaks: axis.breaks,
  };
}

/** The labels of the faults may use this many words. Beyond that, a label only names the kind of its fault. */
const maxFaultWords = 10;

/** Places the labels of the faults in rows above the lanes, and returns the number of rows. */
function placeFaultLabels(
  faults: readonly Omit<PlacedFault, 'lanes'>[],
  labels: Labels,
  width: number,
  edge: number,
): number {
  const isBrief = countWords(faults.map(({ fault }) => fault.label).join(' ')) > maxFaultWords;
  const maxWidth = width - edge;
  let rows = 0;
  for (const { fault, left } of faults) {
    const text = isBrief ? fault.label.replace(/ .*/, '') : fault.label;
    const x = Math.max(edge / 2, Math.min(left + 6, width - 4 - Math.min(maxWidth, labels.width(text, 'fault'))));
    let row = 0;
    while (row < faults.length && !labels.place(text, 'fault', fault.colour, [{ x, y: 17 + row * faultRow, maxWidth }]))
      row++;
    rows = Math.max(rows, row + 1);
  }
  return rows;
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

const placeHits = (fault: FaultBand, lanes: readonly PlacedLane[], axis: TimeAxis): PlacedFault['lanes'] =>
  fault.nodes.flatMap((held) => {
    const placed = lanes.find(({ lane }) => lane.kind === 'node' && lane.name === held.name);
    const from = Math.max(held.from, fault.from);
    const to = Math.min(held.to, fault.to);
    return placed === undefined || from > to ? [] : { ...placed, left: axis.x(from), right: axis.x(to) };
  });

/** Whether labels and arrows must avoid the item. Bars that show a node's role are background, and may be covered. */
const isSolid = ({ look }: Item): boolean => look === 'impossible' || look === 'operation';

/**
 * The heights in pixels of the space above a lane's bars, the bars themselves, and the space below. Drawings with many
 * operation lanes use `low`.
 */
const heights = { tall: [24, 20, 10], low: [20, 17, 9], node: [4, 17, 4] } as const;
const maxTallLanes = 4;
/** A drawing with few lanes is stretched toward this height, by at most `maxScale`. */
const preferredHeight = 290;
const maxScale = 1.5;

function placeLanes(lanes: readonly Lane[], from: number): readonly PlacedLane[] {
  const operationHeights =
    lanes.filter(({ kind }) => kind === 'operations').length > maxTallLanes ? heights.low : heights.tall;
  const heightsOf = ({ kind }: Lane): readonly number[] => (kind === 'operations' ? operationHeights : heights.node);
  const total = lanes.flatMap(heightsOf).reduce((sum, height) => sum + height, 0);
  const scale = Math.max(1, Math.min(maxScale, preferredHeight / total));
  let top = from;
  return lanes.map((lane, index) => {
    if (lane.kind === 'node' && lanes[index - 1]?.kind === 'operations') top += 6;
    const [above = 0, barHeight = 0, below = 0] = heightsOf(lane).map((height) => Math.round(height * scale));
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

function placeLabel(bar: PlacedBar, labels: Labels, plot: { readonly left: number; readonly right: number }): void {
  const { item, left, right, top, height } = bar;
  const y = top + height / 2 + 4;
  if (!isSolid(item)) {
    const style = item.look === 'leads' ? 'leader' : 'role';
    if (!labels.placeWhole(item.label, style, '', insideSpot(bar)))
      labels.place(withoutTerm(item), style, '', insideSpot(bar));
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
  const full = item.note === '' ? item.label : `${item.label}: ${item.note}`;
  const text =
    labels.canAfford(full) && labels.width(full, 'value') <= (plot.right - plot.left) / 2 ? full : item.label;
  if (labels.width(text, 'value') <= right - left - (offending ? 34 : 16))
    labels.put(text, 'value', item.open ? 'inside light' : 'inside', left + (offending ? 26 : 8), y);
  else labels.place(text, 'value', colour, spots(text));
}

/** Names each ordinary role once per lane and without its term, on the first bar with enough room. */
function placeRoleLabels(bars: readonly PlacedBar[], labels: Labels): void {
  const named = new Set<string>();
  for (const bar of bars.filter(({ item }) => item.look === 'role')) {
    const id = `${bar.top} ${withoutTerm(bar.item)}`;
    if (!named.has(id) && labels.placeWhole(withoutTerm(bar.item), 'role', '', insideSpot(bar))) named.add(id);
  }
}

const withoutTerm = ({ label }: Item): string => label.replace(/, .*/, '');

const insideSpot = ({ left, right, top, height }: PlacedBar): readonly Spot[] => [
  { x: left + 6, y: top + height / 2 + 4, maxWidth: right - left - 10 },
];

const maxTicks = 4;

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
  const starts = items
    .filter(isSolid)
    .map(({ from }) => from)
    .toSorted((one, other) => one - other);
  const candidates = [...new Set([...offending, ...starts.slice(0, 1), ...ofFaults, ...starts])].slice(0, maxTicks);
  return candidates.flatMap((seconds, index) => {
    const text = `${seconds.toFixed(3)} s`;
    if (candidates.slice(0, index).some((earlier) => earlier.toFixed(3) === seconds.toFixed(3))) return [];
    const length = labels.width(text, 'tick');
    const at = axis.x(seconds);
    const x = Math.max(2, Math.min(at - length / 2, width - length - 2));
    return labels.placeWhole(text, 'tick', '', [{ x, y: bottom + 17, maxWidth: length }]) ? [at] : [];
  });
}

const radius = 8;
/** The vertical offsets from the top of a lane at which an arrow may run horizontally, in order of preference. */
const tracks = [12, 4, 16, 8, -4, 19, -8] as const;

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
    const text = arrow.label;
    const width = labels.width(text, 'badge') + radius + 2;
    const { y, badge } = findTrack({ low, high, top: lane.top }, { width, maxX }, occupied);
    occupied.take({ left: low, right: high, top: y - 1, bottom: y + 1 });
    // A short arrow forward in time explains itself, and its badge would cover it.
    const isObvious = text === 'before' && high - low < width + 2 * radius;
    const hasBadge = badge !== null && !isObvious && text !== '' && labels.spend(text);
    if (hasBadge) occupied.take(badgeBox(badge, y, width));
    const startY = from.top >= to.top ? from.top : from.top + from.height;
    return [
      {
        arrow,
        path: roundedPath(startX, startY, y, endX, to.top - 6),
        tip: `M${endX} ${to.top - 1}l-4-7h8z`,
        badge: hasBadge ? { text, x: badge, y, width } : null,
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
