/** Pans and zooms the time range of the plots. */
import type { TimeSpan } from '../../../plots/plotted-run.ts';

/** The shortest range in seconds. Latencies are of this order, so zooming further shows nothing new. */
const shortest = 1e-3;

/** Moves a range into `whole`, keeping its length if possible. */
export function within({ from, to }: TimeSpan, whole: TimeSpan): TimeSpan {
  const length = Math.min(Math.max(to - from, shortest), whole.to - whole.from);
  const begin = Math.max(whole.from, Math.min((from + to - length) / 2, whole.to - length));
  return { from: begin, to: begin + length };
}

/** Scales a range by `factor` (0.5 shows half as much), keeping the time `around` in place. */
export const zoomed = ({ from, to }: TimeSpan, factor: number, around: number = (from + to) / 2): TimeSpan => ({
  from: around - (around - from) * factor,
  to: around + (to - around) * factor,
});

/** Moves a range by a fraction of its length. A negative fraction moves it to earlier times. */
export const moved = ({ from, to }: TimeSpan, share: number): TimeSpan => ({
  from: from + (to - from) * share,
  to: to + (to - from) * share,
});

/** Adds a margin on both sides of a fault or an incident. */
export function surrounded({ from, to }: TimeSpan): TimeSpan {
  const margin = Math.max((to - from) / 4, 0.1);
  return { from: from - margin, to: to + margin };
}

/** A finger or mouse that drags the plots: the time where the drag started, and its current position from 0 to 1. */
export interface Hold {
  readonly time: number;
  readonly place: number;
}

/** Returns the range after a drag. One pointer pans, and two pointers zoom. */
export function held({ from, to }: TimeSpan, [one, two]: readonly Hold[]): TimeSpan {
  if (one === undefined) return { from, to };
  const isStretched = two !== undefined && two.place !== one.place && two.time !== one.time;
  const length = isStretched ? (two.time - one.time) / (two.place - one.place) : to - from;
  const begin = one.time - one.place * Math.abs(length);
  return { from: begin, to: begin + Math.abs(length) };
}
