/**
 * The large values of `--set value-bytes`. The number 7 is stored as the string `7.000…0` followed by random digits. A
 * client that parses it as a number thus gets 7 again, and any other client returns a string that can be checked.
 */
import { seeded } from '../core/random.ts';

/** Enough zeros that the digits after them do not change a double. */
const zeros = '0'.repeat(20);
/** Shorter strings are numbers that the store has formatted in its own way, such as `7.0`. */
const minPaddedLength = 40;

export function pad(value: number, bytes: number): string {
  const random = seeded(value).fork('padding');
  let text = `${value}.${zeros}`;
  const length = Math.max(bytes, minPaddedLength);
  while (text.length < length) text += random.below(1e9);
  return text.slice(0, length);
}

/** Returns the number of a padded value, or else a description of the damage, which no client has written. */
export function unpad(returned: string, sizeOf: (value: number) => number): string {
  // A client that handles only numbers may write JSON, and read it without parsing.
  const text = returned.replace(/^"(.*)"\s*$/s, '$1').trim();
  if (text.length < minPaddedLength) return text;
  const value = Number.parseInt(text, 10);
  if (!(value > 0)) return `damaged value of ${text.length} bytes`;
  const expected = pad(value, sizeOf(value));
  if (text === expected) return String(value);
  let offset = 0;
  while (text[offset] === expected[offset]) offset++;
  return `${value} with damaged padding from byte ${offset} of ${expected.length}`;
}
