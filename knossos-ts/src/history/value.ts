/**
 * Compares and displays values. Each value maps to a primitive `ValueKey` that can be compared with `===`. A small
 * number is its own `ValueKey`, so the common case costs nothing.
 */
import type { Value } from './operation.ts';
import { printable, shortened } from './printable.ts';

export type ValueKey = string | number;

/**
 * Returns a key for the value. Two values have the same key if and only if they are equal. The field order of objects
 * does not matter.
 */
export function valueKey(value: Value): ValueKey {
  if (typeof value === 'number') return value;
  if (typeof value === 'string') return `"${value}`;
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : `${value}n`;
  return typeof value === 'object' && value !== null ? structureKey(value) : String(value);
}

export const sameValue = (one: Value, other: Value): boolean =>
  one === other || (typeof one !== 'number' && valueKey(one) === valueKey(other)) || looselySame(one, other);

/** A number and a bigint with the same value are equal. */
const looselySame = (one: Value, other: Value): boolean =>
  typeof one === 'number' && typeof other === 'bigint' && valueKey(other) === one;

function structureKey(value: readonly Value[] | { readonly [name: string]: Value }): string {
  if (isList(value)) return `[${value.map(nestedKey).join(',')}]`;
  const names = Object.keys(value).toSorted();
  return `{${names.map((name) => `${JSON.stringify(name)}:${nestedKey(value[name] ?? null)}`).join(',')}}`;
}

/**
 * Returns the key of a value inside a list or record. A string gets a closing quote here; without it, two different
 * structures could have the same key.
 */
const nestedKey = (value: Value): string =>
  typeof value === 'string' ? JSON.stringify(value) : String(valueKey(value));

export const isList = (value: Value): value is readonly Value[] => Array.isArray(value);

export const isPair = (value: Value): value is readonly [Value, Value] => isList(value) && value.length === 2;

export const isRecord = (value: unknown): value is { readonly [name: string]: Value } =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Returns a field of a record, or undefined if the value is no record or lacks the field. */
export const fieldOf = (value: Value, name: string): Value | undefined => (isRecord(value) ? value[name] : undefined);

/**
 * Formats a value for display: like JSON, but with bigints as digits, long values shortened and invisible characters
 * escaped.
 */
export function showValue(value: Value): string {
  if (typeof value === 'bigint') return shortened(String(value));
  if (typeof value === 'string') return printable(JSON.stringify(shortened(value)));
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (isList(value)) return `[${abridged(value, showValue)}]`;
  return `{${abridged(Object.entries(value), ([name, field]) => `${showValue(name)}: ${showValue(field)}`)}}`;
}

const maxAtEachEnd = 10;

/** Joins items with commas. A long list is shortened to its first and last items. */
export function abridged<T>(items: readonly T[], show: (item: T) => string): string {
  const left = items.length - 2 * maxAtEachEnd;
  if (left <= 1) return items.map(show).join(', ');
  const ends = [items.slice(0, maxAtEachEnd), items.slice(-maxAtEachEnd)];
  return ends.map((some) => some.map(show).join(', ')).join(`, …${left} more…, `);
}

/** Formats a key for display. A string is unquoted unless it is empty or contains whitespace or control characters. */
export const showKey = (key: Value): string =>
  typeof key === 'string' && /^[^\s\p{C}]+$/u.test(key) ? shortened(key) : showValue(key);
