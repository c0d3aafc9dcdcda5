import ms, { type StringValue } from 'ms';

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
