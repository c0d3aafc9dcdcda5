/** Paints one frame of the history view. The work is bounded by the size of the view, whatever the history's length. */
import type { Color } from '../../../colors.ts';
import { flags, isAnomalous, outcomes } from '../../../operations/columns.ts';
import { lowerBound } from '../../../operations/lower-bound.ts';
import type { RunOperations } from '../../../operations/run-operations.ts';
import { type Row, barColour, maxConcurrent, rowHeight } from '../../../plots/annotations.ts';
import { faultColour } from '../../../plots/appearance.ts';
import type { Box, Brush } from './brush.ts';
import { type Lanes, type Layers, sampleTrack } from './lanes.ts';
import type { PlacedOrder } from './points.ts';
import { type Geometry, barExtent, fullLaneHeight, timeTicks } from './timeline.ts';

export interface Frame {
  readonly run: RunOperations;
  readonly geometry: Geometry;
  readonly annotations: readonly Row[];
  readonly lanes: Lanes;
  /** The operations that match the filter, by lane. */
  readonly layers: readonly Layers[];
  /** The color of each operation type. */
  readonly colours: readonly Color[];
  readonly placed: PlacedOrder | null;
  /** Whether operations on several keys are shown, so that labels must name the key. */
  readonly hasKeys: boolean;
  /** The indexes of the operations in counterexamples. */
  readonly cited: readonly number[];
  /** The indexes of the selected operation and of the operation under the pointer. */
  readonly highlighted: readonly number[];
}

/** Operations that start within this many pixels of each other share a bar. */
const cellWidth = 2;
const minLabelWidth = 34;

export function paint(brush: Brush, frame: Frame): void {
  const { context } = brush;
  const { left, right, height } = frame.geometry;
  paintAxis(brush, frame);
  paintTitles(brush, frame);
  context.beginPath();
  context.rect(left - 5, 0, right - left + 10, height);
  context.clip();
  paintAnnotations(brush, frame);
  frame.layers.forEach((layers, lane) => paintLane(brush, frame, layers, lane));
  for (const index of frame.cited) if (isShown(frame, index)) brush.frame(barOf(frame, index), 'bad');
  for (const index of frame.highlighted) if (isShown(frame, index)) brush.frame(barOf(frame, index), 'ink', 3.5);
  if (frame.placed !== null) paintOrder(brush, frame, frame.placed);
}

const laneOf = ({ lanes, run }: Frame, index: number): number =>
  lanes.ofProcess.get(run.operations.process[index] as number) as number;

/** Whether an operation matches the filter and is in view. */
function isShown(frame: Frame, index: number): boolean {
  const { invoked, latency } = frame.run.operations;
  const { operations = [] } = frame.layers[laneOf(frame, index)]?.[0] ?? {};
  const start = invoked[index] as number;
  const isInView = start <= frame.geometry.to && start + (latency[index] as number) >= frame.geometry.from;
  return isInView && operations[lowerBound(operations, index)] === index;
}

/** Returns the visible part of a time interval as a box with the given top and height. */
function boxOf({ x, left, right }: Geometry, from: number, to: number, top: number, height: number): Box {
  const start = Math.max(left, x(from));
  return { left: start, top, width: Math.max(Math.min(right, x(to)) - start, 1.5), height };
}

/** Returns the bar of an operation. It ends at `limit` if the operation never completed. */
function barOf(frame: Frame, index: number, lane = laneOf(frame, index), limit = Infinity): Box {
  const { invoked, latency } = frame.run.operations;
  const from = invoked[index] as number;
  const to = latency[index] === Infinity ? limit : from + (latency[index] as number);
  return boxOf(frame.geometry, from, to, ...barExtent(frame.geometry, lane));
}

function paintAxis(brush: Brush, { geometry, run, lanes }: Frame): void {
  const { left, right, width, lanesTop, laneHeight, statesTop, axisTop } = geometry;
  const rule = (top: number, name: Color): void => brush.rectangle({ left, top, width: right - left, height: 1 }, name);
  if (laneHeight >= 12)
    for (let lane = 0; lane < lanes.count; lane++) rule(Math.round(lanesTop + lane * laneHeight), 'hair');
  rule(statesTop, 'line');
  rule(axisTop, 'line');
  for (const [time, label] of timeTicks(geometry, run.isUntimed === true)) {
    const x = Math.round(geometry.x(time));
    const length = brush.width(label);
    brush.rectangle({ left: x, top: axisTop, width: 1, height: 4 }, 'ink-3');
    brush.text(label, Math.min(x - length / 2, width - length), axisTop + 13, 'ink-3');
  }
}

function paintTitles(brush: Brush, frame: Frame): void {
  const { geometry, run, annotations, layers, placed } = frame;
  const { left, from, to, laneHeight, statesTop, axisTop } = geometry;
  const title = (candidates: readonly string[], y: number): void => {
    const text = candidates.find((one) => brush.width(one) <= left - 7) ?? candidates.at(-1) ?? '';
    brush.text(text, Math.max(0, left - 7 - brush.width(text)), y, 'ink-3', left - 6);
  };
  annotations.forEach((row, index) => title([row.title], (index + 0.5) * rowHeight));
  const every = Math.ceil(12 / laneHeight);
  layers.forEach(([{ operations, starts }], lane) => {
    if (lane % every !== 0 || operations.length === 0) return;
    const last = Math.max(0, lowerBound(starts, to) - 1);
    const first = Math.min(lowerBound(starts, from), last);
    const [one, other] = [first, last].map((at) => run.operations.process[operations[at] as number]);
    const [top, height] = barExtent(geometry, lane);
    title(one === other ? [`process ${one}`, `p ${one}`] : [`p ${one} … ${other}`, `p ${one} …`], top + height / 2);
  });
  if (placed !== null)
    title([`${keyPrefix(frame, placed.operations[0])}state`, 'state'], (statesTop + axisTop) / 2 + 1);
  if (run.isUntimed === true) title(['position'], axisTop + 13);
}

function paintAnnotations(brush: Brush, { geometry, annotations, run }: Frame): void {
  const { from, to, right, lanesTop, statesTop } = geometry;
  // Lighten the shading if faults overlap, because their shades add up and could hide the bars.
  const strength = 0.22 / Math.max(2, maxConcurrent(run.faults));
  annotations.forEach(({ items }, row) => {
    const middle = (row + 0.5) * rowHeight;
    items.forEach((item, index) => {
      if (item.to < from || item.from > to) return;
      const box = boxOf(geometry, item.from, item.to, middle + rowHeight / 2 - 4, 2.5);
      brush.rectangle({ ...box, width: Math.max(1.5, box.width - 1) }, barColour(item));
      if (item.kind === 'fault')
        brush.rectangle({ ...box, top: lanesTop, height: statesTop - lanesTop }, faultColour(item.fault), strength);
      const room = Math.min(geometry.x(items[index + 1]?.from ?? to), right) - box.left - 6;
      if (room > 12) item.names.some((name) => brush.text(name, box.left + 1, middle - 1.5, barColour(item), room));
    });
  });
}

function paintLane(brush: Brush, frame: Frame, layers: Layers, lane: number): void {
  const { geometry, colours } = frame;
  const { invoked, latency, type, f, marked, text } = frame.run.operations;
  const resolution = geometry.time(cellWidth) - geometry.time(0);
  const hasLabels = geometry.laneHeight === fullLaneHeight;
  const [all] = layers;
  layers.forEach((track, layer) => {
    sampleTrack(track, latency, geometry, resolution, (index, next) => {
      if ((invoked[index] as number) + (latency[index] as number) < geometry.from) return;
      const isEndless = latency[index] === Infinity;
      const limit = isEndless ? (all.starts[lowerBound(all.operations, index) + 1] ?? Infinity) : Infinity;
      if (limit < geometry.from) return;
      const box = barOf(frame, index, lane, limit);
      const isImpossible = ((marked[index] as number) & flags.impossible) !== 0;
      const outcome = outcomes[type[index] as number] ?? 'info';
      brush.bar(box, outcome, isImpossible ? 'bad' : (colours[f.index[index] as number] as Color));
      const y = hasLabels ? box.top - 7.5 : box.top;
      if (layer === 2) brush.flag(box.left + 1, y, isImpossible);
      if (layer !== 0 || !hasLabels) return;
      const x = box.left + (isAnomalous(marked[index] as number) ? 8 : 0);
      const room = Math.min(geometry.x(next), geometry.right + 8) - x - 6;
      if (room >= minLabelWidth * (frame.hasKeys ? 1.6 : 1))
        brush.text(
          `${keyPrefix(frame, index)}${text(index)}${marked[index] === flags.rejected ? ' (rejected)' : suffixes[outcome]}`,
          x,
          y,
          isImpossible ? 'bad' : 'ink-2',
          room,
        );
    });
  });
}

function keyPrefix({ run, hasKeys }: Frame, operation: number | undefined): string {
  const { names, index } = run.operations.key;
  const name = names[index[operation ?? -1] ?? -1] ?? '';
  return hasKeys && name !== '' ? `${name}: ` : '';
}

const suffixes = { ok: '', fail: ' (failed)', info: ' (?)' } as const;

/** Linearization points are drawn only if they are at least this many pixels apart on average. */
const minPointDistance = 2;

function paintOrder(brush: Brush, frame: Frame, placed: PlacedOrder): void {
  const { geometry } = frame;
  const { from, to, left, right, lanesTop, statesTop, axisTop } = geometry;
  const first = lowerBound(placed.times, from);
  const end = lowerBound(placed.times, to);
  const middle = (statesTop + axisTop) / 2 + 1;
  if ((end - first) * minPointDistance > right - left)
    brush.text('Zoom in to see points and states.', left + 4, middle, 'ink-3');
  else {
    paintStates(brush, frame, placed, Math.max(0, first - 1), end);
    for (let step = first; step < end; step++) paintPoint(brush, frame, placed, step);
  }
  if (placed.end === null || placed.end.time > to) return;
  const rest = boxOf(geometry, placed.end.time, to, statesTop + 1, axisTop - statesTop - 1);
  brush.rectangle(rest, 'bad-soft');
  brush.text('no legal order', rest.left + 5, middle, 'bad', rest.width - 5);
  if (placed.end.time >= from)
    brush.rectangle({ ...rest, top: lanesTop, width: 1.5, height: axisTop - lanesTop }, 'bad');
}

/**
 * Paints a segment for each state of the linearization, and a vertical line from its start up to the linearization
 * point that produced the state.
 */
function paintStates(brush: Brush, frame: Frame, placed: PlacedOrder, first: number, end: number): void {
  const { geometry } = frame;
  const { statesTop, axisTop } = geometry;
  const { order, times, operations } = placed;
  for (let step = first, next = first; step < end; step = next) {
    const state = order.state(step);
    while (next < end && order.state(next) === state) next++;
    const start = times[step] as number;
    const stop = times[next] ?? placed.end?.time ?? geometry.to;
    if (stop < geometry.from) continue;
    const box = boxOf(geometry, start, stop, statesTop + 4, axisTop - statesTop - 7);
    brush.rectangle({ ...box, width: Math.max(0.5, box.width - 1) }, 'ink-3', 0.16);
    if (box.width > 10) brush.text(state, box.left + 4, box.top + box.height / 2 + 0.5, 'ink', box.width - 6);
    if (start < geometry.from || box.width < 4) continue;
    const [top] = barExtent(geometry, laneOf(frame, operations[step] as number));
    brush.rectangle({ left: box.left - 0.5, top, width: 1, height: box.top + box.height - top }, 'ink-3', 0.45);
  }
}

function paintPoint(brush: Brush, frame: Frame, { operations, times }: PlacedOrder, step: number): void {
  const index = operations[step] as number;
  const bar = barOf(frame, index);
  const x = frame.geometry.x(times[step] as number);
  const y = bar.top + bar.height / 2;
  const { invoked, latency } = frame.run.operations;
  const gaveUp = (invoked[index] as number) + (latency[index] as number);
  // An indeterminate operation may take effect after its client gave up. Draw a line from the end of its bar to its
  // point.
  if (gaveUp < (times[step] as number))
    brush.rectangle(boxOf(frame.geometry, gaveUp, times[step] as number, y - 0.5, 1), 'ink-3');
  brush.point(x, y, bar.width < 8 ? 3.5 : 5);
}
