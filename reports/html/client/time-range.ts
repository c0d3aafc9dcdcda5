/** Pans and zooms the time range of the plots. */
import type { TimeSpan } from '../../plots/plotted-run.ts';

/** Moves a range into `whole`, keeping its length if possible. */
export function clampRange({ from, to }: TimeSpan, whole: TimeSpan, minLength: number): TimeSpan {
  const length = Math.min(Math.max(to - from, minLength), whole.to - whole.from);
  const start = Math.max(whole.from, Math.min((from + to - length) / 2, whole.to - length));
  return { from: start, to: start + length };
}

/** Scales a range by `factor` (0.5 shows half as much), keeping the time `around` in place. */
export const zoom = ({ from, to }: TimeSpan, factor: number, around: number = (from + to) / 2): TimeSpan => ({
  from: around - (around - from) * factor,
  to: around + (to - around) * factor,
});

/** Moves a range by a fraction of its length. A negative fraction moves it to earlier times. */
export const pan = ({ from, to }: TimeSpan, fraction: number): TimeSpan => ({
  from: from + (to - from) * fraction,
  to: to + (to - from) * fraction,
});

/** Adds a margin on both sides of a fault or an incident. */
export function padRange({ from, to }: TimeSpan): TimeSpan {
  const margin = Math.max((to - from) / 4, 0.1);
  return { from: from - margin, to: to + margin };
}

/**
 * One finger or mouse pointer in a drag. `time` is the time under the pointer when the drag started. `position` is the
 * pointer's current horizontal position, from 0 to 1.
 */
export interface Grip {
  readonly time: number;
  readonly position: number;
}

/** Returns the range after a drag. One pointer pans, and two pointers zoom. */
export function drag({ from, to }: TimeSpan, [one, two]: readonly Grip[]): TimeSpan {
  if (one === undefined) return { from, to };
  const isStretched = two !== undefined && two.position !== one.position && two.time !== one.time;
  const length = isStretched ? (two.time - one.time) / (two.position - one.position) : to - from;
  const start = one.time - one.position * Math.abs(length);
  return { from: start, to: start + Math.abs(length) };
}
