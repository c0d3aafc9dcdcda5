/** Reads the values of parsed flags. */
import { UsageError } from '../core/errors.ts';

/** Flag values by name. Numbers stay strings, so that an error message can quote them as they were typed. */
export type FlagValues = { readonly [flag: string]: unknown };

export const defaultResultsFolder = 'store';

/**
 * Reads an integer from 1 to `max`. Zero is allowed too if `fallback` is 0. For a duration, pass `readSeconds` as
 * `read`.
 */
export function readCount(
  flags: FlagValues,
  flag: string,
  fallback: number,
  read: typeof readNumber = readNumber,
  max = 1_000_000,
): number {
  const count = read(flags, flag) ?? fallback;
  const min = Math.min(1, fallback);
  if (Number.isInteger(count) && count >= min && count <= max) return count;
  throw new UsageError(
    `--${flag} must be a whole number from ${min} to ${max}; got ${readString(flags, flag) ?? fallback}.`,
  );
}

export function readString(flags: FlagValues, flag: string): string | undefined {
  const value = flags[flag];
  if (value === undefined || typeof value === 'string') return value;
  throw new UsageError(`--${flag} was given twice. Keep one.`);
}

export function readNumber(flags: FlagValues, flag: string): number | undefined {
  const given = readString(flags, flag);
  if (given === undefined) return undefined;
  const number = given.trim() === '' ? Number.NaN : Number(given);
  if (Number.isFinite(number)) return number;
  throw new UsageError(`--${flag} must be a number; got "${given}".`);
}

/** Reads a duration such as `30`, `30s` or `1h30m`, in seconds. */
export function readSeconds(flags: FlagValues, flag: string): number | undefined {
  const given = readString(flags, flag);
  if (given === undefined) return undefined;
  const seconds = parseDuration(given);
  if (seconds !== null) return seconds;
  throw new UsageError(
    `--${flag} must be a number of seconds, or a duration such as 250ms, 30s or 5m; got "${given}".`,
  );
}

/** Each unit may appear once, in this order. */
const units: readonly (readonly [names: string, milliseconds: number])[] = [
  ['d|days?', 86_400_000],
  ['h|hrs?|hours?', 3_600_000],
  ['m|mins?|minutes?', 60_000],
  ['s|secs?|seconds?', 1_000],
  ['ms|msecs?|milliseconds?', 1],
];
const amount = String.raw`(\d+(?:\.\d+)?|\.\d+)`;
const durationPattern = new RegExp(`^${units.map(([names]) => `(?:${amount}\\s*(?:${names})\\s*)?`).join('')}$`, 'i');

/** Parses a duration such as `30s`, `1.5 minutes` or `1h30m` into seconds; null if invalid. A plain number means seconds. */
export function parseDuration(text: string): number | null {
  const given = text.trim();
  if (given === '') return null;
  const plain = Number(given);
  if (Number.isFinite(plain)) return plain;
  const counts = durationPattern.exec(given);
  if (counts === null) return null;
  const milliseconds = units.reduce((sum, [, length], index) => sum + Number(counts[index + 1] ?? 0) * length, 0);
  // Without rounding, 4.1m would be 245.99999999999997 seconds.
  return Math.round(milliseconds * 1e3) / 1e6;
}
