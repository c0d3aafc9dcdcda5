import type { Value } from '../../history/operation.ts';
import { ValueCodes } from '../../intake/value-codes.ts';

/** Encodes values as 32-bit codes, and decodes them again. */
export class NamedValues {
  readonly #codes = new ValueCodes();
  /** The value of each code, except for integers that are their own code. */
  readonly #values = new Map<number, Value>();

  /** Returns the code of a value. Only equal values share a code. */
  codeOf(value: Value): number {
    const code = this.#codes.codeOf(value);
    const isItsCode = (typeof value === 'number' || typeof value === 'bigint') && Number(value) === code;
    if (!isItsCode && !this.#values.has(code)) this.#values.set(code, value);
    return code;
  }

  /** Returns the first value that was given this code. */
  valueOf(code: number): Value {
    const value = this.#values.get(code);
    return value === undefined ? code : value;
  }
}
