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

/** Formats the time that a check took, to the nearest millisecond. */
export const formatElapsed = (milliseconds: number): string => duration(Math.round(milliseconds) * 1e6);

function threeDigits(number: number): string {
  return formatted(number, number >= 99.95 ? 0 : number >= 9.995 ? 1 : number >= 0.9995 ? 2 : 3);
}

/** Rounds half up and adds thousands separators. Only unusual numbers use `Intl`, which is slow to initialize. */
function formatted(number: number, decimals: number): string {
  const [, whole, fraction = ''] = /^(\d{1,12})(?:\.(\d+))?$/.exec(String(number)) ?? [];
  if (whole === undefined) return number.toLocaleString('en-US', { maximumFractionDigits: decimals });
  const truncated = Number(whole + fraction.padEnd(decimals, '0').slice(0, decimals));
  const rounded = (truncated + (fraction.charAt(decimals) >= '5' ? 1 : 0)) / 10 ** decimals;
  return String(rounded).replaceAll(/\B(?=(?:\d{3})+\b)/g, ',');
}

/** Formats an instant of the run as seconds with four decimals. */
export const instant = (nanoseconds: number): string => `${(nanoseconds / 1e9).toFixed(4)} s`;

/** Whether two instants would look equal, as they do if a file's times have no unit and count as nanoseconds. */
export const lookEqual = (one: number, other: number): boolean => instant(one) === instant(other);

/** Joins items into an English list: `a`, `a and b`, `a, b and c`. */
export const listed = (items: readonly string[]): string =>
  items.length < 2 ? (items[0] ?? '') : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

export const formatTimes = (times: number): string =>
  times === 1 ? 'once' : times === 2 ? 'twice' : `${count(times)} times`;
