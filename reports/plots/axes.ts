/** The axes of the plots: a shared time axis and a logarithmic latency axis. */
import type { Scale, ScaleOptions, Tick } from 'chart.js';
import type { OperationColumns } from '../operations/columns.ts';
import { clip } from '../wording.ts';
import { type Appearance, colour, smallFont, tickStyle } from './appearance.ts';
import type { TimeSpan } from './plotted-run.ts';

/**
 * The width in pixels of the labels on the vertical axes. It is the same for all plots, so that their time axes line
 * up.
 */
export const gutter = 58;

export const timeAxis = ({ from, to }: TimeSpan, look: Appearance): ScaleOptions<'linear'> => ({
  type: 'linear',
  position: 'bottom',
  min: from,
  max: to,
  grid: { display: false },
  border: { color: colour(look, 'line') },
  ticks: {
    ...tickStyle(look),
    includeBounds: false,
    maxRotation: 0,
    callback: (value, _, all) => secondsLabel(Number(value), all),
  },
});

/** Formats a tick such as `18.95 s`, with enough decimals to distinguish adjacent ticks. */
function secondsLabel(value: number, [first, second]: readonly Tick[]): string {
  const step = (second?.value ?? 1) - (first?.value ?? 0);
  return `${value.toFixed(Math.max(0, Math.ceil(-Math.log10(step) - 1e-6)))} s`;
}

export interface LatencyRange {
  readonly lowest: number;
  readonly highest: number;
}

/** Returns the range of all latencies, rounded outward to 1, 2 or 5 times a power of ten. */
export function latencyRange({ latency }: OperationColumns): LatencyRange {
  let lowest = Infinity;
  let highest = 0;
  for (const seconds of latency) {
    if (seconds === Infinity) continue;
    lowest = Math.min(lowest, seconds);
    highest = Math.max(highest, seconds);
  }
  if (highest === 0) return { lowest: 1e-3, highest: 1 };
  const below = roundSteps.findLast((step) => step <= Math.max(lowest, 1e-6) * (1 + 1e-9));
  const above = roundSteps.find((step) => step >= highest * (1 - 1e-9) && step > (below ?? 0));
  return { lowest: below ?? 1e-6, highest: above ?? highest };
}

/** The round latencies, in seconds: 1 µs, 2 µs, 5 µs, 10 µs and so on, up to 5,000 s. */
const roundSteps = Array.from({ length: 30 }, (_, index) => {
  const factor = [1, 2, 5][index % 3] ?? 1;
  return Number(`${factor}e${Math.floor(index / 3) - 6}`);
});

export const latencyAxis = ({ lowest, highest }: LatencyRange, look: Appearance): ScaleOptions<'logarithmic'> => ({
  type: 'logarithmic',
  min: lowest,
  // Leave space above the points with the highest latency.
  max: highest * 1.25,
  grid: { color: colour(look, 'hair'), tickLength: 0 },
  border: { display: false },
  afterFit: fitGutter,
  afterBuildTicks: (axis) => {
    const inside = roundSteps.filter((step) => step >= lowest && step <= highest);
    const tens = inside.filter((step) => /^1(?:0*|e.*)$/.test(String(step)) || /^0\.0*1$/.test(String(step)));
    axis.ticks = (tens.length > 1 ? tens : inside).map((value) => ({ value }));
  },
  ticks: { ...tickStyle(look), callback: (value) => latencyLabel(Number(value)) },
});

export function fitGutter(axis: Scale): void {
  axis.width = gutter;
}

/** The distance in pixels that chart.js keeps between a label and its axis. */
const labelPadding = 3;

/** Shortens a label of a vertical axis until it fits into the gutter. */
export function fitLabel({ ctx }: Scale, label: string, look: Appearance): string {
  ctx.save();
  ctx.font = smallFont(look);
  let length = label.length;
  while (length > 1 && ctx.measureText(clip(label, length)).width > gutter - labelPadding) length--;
  ctx.restore();
  return clip(label, length);
}

/** Formats a latency tick, such as `20 ms`. */
export function latencyLabel(seconds: number): string {
  if (seconds >= 1) return `${seconds} s`;
  return seconds >= 1e-3 ? `${Math.round(seconds * 1e3)} ms` : `${Math.round(seconds * 1e6)} µs`;
}
