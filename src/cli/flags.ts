/** Reads the values of parsed flags. */
import { UsageError } from '../core/errors.ts';
import { parseDuration } from './duration.ts';

/** All values are read as text, so that error messages show a wrong number as it was typed. */
export type Texts = { readonly [flag: string]: unknown };

export const defaultStore = 'store';

/** A whole number. The least is 0 if `fallback` is 0, else 1. `read`: `secondsOf` for durations. */
export function countOf(
  flags: Texts,
  flag: string,
  fallback: number,
  read: typeof numberOf = numberOf,
  most = 1_000_000,
): number {
  const count = read(flags, flag) ?? fallback;
  const least = Math.min(1, fallback);
  if (Number.isInteger(count) && count >= least && count <= most) return count;
  throw new UsageError(
    `--${flag} must be a whole number from ${least} to ${most}; got ${textOf(flags, flag) ?? fallback}.`,
  );
}

export function textOf(flags: Texts, flag: string): string | undefined {
  const value = flags[flag];
  if (value === undefined || typeof value === 'string') return value;
  throw new UsageError(`--${flag} was given twice. Keep one.`);
}

export function numberOf(flags: Texts, flag: string): number | undefined {
  const given = textOf(flags, flag);
  if (given === undefined) return undefined;
  const number = given.trim() === '' ? Number.NaN : Number(given);
  if (Number.isFinite(number)) return number;
  throw new UsageError(`--${flag} must be a number; got "${given}".`);
}

/** The seconds of a duration such as `30`, `30s` or `1h30m`. */
export function secondsOf(flags: Texts, flag: string): number | undefined {
  const given = textOf(flags, flag);
  if (given === undefined) return undefined;
  const seconds = parseDuration(given);
  if (seconds !== null) return seconds;
  throw new UsageError(
    `--${flag} must be a number of seconds, or a duration such as 250ms, 30s or 5m; got "${given}".`,
  );
}
