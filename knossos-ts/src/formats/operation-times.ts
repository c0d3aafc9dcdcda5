/** Reads the call and return times of a record: numbers in any unit, or timestamps in ISO 8601. */
import type { Value } from '../history/operation.ts';
import type { WrittenTime } from './exact-times.ts';

const timestamp = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d{1,9}))? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?$/i;
const decimal = /^[+-]?\d{1,40}(?:\.\d{0,40})?(?:e[+-]?\d{1,2})?$/i;

/**
 * Returns nanoseconds, or undefined if the value is not a time. The unit is 10^`exponent` ns, so 6 means milliseconds.
 */
export function parseNanoseconds(value: Value, exponent: number): WrittenTime | undefined {
  if (typeof value === 'string' && !decimal.test(value)) return parseTimestamp(value);
  if (typeof value !== 'string' && typeof value !== 'number' && typeof value !== 'bigint') return undefined;
  if (exponent === 0) return typeof value === 'string' ? value.replace(/^\+?0*(?=\d)/, '').replace(/\.$/, '') : value;
  // Rounding may create a tie, but never reverses two times.
  const scaled = Math.round(Number(value) * 10 ** exponent);
  if (!Number.isFinite(scaled)) return undefined;
  return Number.isSafeInteger(scaled) ? scaled : BigInt(scaled);
}

/** A timestamp without a zone counts as UTC. */
function parseTimestamp(text: string): bigint | undefined {
  const [, day, clock, fraction = '', zone = 'Z'] = timestamp.exec(text) ?? [];
  const offset = /^[+-]/.test(zone) ? `${zone.slice(0, 3)}:${zone.length > 3 ? zone.slice(-2) : '00'}` : 'Z';
  const milliseconds = day === undefined ? Number.NaN : Date.parse(`${day}T${clock}${offset}`);
  return Number.isNaN(milliseconds) ? undefined : BigInt(milliseconds) * 1_000_000n + BigInt(fraction.padEnd(9, '0'));
}

/** Whether a return time means "never returned": it is empty, -1, infinite, or an extreme value of a Go type. */
export const isNever = (value: Value): boolean =>
  value === null ||
  value === -1 ||
  (typeof value === 'string'
    ? /^(|-|-1|\+?inf(inity)?|nan|n\/?a|0001-01-01T00:00:00Z)$/i.test(value)
    : (typeof value === 'number' || typeof value === 'bigint') && Number(value) >= 2 ** 63);
