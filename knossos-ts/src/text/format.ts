/** Formats numbers, times and lists for messages. */

/** Formats a number with thousands separators: `1,204`. Small integers are the common case, and skip the formatter. */
export const count = (number: number): string =>
  Number.isInteger(number) && number >= 0 && number < 1_000 ? String(number) : formatted(number, 3);

/** Formats a count with its noun: `1 key`, `1,204 keys`. */
export const pluralize = (number: number, noun: string): string => `${count(number)} ${noun}${number === 1 ? '' : 's'}`;

/** Formats a duration with up to three significant digits (more from 1,000 s on): `0.031 ms`, `431 ms`, `12.4 s`. */
export function duration(nanoseconds: number): string {
  const milliseconds = nanoseconds / 1e6;
  return milliseconds < 999.5 ? `${threeDigits(milliseconds)} ms` : `${threeDigits(milliseconds / 1e3)} s`;
}

function threeDigits(number: number): string {
  return formatted(number, number >= 99.95 ? 0 : number >= 9.995 ? 1 : number >= 0.9995 ? 2 : 3);
}

/**
 * Formatters by number of decimals. They are cached, because creating one takes longer than a whole short explanation.
 */
const formats = new Map<number, Intl.NumberFormat>();

function formatted(number: number, decimals: number): string {
  const format = formats.get(decimals) ?? new Intl.NumberFormat('en-US', { maximumFractionDigits: decimals });
  formats.set(decimals, format);
  return format.format(number);
}

/** Formats an instant of the run as seconds with four decimals. */
export const instant = (nanoseconds: number): string => `${(nanoseconds / 1e9).toFixed(4)} s`;

/** Joins items into an English list: `a`, `a and b`, `a, b and c`. */
export const listed = (items: readonly string[]): string =>
  items.length < 2 ? (items[0] ?? '') : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
