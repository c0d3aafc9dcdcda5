import type { Brand } from './ids.ts';

/**
 * Nanoseconds since the start of the run. A wall clock reading may be negative. Values are exact below 2^53
 * nanoseconds, which is 104 days.
 */
export type Instant = Brand<number, 'Instant'>;

/** A length of time in nanoseconds. */
export type Duration = Brand<number, 'Duration'>;

/** Both clocks of a node, read once per step. Timers use the monotonic clock; a fault may make the wall clock jump. */
export interface Now {
  readonly wall: Instant;
  readonly monotonic: Instant;
}

export const instant = (nanoseconds: number): Instant => nanoseconds as Instant;

export const nanoseconds = (count: number): Duration => count as Duration;

export const microseconds = (count: number): Duration => Math.round(count * 1e3) as Duration;

export const milliseconds = (count: number): Duration => Math.round(count * 1e6) as Duration;

export const seconds = (count: number): Duration => Math.round(count * 1e9) as Duration;

export const plus = (at: Instant, by: Duration): Instant => (at + by) as Instant;

export const since = (earlier: Instant, later: Instant): Duration => (later - earlier) as Duration;

export const inMilliseconds = (time: Instant | Duration): number => time / 1e6;

export const inSeconds = (time: Instant | Duration): number => time / 1e9;

/** Cancels something that was scheduled. Calling it too late or twice has no effect. */
export type Cancel = () => void;
