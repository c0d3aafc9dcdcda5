/**
 * Encodes values as 32-bit integers, so that they fit in columns. Most values in a test are small integers, which are
 * their own codes. Other values get codes from 2^30 upward, in order of first occurrence.
 */
import type { Value } from '../history/operation.ts';
import { valueKey, type ValueKey } from '../history/value.ts';

/** Code for a missing value. */
export const noValue: number = -(2 ** 31);

const limit = 2 ** 30;

export class ValueCodes {
  readonly #texts = new Map<string, number>();
  readonly #others = new Map<ValueKey, number>();
  #next = limit;

  /** Returns the code of a value. Two values have the same code if and only if they are equal. */
  codeOf(value: Value): number {
    if (typeof value === 'number' && (value | 0) === value && value < limit && value >= -limit) return value;
    return typeof value === 'string' ? this.#number(this.#texts, value) : this.#codeOfKey(valueKey(value));
  }

  #codeOfKey(key: ValueKey): number {
    if (typeof key === 'number' && Number.isInteger(key) && key < limit && key >= -limit) return key;
    return this.#number(this.#others, key);
  }

  #number<Key>(codes: Map<Key, number>, key: Key): number {
    const known = codes.get(key);
    if (known !== undefined) return known;
    const code = this.#next++;
    codes.set(key, code);
    return code;
  }
}
