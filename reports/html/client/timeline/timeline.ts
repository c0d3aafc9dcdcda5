/** The data and the geometry of the history view. */
import { type Row, rowHeight } from '../../../plots/annotations.ts';
import { gutter } from '../../../plots/axes.ts';
import { margins } from '../../../plots/frame.ts';
import type { TimeSpan } from '../../../plots/plotted-run.ts';

/** The data that the history section needs in addition to its operations and their linearizations. */
export interface HistoryOutline {
  /** The end of the time axis. */
  readonly end: number;
  /** The ids of the operations in each counterexample. */
  readonly counterexamples: readonly (readonly number[])[];
  /** The name of the file that has all operations. */
  readonly file: string;
}

/** The positions of the parts of the view, in pixels. From the top: annotations, lanes, states and the time axis. */
export interface Geometry extends TimeSpan {
  readonly width: number;
  readonly height: number;
  /** The left and right edges of the time axis. They line up with the time axis of the plots. */
  readonly left: number;
  readonly right: number;
  readonly lanesTop: number;
  readonly laneHeight: number;
  readonly statesTop: number;
  readonly axisTop: number;
  /** Converts a time to a horizontal position, and back. */
  readonly x: (time: number) => number;
  readonly time: (x: number) => number;
}

/** A lane of this height has room for a label above each bar. */
export const fullLaneHeight = 28;

/** Lanes shrink to stay within this total height. */
const maxLanesHeight = 680;

const statesHeight = 26;
const axisHeight = 22;

export function layOut(range: TimeSpan, width: number, lanes: number, annotations: readonly Row[]): Geometry {
  const left = margins.left + gutter;
  const right = Math.max(width - margins.right, margins.left + gutter + 1);
  const lanesTop = annotations.length * rowHeight + 4;
  const laneHeight = Math.min(fullLaneHeight, maxLanesHeight / lanes);
  const statesTop = Math.ceil(lanesTop + lanes * laneHeight);
  const axisTop = statesTop + statesHeight;
  const scale = (right - left) / (range.to - range.from);
  return {
    ...range,
    width,
    height: axisTop + axisHeight,
    left,
    right,
    lanesTop,
    laneHeight,
    statesTop,
    axisTop,
    x: (time) => left + (time - range.from) * scale,
    time: (x) => range.from + (x - left) / scale,
  };
}

/** Returns the top and the height of the bars in a lane. */
export function barExtent({ lanesTop, laneHeight }: Geometry, lane: number): readonly [top: number, height: number] {
  const top = lanesTop + lane * laneHeight;
  return laneHeight < fullLaneHeight ? [top + laneHeight * 0.2, laneHeight * 0.6] : [top + 15, 9];
}

/** Returns round times for the axis, about 90 pixels apart, with their labels. */
export function timeTicks(
  { from, to, left, right }: Geometry,
  isUntimed: boolean,
): readonly (readonly [time: number, label: string])[] {
  const minStep = Math.max(((to - from) * 80) / (right - left), isUntimed ? 1 : 0);
  const power = 10 ** Math.floor(Math.log10(minStep));
  const step = ([1, 2, 5].find((factor) => factor * power >= minStep) ?? 10) * power;
  const decimals = Math.max(0, Math.ceil(-Math.log10(step) - 1e-6));
  const first = Math.ceil(from / step);
  return Array.from({ length: Math.floor(to / step) - first + 1 }, (_, index) => {
    const time = (first + index) * step;
    return [time, `${time.toFixed(decimals)}${isUntimed ? '' : ' s'}`];
  });
}
