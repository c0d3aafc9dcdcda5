/**
 * Maps times to x coordinates. The scale is linear if that keeps all instants apart. Otherwise long intervals are
 * compressed. Strongly compressed intervals and idle intervals are marked as breaks.
 */
import type { Span } from '../../incidents/scene.ts';

export interface Break {
  readonly x: number;
  /** The duration of the interval, in seconds. */
  readonly length: number;
}

/**
 * The maximum fraction of the axis that one interval may take. If an interval takes more, the axis is computed again
 * with the next of `exponents`, which compresses long intervals further.
 */
const maxFraction = 0.58;
const exponents = [1, 0.7, 0.5, 0.35] as const;
/** The minimum distance between two instants in pixels, if space allows. */
const minGap = 14;
const quietFraction = 0.12;
/**
 * An interval is drawn as an axis break if some wide interval has more than this many times its scale, in pixels per
 * second. An interval counts as wide if it takes at least `wideFraction` of the axis.
 */
const breakRatio = 4;
const wideFraction = 0.1;

export class TimeAxis {
  readonly breaks: readonly Break[];
  readonly #instants: readonly number[];
  readonly #positions: readonly number[];

  constructor(instants: readonly number[], quiet: readonly Span[], left: number, right: number) {
    this.#instants = [...new Set(instants)].toSorted((one, other) => one - other);
    const gaps = this.#instants.slice(1).map((to, index) => to - (this.#instants[index] ?? to));
    const isQuiet = gaps.map((gap, index) => covered(quiet, this.#instants[index] ?? 0, gap) > gap / 2);
    const widths = intervalWidths(gaps, isQuiet, right - left);
    const positions = [left];
    for (const width of widths) positions.push((positions.at(-1) ?? left) + width);
    this.#positions = positions;
    const scales = gaps.map((gap, index) => (widths[index] ?? 0) / gap);
    const wide = scales.filter((_, index) => !isQuiet[index] && (widths[index] ?? 0) > (right - left) * wideFraction);
    this.breaks = gaps.flatMap((length, index) => {
      const strong = (scales[index] ?? 0) * breakRatio < Math.max(0, ...wide);
      return isQuiet[index] || strong
        ? [{ x: ((positions[index] ?? 0) + (positions[index + 1] ?? 0)) / 2, length }]
        : [];
    });
  }

  x(seconds: number): number {
    const after = this.#instants.findIndex((instant) => instant >= seconds);
    if (after === -1) return this.#positions.at(-1) ?? 0;
    const from = this.#instants[after - 1] ?? seconds;
    const to = this.#instants[after] ?? seconds;
    const start = this.#positions[Math.max(0, after - 1)] ?? 0;
    const end = this.#positions[after] ?? 0;
    return to === from ? end : start + ((end - start) * (seconds - from)) / (to - from);
  }
}

const covered = (quiet: readonly Span[], start: number, length: number): number =>
  quiet.reduce((sum, { from, to }) => sum + Math.max(0, Math.min(to, start + length) - Math.max(from, start)), 0);

function intervalWidths(gaps: readonly number[], quiet: readonly boolean[], totalWidth: number): readonly number[] {
  const minWidth = Math.min(minGap, (totalWidth * 0.6) / Math.max(1, gaps.length));
  const cut = Math.min(totalWidth * quietFraction, (totalWidth * 0.4) / Math.max(1, quiet.filter(Boolean).length));
  let widths: readonly number[] = [];
  for (const exponent of exponents) {
    const weights = gaps.map((gap, index) => (quiet[index] ? 0 : gap ** exponent));
    const fixed = gaps.map((_, index) => (quiet[index] ? Math.max(minWidth, cut) : minWidth));
    const left = totalWidth - fixed.reduce((sum, width) => sum + width, 0);
    const all = weights.reduce((sum, weight) => sum + weight, 0) || 1;
    widths = fixed.map((width, index) => width + (left * (weights[index] ?? 0)) / all);
    if (Math.max(...widths) <= totalWidth * maxFraction) break;
  }
  const sum = widths.reduce((total, width) => total + width, 0);
  return widths.map((width) => (width * totalWidth) / (sum || 1));
}
