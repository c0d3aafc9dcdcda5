/** Formats words and numbers for messages and reports. */

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
export const uncapitalize = (text: string): string => text.charAt(0).toLowerCase() + text.slice(1);

/** Ends the text with a period, unless it already ends like a sentence. */
export const withPeriod = (text: string): string => (/[.!?]$/.test(text) ? text : `${text}.`);

/** Formats an integer with thousands separators: `9,787`. */
export const formatCount = (count: number): string => String(count).replace(/\B(?=(?:\d{3})+$)/g, ',');

/** Formats a position: `1st`, `2nd`, `11th`, `23rd`. */
export const formatOrdinal = (position: number): string =>
  `${position}${(Math.floor(position / 10) % 10 !== 1 && ['th', 'st', 'nd', 'rd'][position % 10]) || 'th'}`;

/** Formats a count with its noun: `1 key`, `51 keys`. */
export const pluralize = (count: number, noun: string, plural: string = `${noun}s`): string =>
  `${formatCount(count)} ${count === 1 ? noun : plural}`;

/** Formats `part / whole` as `97.1%`. Returns a dash if `whole` is 0. */
export const formatPercent = (part: number, whole: number): string =>
  whole === 0 ? '–' : `${((100 * part) / whole).toFixed(part === 0 || part === whole ? 0 : 1)}%`;

/** Formats a fraction as `97.1%`. Rounds down, so that a value just below a threshold does not appear to reach it. */
export const formatPercentFloor = (fraction: number, decimals: number = 1): string =>
  `${(Math.floor(fraction * 10 ** (decimals + 2) + 1e-9) / 10 ** decimals).toFixed(decimals)}%`;

/** Joins names into `n1, n2 and n3`. */
export const joinNames = (names: readonly string[]): string =>
  names.length < 2 ? (names[0] ?? 'no node') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;

/** Formats a number of bytes, such as `1.5 MB`. */
export function formatSize(bytes: number): string {
  const units = ['bytes', 'kB', 'MB', 'GB', 'TB'];
  const unit = bytes < 1000 ? 0 : Math.min(units.length - 1, Math.floor(Math.log10(bytes) / 3));
  const size = bytes / 1000 ** unit;
  return `${unit === 0 || size >= 99.5 ? Math.round(size) : size.toFixed(1)} ${units[unit]}`;
}
