/** Formats times and durations for people. All take nanoseconds. */
import { formatCount } from './format.ts';

/** Formats a measurement with three significant digits, so that a column of them lines up: `431 ms`, `2.20 ms`, `8.00 s`. */
export function formatDuration(nanoseconds: number): string {
  if (!Number.isFinite(nanoseconds)) return 'no end';
  if (nanoseconds < 1e3) return `${nanoseconds} ns`;
  if (nanoseconds < 1e6) return `${threeDigits(nanoseconds / 1e3)} µs`;
  if (nanoseconds < 1e9) return `${threeDigits(nanoseconds / 1e6)} ms`;
  return `${threeDigits(nanoseconds / 1e9)} s`;
}

const threeDigits = (number: number): string =>
  number >= 99.95 ? formatCount(Math.round(number)) : number >= 9.995 ? number.toFixed(1) : number.toFixed(2);

/** Formats the wall-clock time of a command: `45.0 s`, `18 min` or `2 h 5 min`. */
export function formatRunTime(seconds: number): string {
  const minutes = Math.round(seconds / 60);
  if (seconds < 100) return formatDuration(seconds * 1e9);
  return minutes < 100 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** Like `formatRunTime`, but rounds short times to 5 s. */
export const formatEstimate = (seconds: number): string =>
  seconds < 100 ? `${5 * Math.max(1, Math.round(seconds / 5))} s` : formatRunTime(seconds);

/** Formats a time within the run: `18.93 s`. */
export const formatTime = (nanoseconds: number): string => `${(nanoseconds / 1e9).toFixed(2)} s`;

/** Formats a time precisely enough to order events and to find them in the history: `18.9340 s`. */
export const formatExactTime = (nanoseconds: number): string => `${(nanoseconds / 1e9).toFixed(4)} s`;

/** Formats a duration for a sentence, with at most three significant digits: `125 ms`, `1.5 s`. */
export function formatElapsed(time: number): string {
  const ms = Number((time / 1e6).toPrecision(3));
  return Math.abs(ms) < 1000 ? `${ms} ms` : `${ms / 1000} s`;
}
