/**
 * The readers that turn what a user gave into the value of an option. Each accepts the text of a flag, and the values
 * that a program or a configuration may give instead.
 */
import { inspect } from 'node:util';
import ms, { type StringValue } from 'ms';
import { UsageError } from '../../core/errors.ts';
import type { Settings } from '../../core/options/settings.ts';
import { unknownName } from '../../core/suggest.ts';

/** `flag` names the option in errors. Returns undefined if the value means that the option is not set. */
export type Reader<Value> = (given: unknown, flag: string) => Value | undefined;

/** Returns the name of a flag's option, such as `timeLimit`. */
export const optionName = (flag: string): string =>
  flag.replaceAll(/-(.)/g, (_match, first: string) => first.toUpperCase());

function refuse(given: unknown, flag: string, expected: string): never {
  throw new UsageError(`The option ${optionName(flag)} must be ${expected}; got ${inspect(given)}.`);
}

const isScalar = (given: unknown): given is string | number => typeof given === 'string' || typeof given === 'number';

export const asBoolean: Reader<boolean> = (given, flag) =>
  typeof given === 'boolean' ? given : refuse(given, flag, 'true or false');

export const asText = (given: unknown, flag: string): string =>
  isScalar(given) ? String(given) : refuse(given, flag, 'a string or a number');

export const asPath: Reader<string> = (given, flag) =>
  isScalar(given) ? String(given) : refuse(given, flag, 'a path');

/** Reads text that the command validates itself, because only it knows the valid values. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller names the type
export const asName = <Name extends string>(given: unknown, flag: string): Name => asText(given, flag) as Name;

/** `noun` says what the names are, for the error. */
export const asOneOf =
  <Name extends string>(noun: string, names: readonly Name[]) =>
  (given: unknown, flag: string): Name => {
    const text = asText(given, flag);
    const found = names.find((name) => name === text);
    if (found === undefined) throw unknownName(noun, text, names);
    return found;
  };

/** Reads the values of a flag that may be repeated. */
export function asWords(given: unknown, flag: string): readonly string[] {
  const words: readonly unknown[] = Array.isArray(given) ? given : [given];
  return words.every(isScalar) ? words.map(String) : refuse(given, flag, 'a string or a list of strings');
}

/** Reads names that are separated by commas, or given as a list. */
export function asNames(given: unknown, flag: string): readonly string[] {
  const names = asWords(given, flag).flatMap((word) => word.split(',').map((name) => name.trim()));
  return names.length > 0 ? names : refuse(given, flag, 'a list of at least one name');
}

/** Reads an object of settings, or text that `split` turns into one. */
export const asSettings =
  (split: (given: unknown, flag: string) => Settings): Reader<Settings> =>
  (given, flag) => {
    if (isScalar(given) || Array.isArray(given)) return split(given, flag);
    const isPlain = typeof given === 'object' && given !== null && Object.getPrototypeOf(given) === Object.prototype;
    const entries = Object.entries(isPlain ? given : {}).filter(([, value]) => value !== undefined);
    if (!isPlain || !entries.every(([, value]) => isScalar(value) || typeof value === 'boolean'))
      refuse(given, flag, 'an object of strings, numbers and booleans');
    return entries.length === 0 ? undefined : Object.fromEntries<Settings[string]>(entries);
  };

export function asNumber(given: unknown, flag: string): number {
  const text = asText(given, flag);
  const number = text.trim() === '' ? Number.NaN : Number(text);
  if (Number.isFinite(number)) return number;
  throw new UsageError(`--${flag} must be a number; got "${text}".`);
}

/** Reads a whole number. For a whole number of seconds, pass `asSeconds` as `read`. */
export const asCount =
  (min: number, max = 1_000_000, read: typeof asNumber = asNumber): Reader<number> =>
  (given, flag) => {
    const count = read(given, flag);
    if (Number.isInteger(count) && count >= min && count <= max) return count;
    throw new UsageError(`--${flag} must be a whole number from ${min} to ${max}; got ${asText(given, flag)}.`);
  };

/** Reads a duration such as `30`, `30s` or `1h30m`, in seconds. */
export function asSeconds(given: unknown, flag: string): number {
  const text = asText(given, flag);
  const seconds = parseDuration(text);
  if (seconds !== null) return seconds;
  throw new UsageError(`--${flag} must be a number of seconds, or a duration such as 250ms, 30s or 5m; got "${text}".`);
}

/** Parses a duration such as `30s`, `1.5 minutes` or `1h30m` into seconds; null if invalid. A plain number means seconds. */
export function parseDuration(text: string): number | null {
  const plain = Number(text);
  if (Number.isFinite(plain)) return text.trim() === '' ? null : plain;
  // The library reads one amount at a time, and would take an amount without a unit as milliseconds.
  const parts = text.trim().split(/(?<=[a-z])\s*(?=[\d.])/i);
  const total = parts.reduce((sum, part) => sum + (/^[^-].*[a-z]$/i.test(part) ? ms(part as StringValue) : NaN), 0);
  // Without rounding, 4.1m would be 245.99999999999997 seconds.
  return Number.isNaN(total) ? null : Math.round(total * 1e3) / 1e6;
}
